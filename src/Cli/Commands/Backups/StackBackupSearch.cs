using Orchestrator.Cli.Client;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>The restore of the volumes that tasks connect.</summary>
/// <param name="Snapshot">That of <paramref name="Volume"/>.</param>
internal sealed record GroupRestore(string Volume, BackupSnapshot Snapshot, VolumeRestoreRequest Request);

/// <summary>Reads the repositories of a stack's volumes, and chooses one backup. It changes nothing.</summary>
internal sealed class StackBackupSearch(Invocation call, RepositoryFlags repository, string stack)
{
    /// <summary>A node reads a repository once for all requests that arrive together.</summary>
    private const int MaxConcurrentLists = 32;

    private readonly List<(VolumeOverview Overview, BackupSnapshotList List)> listed = [];

    /// <summary>The volumes that should have snapshots and have none, each with the reason.</summary>
    private readonly List<string> failures = [];

    /// <summary>The last backup that has missed no volume, if the latest one has.</summary>
    private StackBackup? lastComplete;

    /// <param name="volumes">Those with a backup setting. One that has never had a snapshot is left out of the result.</param>
    /// <exception cref="CommandException">No backup can be restored as a whole.</exception>
    internal async Task<StackBackup> ChooseAsync(IEnumerable<VolumeOverview> volumes, string? wanted, CancellationToken stop)
    {
        foreach (var together in volumes.Chunk(MaxConcurrentLists))
        {
            var lists = await Task.WhenAll(together.Select(volume => ListAsync(volume, stop)));
            for (var at = 0; at < together.Length; at++)
                Record(together[at], lists[at]);
        }

        if (listed.Count == 0)
            throw Refuse(failures.FirstOrDefault() ?? "none of its volumes has a snapshot");
        var notices = new List<string?>();
        var backup = wanted is null or SnapshotChoice.Latest ? ChooseLatest(notices) : ChooseNamed(wanted);
        var dumps = backup.Snapshots.Where(part => part.Value.IsDump).Select(part => part.Key);
        List<string> reasons =
        [
            .. failures, .. backup.Missing.Select(name => $"the backup {SnapshotChoice.Describe(backup.Anchor)} has no snapshot of {name}"),
            .. dumps.Select(name => $"the backup of {name} is a dump, which only its running database can load"),
        ];
        if (reasons.Count > 0)
            throw Refuse(string.Join("; ", reasons), ListAlternatives(backup));
        await call.WarnAsync(notices.Append(StackBackupPlan.DescribeSpread(backup)).OfType<string>().Select(line => $"WARNING: {line}"));
        return backup;
    }

    internal List<GroupRestore> ListRestores(StackBackup backup) =>
    [
        .. from one in listed
           orderby backup.Snapshots[one.Overview.Volume.Name].IsEmpty
           group one by GroupOf(one.Overview) into members
           let first = members.First()
           let snapshot = backup.Snapshots[first.Overview.Volume.Name]
           let others = members.Skip(1).Select(other => other.Overview.Volume.Name).ToList()
           select new GroupRestore(first.Overview.Volume.Name, snapshot, new()
           {
               Snapshot = snapshot.Id,
               With = others.Count == 0 ? null : [.. others.Select(name => new RestorePart(name, backup.Snapshots[name].Id))],
               Node = call.Get(repository.Node) ?? RestoreFollower.ChooseNode(first.List, first.Overview.Volume),
           }),
    ];

    internal CommandException Refuse(string reason, params IEnumerable<string> advice) =>
        new(string.Join('\n', [$"stack {stack} cannot be restored, and nothing was changed: {reason}", .. advice]));

    private static string GroupOf(VolumeOverview one) => (one.Group ?? []).Append(one.Volume.Name).Min(StringComparer.Ordinal)!;

    private static SavedVolume Describe(VolumeOverview one, List<BackupSnapshot> usable) =>
        new(one.Volume.Name, GroupOf(one), one.Volume.Policy.Backup?.Schedule, usable);

