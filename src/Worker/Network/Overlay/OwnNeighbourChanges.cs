using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// The neighbours and forwarding entries that this instance has written since it last read the kernel's notifications. The kernel does not
/// name their cause, and without this every task on another host would cost a comparison of all entries.
/// </summary>
/// <remarks>The kernel queues a notification before the request returns. Only the network thread uses this object.</remarks>
internal sealed class OwnNeighbourChanges
{
    /// <summary>A larger change overflows the kernel's queue anyway.</summary>
    private const int Capacity = 4096;

    private HashSet<NeighbourInfo> written = [];

    internal void AddSet(NeighbourInfo entry)
    {
        if (written.Count < Capacity)
            written.Add(entry);
    }

    /// <summary>For a forwarding entry.</summary>
    internal void AddDeleted(NeighbourInfo entry) => AddSet(AsDeleted(entry));

    /// <summary>Whether this instance has caused the notification. Each recorded change matches one notification.</summary>
    internal bool Take(NeighbourInfo notified, bool isDeleted) =>
        isDeleted ? written.Remove(AsDeleted(notified)) : notified.IsStatic && written.Remove(notified);

    internal void Clear() => written = written.Count == 0 ? written : [];

    private static NeighbourInfo AsDeleted(NeighbourInfo entry) => entry with { Address = null, IsStatic = false };
}
