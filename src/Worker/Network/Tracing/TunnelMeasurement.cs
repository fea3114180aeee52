using System.Net;
using Orchestrator.Linux;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>
/// Measures the round-trip time and the largest packet of tunnels, with ARP probes of different sizes through the mesh device. The peer's
/// kernel replies, whatever its version, and the reply is small, so a size holds for the direction to the peer. The calls block.
/// </summary>
/// <param name="local">This host's number.</param>
internal sealed class TunnelMeasurement(ArpProbe socket, IPAddress local, TimeProvider time)
{
    /// <summary>
    /// A reply does not say to which probe it belongs, and the host's own probes get one now and then. So one is not enough.
    /// </summary>
    private const int Copies = 3;
    private const int MinReplies = 2;

    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the results of the peers that reply.</summary>
    /// <param name="mtus">The size of the largest packet for each peer.</param>
    internal Dictionary<IPAddress, (TimeSpan RoundTrip, int MaxPacket)> Run(
        IReadOnlyDictionary<IPAddress, int> mtus, CancellationToken stop)
    {
        var roundTrips = Send(mtus.ToDictionary(peer => peer.Key, _ => SizeSearch.Small), FirstTimeout);
        var searches = roundTrips.ToDictionary(peer => peer.Key, peer => new SizeSearch(SizeSearch.Small, mtus[peer.Key]));
        while (searches.Where(search => !search.Value.IsDone).ToList() is { Count: > 0 } open)
        {
            stop.ThrowIfCancellationRequested();
            var replied = Send(
                open.ToDictionary(search => search.Key, search => search.Value.Next),
                open.Max(search => search.Value.TimeoutFor(roundTrips[search.Key])));
            foreach (var (peer, search) in open)
                searches[peer] = replied.ContainsKey(peer) ? search.AfterReply() : search.AfterLoss();
        }

        return roundTrips.ToDictionary(peer => peer.Key, peer => (peer.Value, searches[peer.Key].Passed));
    }

    /// <summary>Returns the peers that have replied, each with the time to its first reply.</summary>
    private Dictionary<IPAddress, TimeSpan> Send(Dictionary<IPAddress, int> sizes, TimeSpan timeout)
    {
        var sent = new Dictionary<IPAddress, long>();
        var replies = new Dictionary<IPAddress, (int Count, TimeSpan First)>();
        Collect(TimeSpan.Zero); // discards late replies
        foreach (var (peer, size) in sizes)
        {
            sent[peer] = time.GetTimestamp();
            for (var copy = 0; copy < Copies; copy++)
            {
                SendOne(peer, size);
                Collect(TimeSpan.Zero);
            }
        }

        var start = time.GetTimestamp();
        while (sizes.Keys.Any(peer => replies.GetValueOrDefault(peer).Count < Copies)
            && timeout - time.GetElapsedTime(start) is { Ticks: > 0 } left)
            Collect(left);
        return replies.Where(peer => peer.Value.Count >= MinReplies).ToDictionary(peer => peer.Key, peer => peer.Value.First);

        void Collect(TimeSpan wait)
        {
            for (var peer = socket.Receive(wait); peer is not null; peer = socket.Receive(TimeSpan.Zero))
            {
                if (sent.TryGetValue(peer, out var at))
                    replies[peer] = replies.TryGetValue(peer, out var had) ? (had.Count + 1, had.First) : (1, time.GetElapsedTime(at));
            }
        }
    }

    private void SendOne(IPAddress peer, int size)
    {
        try
        {
            socket.Send(LinkNames.Mac(local), LinkNames.Mac(peer), peer, size);
        }
        catch (LinuxException lost) when (lost.Errno is Errno.ENODEV or Errno.ENXIO or Errno.ENETDOWN or Errno.ENOBUFS or Errno.EMSGSIZE
            or Errno.EAGAIN)
        {
            // The probe counts as lost.
        }
    }
}
