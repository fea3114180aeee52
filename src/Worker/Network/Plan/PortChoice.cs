using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>Checks and chooses the host ports of a container, which may have asked for ranges.</summary>
internal static class PortChoice
{
    /// <summary>Refuses ports that cannot be published or are taken. Ranges are checked when a port is chosen.</summary>
    /// <param name="publishedBy">Returns the error message if this daemon has published the port; else null.</param>
    /// <exception cref="NetworkException">A port is refused.</exception>
    internal static void Check(SandboxRequest request, Func<PortProtocol, IPAddress?, int, string?> publishedBy)
    {
        foreach (var port in request.HostPorts)
        {
            if (port.Protocol is not (PortProtocol.Tcp or PortProtocol.Udp))
                throw new NetworkException($"container {request.Hostname}: port {port.HostPort}: sctp is not supported; use tcp or udp");
            if (!port.IsRange && publishedBy(port.Protocol, port.HostIp, port.HostPort) is { } reason)
                throw new NetworkException(request.IsTask ? reason : DescribeTaken(port, reason));
        }
    }

    /// <summary>Clients match Docker's phrases before and after the reason, for example to try another port.</summary>
    private static string DescribeTaken(PortRequest port, string reason) =>
        $"failed to set up container networking: {reason}: "
        + $"Bind for {new IPEndPoint(port.HostIp ?? port.Wildcard ?? IPAddress.Any, port.HostPort)} failed: port is already allocated";

    /// <param name="isTaken">Whether a port is known to be taken.</param>
    /// <exception cref="NetworkException">A range has no port left.</exception>
    internal static ImmutableArray<HeldPort> Choose(ImmutableArray<PortRequest> wanted, Func<HeldPort, bool> isTaken)
    {
        // A port that the container asks for by number is not taken for one of its ranges.
        var chosen = wanted.Where(port => !port.IsRange).Select(port => (port.Protocol, port.HostPort)).ToHashSet();
        // Where the search in a range goes on, so that many container ports with one range pass over it once.
        var next = new Dictionary<HeldPort, int>();
        return [.. wanted.Select(
            port => port.IsRange
                ? Free(port)
                : new HeldPort(port.Protocol, port.HostIp, port.HostPort > 0 ? port.HostPort : Former(port)))];

        int Former(PortRequest port) =>
            port.Former > 0 && !isTaken(new HeldPort(port.Protocol, port.HostIp, port.Former)) && chosen.Add((port.Protocol, port.Former))
                ? port.Former
                : 0;

        HeldPort Free(PortRequest range)
        {
            var first = new HeldPort(range.Protocol, range.HostIp, range.HostPort);
            for (var port = next.GetValueOrDefault(first, range.HostPort); port <= range.LastHostPort; port++)
            {
                next[first] = port + 1;
                var held = new HeldPort(range.Protocol, range.HostIp, port);
                if (!isTaken(held) && chosen.Add((range.Protocol, port)))
                    return held;
            }

            throw new NetworkException(
                $"no port of {range.HostPort}-{new HostPort(range.Protocol, range.LastHostPort)} is free: all are published or in use on this host; use a wider range, or omit the host port to let the host choose one");
        }
    }
}
