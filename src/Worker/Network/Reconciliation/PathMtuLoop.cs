using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Networking;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>
/// Measures the MTU of the path to each peer with probes (RFC 8899), because many paths drop large packets without notice. It reports the
/// smallest one. Only the network thread uses the searches.
/// </summary>
internal sealed class PathMtuLoop(HostKernel kernel, TimeProvider time, ILogger log)
{
    /// <summary>The replies of one round have to fit into the socket's buffer.</summary>
    private const int MaxPeersInRound = 32;

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>The time after which another MTU of the host's link is noticed.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    private readonly long began = time.GetTimestamp();
    private readonly Wakeup wakeup = new();
    private Dictionary<IPAddress, PathSearch> searches = [];

    /// <summary>With WireGuard, by peer: the largest packet that fits into the tunnel by the path of WireGuard's own packets.</summary>
    private readonly Dictionary<IPAddress, int> outerLimits = [];
    private TunnelTable known = TunnelTable.None;

    internal PathMtuReport Report { get; } = new();

    private TimeSpan Now => time.GetElapsedTime(began);

    /// <summary>Called on the network thread with each new table. Most differ only in their containers.</summary>
    internal void Follow(TunnelTable table)
    {
        if (table.Path == known.Path && Equals(table.Local, known.Local) && table.Peers.SequenceEqual(known.Peers)
            && table.Paths.SequenceEqual(known.Paths))
            return;
        known = table;
        wakeup.Set();
    }

    internal Task RunAsync(CancellationToken stop) => new LoopWork("network", time, log).ForeverAsync("measuring path MTUs", async () =>
    {
        if (await MeasureAsync(stop) is { } pause)
            await wakeup.WaitAsync(pause, time, stop);
    }, stop);

    /// <summary>Runs one round of probes. Returns the time to wait if none was due.</summary>
    internal async Task<TimeSpan?> MeasureAsync(CancellationToken stop)
    {
        var (probe, peers, pause) = await kernel.Thread.RunAsync(BeginRound);
        if (probe is null)
            return pause;
        using (probe)
        {
            var sent = Now;
            while (!peers.TrueForAll(probe.IsComplete) && Now - sent < ReplyTimeout)
                await Task.Delay(PollInterval, time, stop);
            await kernel.Thread.RunAsync(() => EndRound(peers, probe));
        }

        return null;
    }

    private (PathProbe? Probe, List<IPAddress> Peers, TimeSpan Pause) BeginRound()
    {
        wakeup.Reset();
        var table = kernel.Tunnels.Table;
        if (table.Local is not { } local || table.Peers.IsEmpty)
        {
            (searches, Report.Value) = ([], null);
            return (null, [], TimeSpan.MaxValue);
        }

        var paths = new PeerPathPlan(table);
        if (kernel.Tunnels.LinkMtu(paths) is not { } limit)
            return (null, [], MaxPause);
        searches = SearchesFor(table, paths, limit);
        foreach (var gone in outerLimits.Keys.Where(peer => table.WireGuard is null || !searches.ContainsKey(peer)).ToList())
            outerLimits.Remove(gone);
        Report.Value = searches.Values.Select(search => search.Mtu ?? limit).Concat(outerLimits.Values).Append(limit).Min();
        var now = Now;
        var due = searches.Where(search => search.Value.Due <= now).Take(MaxPeersInRound).ToList();
        if (due.Count == 0)
            return (null, [], searches.Values.Select(search => search.Due - now).Append(MaxPause).Min());
        if (Open(paths) is not { } probe)
            return (null, [], kernel.Tunnels.IsFailing ? MaxPause : RetryDelay);
        foreach (var (peer, search) in due)
        {
            if (OuterEndpoint(table, paths, peer) is { } outer)
                OuterPathProbe.Send(outer);
            probe.Send(local, peer, new(search.Destination, table.Port), search.Next);
        }

        return (probe, [.. due.Select(search => search.Key)], TimeSpan.Zero);
    }

    /// <summary>A peer with another destination or limit is measured again. Its last result holds until then.</summary>
    private Dictionary<IPAddress, PathSearch> SearchesFor(TunnelTable table, PeerPathPlan paths, int limit)
    {
        var wanted = new Dictionary<IPAddress, PathSearch>();
        foreach (var peer in table.Peers)
        {
            if (paths.DestinationOf(peer) is not { } destination)
                continue;
            var former = searches.GetValueOrDefault(peer);
            wanted[peer] = former is not null && former.Limit == limit && former.Destination.Equals(destination)
                ? former
                : new(destination, limit) { Mtu = former?.Mtu < former?.Limit ? former?.Mtu : null };
        }

        return wanted;
    }

    /// <summary>Null while the mesh device or the source address is missing, which the tunnels report.</summary>
    private PathProbe? Open(PeerPathPlan paths)
    {
        try
        {
            return kernel.Bridges.FindLink(kernel.Names.Tunnel(TunnelEntries.MeshId)) is { } mesh ? new(mesh.Index, paths.Source) : null;
        }
        catch (Exception gone) when (gone is LinuxException { Errno: Errno.ENODEV }
            or SocketException { SocketErrorCode: SocketError.AddressNotAvailable })
        {
            return null;
        }
    }

    /// <summary>Null without WireGuard, and for a peer that cannot be called.</summary>
    private static IPEndPoint? OuterEndpoint(TunnelTable table, PeerPathPlan paths, IPAddress peer) =>
        (table.WireGuard?.Status.Current ?? table.WireGuard?.Status.Next) is { } generation
        && paths.PathOf(peer) is { WireGuard.CallsOut: false } path
            ? new(path.Endpoint, generation.Port)
            : null;

    private void EndRound(List<IPAddress> peers, PathProbe probe)
    {
        var table = kernel.Tunnels.Table;
        var paths = new PeerPathPlan(table);
        foreach (var peer in peers)
        {
            EndRound(peer, probe.HasReplied(peer));
            if (OuterEndpoint(table, paths, peer) is { } outer && OuterPathProbe.Read(outer) is { } mtu)
                outerLimits[peer] = Math.Max(mtu - paths.Overhead, NetworkMtu.MinOfPath);
        }
    }

    private void EndRound(IPAddress peer, bool hasReplied)
    {
        var former = searches[peer];
        var next = searches[peer] = former.After(hasReplied, Now);
        if (next.Mtu is { } mtu && mtu != (former.Mtu ?? former.Limit))
            log.PathMtuFound(next.Destination, mtu, next.Limit);
    }
}
