using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Backups;

/// <summary>
/// Gives one instant to the backups of a stack's volumes. A backup of its own instant is better than none, so a volume that fails or is
/// late does not take the others with it. Thread-safe.
/// </summary>
/// <param name="expected">Lists the volumes that should join, as things are now.</param>
/// <param name="groups">Announces that this list may have changed.</param>
internal sealed class GroupBackup(
    string group, ActiveVolume first, Func<IEnumerable<string>> expected, VolumeGroups groups, TimeProvider time)
{
    /// <summary>The longest wait for the repositories and hooks of the other volumes, and again for their passes.</summary>
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromMinutes(10);

    private readonly Lock guard = new();
    private readonly List<ActiveVolume> preparing = [first], ready = [];
    private readonly HashSet<string> joined = [first.Context.Name];
    private List<SharedSnapshot>? attempts;
    private string? set;

    /// <summary>The name of the stack's first volume.</summary>
    internal string Group => group;

    /// <summary>Wakes the schedule of a volume that this backup <see cref="Calls"/>; null: all come by themselves.</summary>
    internal Action<string>? Call { get; init; }

    /// <summary>It still waits for a volume.</summary>
    internal bool IsOpen
    {
        get
        {
            lock (guard)
                return attempts is null && (preparing.Count > 0 || Missing().Count > 0);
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

    /// <summary>The scheduled backups that share the instant take the set of the first one.</summary>
    internal string? ShareSet(string? own)
    {
        lock (guard)
            return set ??= own;
    }

    /// <param name="prepare">The steps before the instant.</param>
    internal async Task<VolumeSnapshot> SnapshotAsync(ActiveVolume volume, Func<Task> prepare, CancellationToken stop)
    {
        try
        {
            await prepare();
            foreach (var attempt in await ArriveAsync(volume, stop))
            {
                if (await attempt.TrySnapshotAsync(volume, stop) is { } snapshot)
                    return snapshot;
            }
        }
        finally
        {
            Remove(volume);
            groups.Changed.NotifyAll();
        }

        return await volume.Sender.SnapshotAsync(null, stop);
    }

    /// <summary>Only a volume that is ready waits for others, so one whose repository is away causes no further snapshots.</summary>
    private List<string> Missing()
    {
        lock (guard)
            return attempts is null && ready.Count > 0 ? [.. expected().Where(name => !joined.Contains(name))] : [];
    }

    private void Remove(ActiveVolume volume)
    {
        lock (guard)
        {
            preparing.Remove(volume);
            ready.Remove(volume);
            attempts?.FindAll(attempt => attempt.Has(volume)).ForEach(attempt => attempt.Break());
        }
    }

    /// <summary>Returns the instants to try: that of all, and then that of the volume's tasks. None: the others have gone on.</summary>
    private async Task<List<SharedSnapshot>> ArriveAsync(ActiveVolume volume, CancellationToken stop)
    {
        lock (guard)
        {
            if (attempts is not null)
                return [];
            preparing.Remove(volume);
            ready.Add(volume);
        }

        if (Call is { } call)
            Missing().ForEach(call);
        await groups.Changed.UntilAsync(() => !IsOpen, ReadyTimeout, time, stop);
        lock (guard)
        {
            var all = ready.GroupBy(member => groups.GroupOf(member.Context.Name)).Select(members => members.ToList()).ToList();
            attempts ??= [Share(all), .. all.Where(members => all.Count > 1 && members.Count > 1).Select(members => Share([members]))];
        }

        groups.Changed.NotifyAll();
        return attempts.FindAll(attempt => attempt.Has(volume));

        SharedSnapshot Share(List<List<ActiveVolume>> members) => new(members, ReadyTimeout, time);
    }
}
