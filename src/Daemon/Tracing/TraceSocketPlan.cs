using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>Judges the listening sockets of a connection's receiver.</summary>
internal static class TraceSocketPlan
{
    private const string AnyIpv4 = "0.0.0.0";
    private const string AnyIpv6 = "::";

    /// <summary>Null if the connection does not end at a socket that was examined.</summary>
    internal static TraceHop? Judge(TraceLeg leg)
    {
        var flow = leg.Flow;
        if (flow.Protocol == ProbeFlow.Icmp || leg.Balancer is not null
            || leg.Received is not ({ Container: not null } or { IsHost: true }))
            return null;
        var received = leg.Received;
        var isIpv6 = flow.Address.Contains(':', StringComparison.Ordinal);
        var port = $"{flow.Port}/{flow.Protocol}";
        var onPort = received.Sockets.Where(socket => socket.Port == flow.Port && socket.Protocol == flow.Protocol).ToList();
        if (onPort.Find(Accepts) is { } listener)
            return new(TraceHopKind.Socket, TraceStatus.Ok, leg.ToNode, $"a program listens on {Describe(listener)}");
        var any = isIpv6 ? "[::]" : AnyIpv4;
        var (text, fix) = onPort switch
        {
            [] when received.IsHost => (
                $"port {port} is not published on {leg.ToNode}, and no program of the host listens on it"
                    + (received.OtherPorts.Count > 0 ? $". Published: {string.Join(", ", received.OtherPorts)}" : ""),
                $"publish the port, as with: orch service update --publish-add {flow.Port}:TARGET{(flow.Protocol == "udp" ? "/udp" : "")} SERVICE"),
            [] when IsLoopback(flow.Address) => (
                $"no program listens on {port} in the container, and {flow.Address} is the container itself, not its host or another container",
                "use the name of the other service or container"),
            [] when received.Sockets.Count > 0 => (
                $"no program listens on {port}, but on {string.Join(", ", received.Sockets.Select(Describe))}",
                "use a port on which the program listens; between containers that is the target port, not the published one"),
            [] => ($"no program listens on {port}, or on any other port", "the container's log shows whether its program has started"),
            _ => ($"the program listens only on {string.Join(", ", onPort.Select(Describe))}"
                    + (onPort.TrueForAll(socket => IsLoopback(socket.Address))
                        ? $", which only the {(received.IsHost ? "host" : "container")} itself can reach" : ""),
                $"make the program listen on {any}:{flow.Port}"),
        };
        return new(TraceHopKind.Socket, TraceStatus.Failed, leg.ToNode, text) { Fix = fix };

        bool Accepts(ProbedSocket socket) => socket.Address == flow.Address
            || (socket.Address == AnyIpv4 ? !isIpv6 : socket.Address == AnyIpv6 && (isIpv6 || !socket.IsIpv6Only));
    }

    private static bool IsLoopback(string address) => IPAddress.IsLoopback(IPAddress.Parse(address));

    private static string Describe(ProbedSocket socket) => TraceTarget.Describe(socket.Address, socket.Port, socket.Protocol);
}
