using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// Gives one instant to those backups of a group's volumes that are under way together. A backup of its own instant is better than none, so
/// a volume that fails or is late does not take the others with it. Thread-safe.
/// </summary>
internal sealed class GroupBackup(string group, ActiveVolume first, TimeProvider time)
{
    /// <summary>The longest wait for the repositories and hooks of the other volumes.</summary>
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromMinutes(10);

    private readonly Lock guard = new();
    private readonly AsyncSignal changed = new();
    private readonly List<ActiveVolume> preparing = [first], ready = [];
    private GroupFreeze? freeze;
    private volatile bool isBroken, isTaken;

    /// <summary>The name of the group's first volume.</summary>
    internal string Group => group;

    /// <summary>It still waits for a volume.</summary>
    internal bool IsOpen
    {
        get
        {
            lock (guard)
                return freeze is null && preparing.Count > 0;
        }
    }

    internal bool TryAdd(ActiveVolume volume)
    {
        lock (guard)
        {
            if (IsOpen)
                preparing.Add(volume);
            return IsOpen;
        }
    }

    /// <param name="prepare">The steps before the instant.</param>
    internal async Task<VolumeSnapshot> SnapshotAsync(ActiveVolume volume, Func<Task> prepare, CancellationToken stop)
    {
        VolumeSnapshot? snapshot = null;
        try
        {
            await prepare();
            if (await ArriveAsync(volume, stop) is { } shared)
            {
                await changed.RunWhileAsync(
                    () => !isBroken, async ends => snapshot = await volume.Sender.SnapshotAsync(shared, ends), stop);
            }
        }
        finally
        {
            Remove(volume);
            changed.NotifyAll();
        }

        return snapshot ?? await volume.Sender.SnapshotAsync(null, stop);
    }

    private void Remove(ActiveVolume volume)
    {
        lock (guard)
        {
            preparing.Remove(volume);
            isBroken |= ready.Remove(volume) && freeze is not null && !isTaken;
        }
    }

    /// <summary>Null: the others have gone on without this volume.</summary>
    private async Task<SharedFreeze?> ArriveAsync(ActiveVolume volume, CancellationToken stop)
    {
        lock (guard)
        {
            if (freeze is not null)
                return null;
            preparing.Remove(volume);
            ready.Add(volume);
        }

        await changed.UntilAsync(() => !IsOpen, ReadyTimeout, time, stop);
        lock (guard)
        {
            var freezers = ready.ConvertAll(member => member.Freezer);
            freeze ??= new(freezers.Count, cancel => VolumeFreezer.FreezeAllAsync(freezers, cancel), _ =>
            {
                isTaken = true;
                return Task.CompletedTask;
            }, time);
        }

        changed.NotifyAll();
        return freeze.For(volume.Context.Name);
    }
}
