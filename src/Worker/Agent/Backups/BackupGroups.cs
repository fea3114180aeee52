using System.Collections.Concurrent;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Agent.Backups;

/// <summary>
/// Brings together the backups of a stack's or a group's volumes on this node. A request waits for those that have one too. A scheduled
/// backup calls those that are due at the same time or have the same schedule, also when it is tried again. Thread-safe.
/// </summary>
internal sealed class BackupGroups(VolumeGroups groups, TimeProvider time)
{
    /// <summary>A volume that fails for longer would fill the others' periods with snapshots.</summary>
    private const int MaxSharedRetries = 3;

    private readonly Lock guard = new();
    private readonly List<GroupBackup> backups = [];

    /// <summary>By the names of the volumes whose backups this node schedules now.</summary>
    internal ConcurrentDictionary<string, BackupSender> Senders { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds the volume to the backup of its stack that has not taken its instant yet, or to a new one.</summary>
    /// <param name="due">The time of the schedule that the run serves.</param>
    internal GroupBackup Join(ActiveVolume volume, BackupRun run, DateTimeOffset? due)
    {
        var (name, schedule) = (volume.Context.Name, volume.Role.Record.Policy.Backup?.Schedule);
        lock (guard)
        {
            backups.RemoveAll(backup => !backup.IsOpen);
            var group = groups.StackOf(name) is [var first, ..] ? first.Name : name;
            if (backups.Find(backup => backup.Group == group && backup.TryAdd(volume)) is { } joined)
                return joined;
            var expected = () => groups.StackOf(name).Where(other => IsExpected(other, run, schedule, due)).Select(other => other.Name)
                .Where(other => Senders.ContainsKey(other) || groups.GroupOf(other) == groups.GroupOf(name));
            backups.Add(new(group, volume, expected, groups, time) { Call = run.Request is null ? Wake : null });
            return backups[^1];
        }
    }

    /// <summary>Whether a scheduled backup of another volume waits for this one.</summary>
    internal bool IsAwaited(string volume)
    {
        lock (guard)
            return backups.Exists(backup => backup.Calls(volume));
    }

    /// <summary>A volume that still uploads an earlier snapshot holds up only a request.</summary>
    private bool IsExpected(OwnedVolume other, BackupRun run, string? schedule, DateTimeOffset? due) =>
        other is { Policy.Backup: { Dump: null } policy, Status.Error: null } && Senders.GetValueOrDefault(other.Name) is var sender
        && (run.Request is not null
            ? other.BackupRequest > (sender?.Status ?? other.Status.Backup ?? new()).Request
            : (policy.Schedule == schedule || BackupSetPlan.IsDueAt(policy.Schedule, due))
                && run.Failures <= MaxSharedRetries && sender is not { IsUploading: true });

    private void Wake(string volume) => Senders.GetValueOrDefault(volume)?.Wake();
}