    private List<string> ListAlternatives(StackBackup refused)
    {
        List<string> lines = ["To restore the nearest snapshots one by one:", .. refused.Snapshots.Select(Advise)];
        if (lastComplete is { Anchor: var anchor })
        {
            lines.Add($"To take all volumes back to the last complete backup, {SnapshotChoice.Describe(anchor)}:");
            lines.Add($"    orch volume restore {ShellQuoting.Quote(stack)} {anchor.ShortId}");
        }

        return lines;
    }

    private static string Advise(KeyValuePair<string, BackupSnapshot> part) => part.Value.IsDump
        ? $"    orch volume cat {ShellQuoting.Quote(part.Key)} {part.Value.ShortId} | orch exec -i TASK COMMAND"
        : $"    orch volume restore --only {ShellQuoting.Quote(part.Key)} {part.Value.ShortId}";

    private static bool HadSnapshot(VolumeOverview volume) =>
        volume.Volume.Status.Backup is { Snapshot: not null } or { MissingSnapshot: not null };

    private async Task<BackupSnapshotList?> ListAsync(VolumeOverview volume, CancellationToken stop)
    {
        var name = volume.Volume.Name;
        try
        {
            return HadSnapshot(volume) ? await repository.ListAsync(call, name, stop) : await repository.TryListAsync(call, name, stop);
        }
        catch (EngineException unreadable)
        {
            throw Refuse($"the backups of {name} cannot be read: {unreadable.Message}");
        }
    }

    private void Record(VolumeOverview volume, BackupSnapshotList? list)
    {
        var (name, status) = (volume.Volume.Name, volume.Volume.Status.Backup);
        if (list is not null && list.Snapshots.Any(one => !one.IsIncomplete))
            listed.Add((volume, list));
        else if (HadSnapshot(volume) || status?.Error is not null || list?.Snapshots.Count > 0)
            failures.Add($"{name} has no complete snapshot{(status?.Error is { } error ? $" ({error})" : "")}");
    }

    private StackBackup ChooseLatest(List<string?> notices)
    {
        var saved = new List<SavedVolume>();
        foreach (var (volume, list) in listed)
        {
            var choice = SnapshotChoice.Make(list.Snapshots, wanted: null, list.FindLineage());
            var notice = choice.Notice is null ? null : $"volume {volume.Volume.Name}: {choice.Notice}";
            saved.Add(Describe(volume, StackBackupPlan.ListUpTo(choice.Snapshot ?? throw Refuse(notice!), list.Snapshots)));
            notices.Add(notice);
        }

        var backup = StackBackupPlan.FindLatest(saved);
        lastComplete = backup.Missing.Count > 0 ? StackBackupPlan.FindComplete(saved) : null;
        notices.Add(StackBackupPlan.DescribeNewer(backup, saved));
        return backup;
    }

    private StackBackup ChooseNamed(string wanted)
    {
        var choice = SnapshotChoice.Make([.. listed.SelectMany(one => one.List.Snapshots)], wanted, own: null);
        if (choice is not { Snapshot: { IsIncomplete: false } anchor })
            throw Refuse($"{choice.Notice}. \"orch volume snapshots VOLUME\" lists those of a volume");
        var named = listed.Find(one => one.List.Snapshots.Contains(anchor));
        var saved = listed.ConvertAll(one => Describe(one.Overview, ListUsable(one.List)));
        return StackBackupPlan.Find(saved, named.Overview.Volume.Name, anchor);

        // Another cluster with the same names and schedules has snapshots that are just as near.
        List<BackupSnapshot> ListUsable(BackupSnapshotList list)
        {
            var complete = list.Snapshots.Where(one => !one.IsIncomplete).ToList();
            var isOwn = anchor.Source == named.List.Source;
            var alike = complete.FindAll(one => (one.Source == list.Source) == isOwn || (one.Set is not null && one.Set == anchor.Set));
            return alike.Count > 0 ? alike : complete;
        }
    }
}
