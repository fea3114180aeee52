using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>One attempt of a <see cref="GroupBackup"/> to make the snapshots of some volumes in one freeze. Thread-safe.</summary>
/// <param name="groups">The volumes, by the groups of their tasks.</param>
/// <param name="maxWait">For the passes of another group.</param>
internal sealed class SharedSnapshot(List<List<ActiveVolume>> groups, TimeSpan maxWait, TimeProvider time)
{
    private readonly GroupFreeze freeze = GroupFreeze.Create(groups, _ => Task.CompletedTask, time);
    private readonly AsyncSignal changed = new();
    private volatile bool isBroken;

    internal bool Has(ActiveVolume volume) => groups.Exists(group => group.Contains(volume));

    /// <summary>Call it when a volume leaves. Without the instant, the others would wait for it in vain.</summary>
    internal void Break()
    {
        if (freeze.IsTaken)
            return;
        isBroken = true;
        changed.NotifyAll();
    }

    /// <summary>Null: another volume has failed, or is late.</summary>
    internal async Task<VolumeSnapshot?> TrySnapshotAsync(ActiveVolume volume, CancellationToken stop)
    {
        var own = groups.FindIndex(group => group.Contains(volume));
        VolumeSnapshot? snapshot = null;
        try
        {
            if (!isBroken)
                await changed.RunWhileAsync(() => !isBroken, SnapshotAsync, stop);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException && !stop.IsCancellationRequested && IsOfOther())
        {
            Break();
        }

        return snapshot;

        async Task SnapshotAsync(CancellationToken ends) => snapshot = await volume.Sender.SnapshotAsync(FreezeAsync, ends);

        bool IsOfOther() => freeze.FailedVolume is { } failed ? !groups[own].Exists(one => one.Context.Name == failed) : isBroken;

        async Task<ActiveFreeze> FreezeAsync(CancellationToken cancel)
        {
            using var deadline = new Deadline(groups.Count > 1 ? maxWait : Timeout.InfiniteTimeSpan, time, cancel);
            try
            {
                return await freeze.For(volume.Context.Name, own)(deadline.Token);
            }
            catch (OperationCanceledException) when (deadline.HasPassed)
            {
                Break();
                throw;
            }
        }
    }
}
