using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The faults of a node's disk. They reach its probe, its containers, its copies and the steps of its agent.</summary>
internal sealed class FailingDisk
{
    private readonly AsyncSignal repaired = new();
    private bool hangs;
    private bool isReadOnly;
    private bool isFrozen;

    internal bool Works => !hangs && !isReadOnly;

    /// <summary>The time that a copy takes to read a frozen file system.</summary>
    internal TimeSpan ReadTime { get; set; }

    /// <summary>The time that the passes before a freeze take, for the volumes that are slow.</summary>
    internal Dictionary<string, TimeSpan> CopyTimes { get; } = [];

    /// <summary>The copies of these volumes fail in their freeze.</summary>
    internal HashSet<string> Unreadable { get; } = [];

    /// <summary>The time that the node takes to read a copy before its deletion.</summary>
    internal TimeSpan CompareTime { get; set; }

    /// <summary>No scrub ends before a failover, as with a large volume.</summary>
    internal bool HasUnreadReplicas { get; set; }

    internal void Hang() => hangs = true;

    /// <summary>Writes hang, and reads work.</summary>
    internal void Freeze() => (hangs, isFrozen) = (true, true);

    internal void TurnReadOnly() => isReadOnly = true;

    internal void Repair()
    {
        (hangs, isReadOnly, isFrozen) = (false, false, false);
        repaired.NotifyAll();
    }

    internal Task UntilAwakeAsync(CancellationToken stop) => hangs ? repaired.UntilAsync(() => !hangs, stop) : Task.CompletedTask;

    internal async Task<bool> CanReadAsync(CancellationToken stop)
    {
        await repaired.UntilAsync(() => !hangs || isFrozen, stop);
        return true;
    }

    internal async Task WriteAsync(CancellationToken stop)
    {
        if (await CheckAsync(stop) is { } fault)
            throw new IOException(fault);
    }

    internal async Task<string?> CheckAsync(CancellationToken stop)
    {
        await UntilAwakeAsync(stop);
        return isReadOnly ? "the disk is read-only" : null;
    }
}
