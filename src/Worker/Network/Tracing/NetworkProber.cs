using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Reconciliation;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>The namespace in which a probe's connections begin, and the texts of the files that its programs look up names with.</summary>
/// <param name="SandboxId">Null: the host's namespace.</param>
internal sealed record ProbeOrigin(string? SandboxId, string Hosts, string ResolvConf);

/// <summary>This host's part of traces and checks. A probe has its own threads, which end with it.</summary>
internal sealed class NetworkProber(HostState state, HostKernel kernel, FirewallMonitor firewall, TimeProvider time)
{
    /// <summary>Two measurements of tunnels at the same time would count each other's replies.</summary>
    private readonly Lock measuring = new();

    /// <param name="probe">A valid request.</param>
    /// <exception cref="NetworkException">The container has ended.</exception>
    internal async Task<NetworkProbeResult> RunAsync(NetworkProbe probe, ProbeOrigin origin, CancellationToken stop)
    {
        var view = await kernel.Thread.RunAsync(() => View(readsEntries: probe.Outgoing.Count + probe.Peers.Count > 0));
        var sender = origin.SandboxId is not { } id ? null : view.Sandboxes.FirstOrDefault(file => file.Request.Id == id)
            ?? throw new NetworkException($"container {Sandbox.Short(id)} has no network now: it is starting or stopping");
        using var thread = await StartThreadAsync();
        var (outgoing, incoming) = await thread.RunAsync(() =>
        {
            using var host = ObservedNamespace.Open(path: null);
            var observer = new FlowObserver(view, host);
            return (probe.Outgoing.Select(flow => observer.AsSender(sender, flow)).ToList(),
                probe.Incoming.Select(flow => observer.AsReceiver(sender, flow)).ToList());
        });

        var sockets = new ProbeSockets(thread, sender?.Sandbox.NetnsPath, time);
        var behind = probe.Outgoing.Select(flow => view.PeerWith(IPAddress.Parse(flow.Address))).ToList();
        var numbers = probe.Peers.Select(peer => peer.Number is null ? null : IPAddress.Parse(peer.Number)).ToList();
        var tunnels = MeasureAsync(view, [.. behind.Concat(numbers).OfType<IPAddress>()], stop);
        var attempts = Task.WhenAll(probe.Outgoing.Zip(outgoing, (flow, seen) => AttemptAsync(sockets, flow, seen, stop)));
        var ports = Task.WhenAll(probe.Peers.Select(async peer =>
            peer.ClusterAddress is { } address ? await sockets.ConnectAsync(IPEndPoint.Parse(address), stop) : null));
        await Task.WhenAll(tunnels, attempts, ports);
        var measured = await tunnels;
        return new()
        {
            Number = view.Tunnels.Local?.ToString(),
            SomePeers = [.. view.Tunnels.Probed.Union(SpreadPeers(view.Tunnels)).Select(peer => peer.ToString())],
            Container = sender is null ? null : view.Describe(sender),
            Lookup = probe.Name is { } name ? await new NameProbe(sockets).LookUpAsync(name, origin, stop) : null,
            Outgoing = [.. (await attempts).Zip(behind, (seen, peer) => seen with { Tunnel = Find(peer) })],
            Incoming = incoming,
            Peers = [.. (await ports).Zip(numbers, (port, peer) => (Find(peer) ?? new PeerResult()) with { ClusterPort = port })],
        };

        PeerResult? Find(IPAddress? peer) => peer is null ? null : measured.GetValueOrDefault(peer);
    }

    /// <summary>A socket in a container's namespace, or without <paramref name="sandboxId"/> in the host's.</summary>
    internal Task<Socket> OpenTcpSocketAsync(string? sandboxId, AddressFamily family) =>
        new ProbeSockets(kernel.Thread, sandboxId is null ? null : kernel.NetnsPath(sandboxId), time)
            .OpenAsync(family, SocketType.Stream, ProtocolType.Tcp);

    /// <summary>The peers whose numbers are nearest to the host's own bit by bit, so that the hosts choose different ones.</summary>
    private static IEnumerable<IPAddress> SpreadPeers(TunnelTable table) => table.Local is not { } local
        ? []
        : table.Peers.OrderBy(peer => TunnelRouting.Mark(peer) ^ TunnelRouting.Mark(local)).Take(NetworkProbe.MaxItems);

    private static async Task<SentFlow> AttemptAsync(ProbeSockets sockets, ProbeFlow flow, SentFlow seen, CancellationToken stop)
    {
        var target = new IPEndPoint(IPAddress.Parse(flow.Address), flow.Port);
        var mtu = seen is { VirtualAddress: null, Route.Link: not ProbedRoute.Loopback } ? seen.Route?.Mtu : null;
        var echo = EchoProbe.RunAsync(sockets, target.Address, mtu, stop);
        var attempt = flow.Protocol switch
        {
            "tcp" => await sockets.ConnectAsync(target, stop),
            "udp" => await sockets.SendDatagramAsync(target, stop),
            _ => null,
        };
        var (ping, maxPacket) = await echo;
        return seen with { Attempt = attempt ?? ping, RepliesToPing = ping.Outcome == AttemptOutcome.Connected, MaxPacket = maxPacket };
    }

    private async Task<Dictionary<IPAddress, PeerResult>> MeasureAsync(HostView view, List<IPAddress> peers, CancellationToken stop)
    {
        if (peers.Count == 0)
            return [];
        using var thread = await StartThreadAsync();
        return await thread.RunAsync(() =>
        {
            using var host = ObservedNamespace.Open(path: null);
            lock (measuring)
                return new PeerObserver(view, host, time).Observe(peers, stop);
        });
    }

    private async Task<NamespaceThread> StartThreadAsync()
    {
        using var host = await kernel.Thread.RunAsync(Namespaces.OpenCurrent);
        var thread = new NamespaceThread("orch probe");
        try
        {
            await thread.RunAsync(() => Namespaces.EnterNetwork(host));
            return thread;
        }
        catch
        {
            thread.Dispose();
            throw;
        }
    }

    private HostView View(bool readsEntries) => new(kernel.Names, state.Services, kernel.Tunnels.Table)
    {
        Networks = state.Networks.ToImmutableDictionary(StringComparer.Ordinal),
        Sandboxes = [.. state.Sandboxes.Values],
        LinkedPorts = state.WantedLinkedPorts(),
        Ejected = state.Ejected,
        Rules = new(kernel.Access.Describe(state) with { Containers = [.. state.Sandboxes.Values] }, kernel.Access.Count()),
        MissingEntries = readsEntries ? kernel.Tunnels.ReadMissing(state.Bridges) : TunnelEntries.None,
        ClusterPort = firewall.ClusterPort,
    };
}
