using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Orchestrator.Linux.Tracing;

namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>
/// Turns the events of one file system into the changed blocks of each log. A write that may not be visible yet when a log begins to watch
/// its file is in that log. The result is safe for any order of the events of different CPUs.
/// </summary>
/// <param name="started">The time of the first event.</param>
internal sealed class WriteTable(bool reportsDirectEnd, TimeSpan started)
{
    /// <summary>A direct write without an event at its end counts as under way for the block layer's timeout.</summary>
    private static readonly TimeSpan DirectTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Such an event is recognized as a write's for this time.</summary>
    private static readonly TimeSpan DirectEndTimeout = TimeSpan.FromMinutes(2);

    private readonly RecentWrites direct = new(reportsDirectEnd ? DirectEndTimeout : DirectTimeout);

    /// <summary>These writers wait for the inode's lock.</summary>
    private readonly RecentWrites announced = new(TimeSpan.FromSeconds(2));

    /// <summary>A writeback finds a folio only a few instructions after its event.</summary>
    private readonly RecentWrites dirtied = new(TimeSpan.FromMilliseconds(50));

    private readonly HashSet<ulong> mapped = [];

    /// <summary>Each log has its watched inodes, with null for no change.</summary>
    internal List<Dictionary<ulong, BlockSet?>> Logs { get; } = [];

    internal int MappedFiles => mapped.Count;

    internal void Add(in FileWrite write)
    {
        if (!Admit(write))
            return;
        foreach (var log in Logs)
        {
            ref var blocks = ref CollectionsMarshal.GetValueRefOrNullRef(log, write.Inode);
            if (!Unsafe.IsNullRef(ref blocks))
                (blocks ??= new()).Add(write.Start, write.End);
        }
    }

    /// <param name="now">All events before it have been added.</param>
    internal void Expire(TimeSpan now)
    {
        direct.Expire(now);
        announced.Expire(now);
        dirtied.Expire(now);
    }

    internal void Watch(Dictionary<ulong, BlockSet?> log, ulong inode)
    {
        ref var blocks = ref CollectionsMarshal.GetValueRefOrAddDefault(log, inode, out var isWatched);
        if (isWatched)
            return;
        announced.CopyTo(inode, ref blocks);
        dirtied.CopyTo(inode, ref blocks);
        if (!reportsDirectEnd)
            direct.CopyTo(inode, ref blocks);
    }

    /// <summary>The inode has had a shared, writable mapping. No event reports the end of one.</summary>
    internal bool IsMapped(ulong inode) => mapped.Contains(inode);

    internal bool MayBeInFlight(ulong inode, long offset) => direct.Contains(inode, offset);

    /// <summary>Whether the event stands for a change that no other one reports.</summary>
    private bool Admit(in FileWrite write)
    {
        switch (write.Kind)
        {
            case WriteKind.Locked:
                return true;
            case WriteKind.Announced:
                announced.Add(write);
                return true;
            case WriteKind.DirectBegin:
                direct.Add(write);
                return true;
            case WriteKind.DirectEnd:
                return MayBeInFlight(write.Inode, write.Start) || write.At < started + DirectTimeout;
            case WriteKind.Dirtied when IsMapped(write.Inode):
                dirtied.Add(write);
                return true;
            case WriteKind.Dirtied:
                return false;
            case WriteKind.Mapped: // the first mapping can change every page that is dirty already
                return mapped.Add(write.Inode);
            default:
                throw new UnreachableException();
        }
    }
}
