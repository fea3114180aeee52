using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// Gives one instant to the backups of a group's volumes. A backup of its own instant is better than none, so a volume that fails or is
/// late does not take the others with it. Thread-safe.
/// </summary>
/// <param name="expected">Lists the volumes that should join, as things are now.</param>
/// <param name="changed">Announces that this list may have changed.</param>
internal sealed class GroupBackup(
    string group, ActiveVolume first, Func<IEnumerable<string>> expected, AsyncSignal changed, TimeProvider time)
{
    /// <summary>The longest wait for the repositories and hooks of the other volumes.</summary>
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromMinutes(10);

    private readonly Lock guard = new();
    private readonly List<ActiveVolume> preparing = [first], ready = [];
    private readonly HashSet<string> joined = [first.Context.Name];
    private GroupFreeze? freeze;
    private volatile bool isBroken, isTaken;

    /// <summary>The name of the group's first volume.</summary>
    internal string Group => group;

    /// <summary>Wakes the schedule of a volume that this backup <see cref="Calls"/>; null: all come by themselves.</summary>
    internal Action<string>? Call { get; init; }

    /// <summary>It still waits for a volume.</summary>
    internal bool IsOpen
    {
        get
        {
            lock (guard)
                return freeze is null && (preparing.Count > 0 || Missing().Count > 0);
        }
    }

    internal bool Calls(string volume) => Call is not null && Missing().Contains(volume);

    internal bool TryAdd(ActiveVolume volume)
    {
        lock (guard)
        {
            if (!IsOpen)
                return false;
            joined.Add(volume.Context.Name);
            preparing.Add(volume);
            return true;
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

    /// <summary>Only a volume that is ready waits for others, so one whose repository is away causes no further snapshots.</summary>
    private List<string> Missing()
    {
        lock (guard)
            return freeze is null && ready.Count > 0 ? [.. expected().Where(name => !joined.Contains(name))] : [];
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

        if (Call is { } call)
            Missing().ForEach(call);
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
