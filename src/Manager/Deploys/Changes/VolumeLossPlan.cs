using System.Globalization;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Finds the volumes from which a change takes backups, standby copies, or the last service.</summary>
internal sealed class VolumeLossPlan(ClusterState before, ClusterState after)
{
    internal List<ClusterProblem> List()
    {
        var (losses, seen) = (new List<ClusterProblem>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var (id, old, service) in after.Services.ChangesSince(before.Services))
        {
            var (former, present) = (ListMounts(old), ListMounts(service));
            foreach (var mount in former.Where(mount => !Has(present, mount)).Concat(present.Where(mount => !Has(former, mount))))
            {
                if (seen.Add(VolumeMounts.Key(id.Value, mount)))
                    losses.AddRange(List((old ?? service)!, mount));
            }
        }

        return losses;
    }

    private static List<Mount> ListMounts(Service? service) => service is { PendingDelete: false }
        ? [.. DataVolumes.MountedBy(service.Spec.TaskTemplate).Where(mount => mount.Source is { Length: > 0 })]
        : [];

    private static bool Has(List<Mount> mounts, Mount mount) =>
        mounts.Exists(other => other.Source == mount.Source && VolumeMounts.Settings(other).SequenceEqual(VolumeMounts.Settings(mount)));

    private IEnumerable<ClusterProblem> List(Service service, Mount mount)
    {
        var subject = new ProblemSubject(ProblemSubject.Volume, mount.Source!, mount.Source!, StackNames.FromLabels(service.Spec.Labels))
        {
            Title = NameSlotVolumes(service, mount),
        };
        var (former, present) = (VolumeSettings.ListWithRecord(before, service, mount), VolumeSettings.ListMounts(after, service, mount));
        var (old, policy) = (VolumeSettings.PolicyOf(former), VolumeSettings.PolicyOf(present));
        if (present.Count == 0)
        {
            if (MayHaveData(service, mount))
                yield return ProblemTypes.VolumeUnmounted.On(subject, ("backup", old.Backup?.Schedule is not null));
            yield break;
        }

        if (FindBackupLoss(old.Backup, policy.Backup) is { } part)
            yield return ProblemTypes.BackupsEnded.On(subject, (part, true));
        if (policy.Copies < old.Copies)
            yield return ProblemTypes.StandbysRemoved.On(subject, ("copies", policy.Copies), ("former", old.Copies));
    }

    /// <summary>Null unless the mount's name is a template.</summary>
    private string? NameSlotVolumes(Service service, Mount mount)
    {
        var names = before.Tasks.OfService(service.Id).Select(task => task.Slot).DefaultIfEmpty(1).Order()
            .Select(slot => VolumeMounts.Render(mount.Source!, service.Id, service.Spec.Name, slot)).OfType<string>()
            .Except([mount.Source!], StringComparer.Ordinal).ToList();
        return names.Count == 0 ? null : $"volume {OnlyCopyText.Join(names)}";
    }

    /// <summary>No node reports on a volume without a record, so there any task that could write counts.</summary>
    private bool MayHaveData(Service service, Mount mount)
    {
        var hasSettings = VolumeMounts.NeedsOwner(mount);
        if (mount.ReadOnly && !hasSettings)
            return false;
        if (MountRecords.From(service.Spec.Name, mount) is { } record && StoredMounts.VolumesOf(before, record) is [_, ..] volumes)
            return !volumes.TrueForAll(volume => volume.IsUnwritten);
        return hasSettings || before.Tasks.IndexFor(service.Id).Counts.All > 0;
    }

    /// <summary>The argument of the problem; null if the backups lose nothing.</summary>
    private static string? FindBackupLoss(VolumeBackupPolicy? old, VolumeBackupPolicy? policy) => (old, policy) switch
    {
        (null, _) => null,
        (_, null) => "all",
        ({ Schedule: not null }, { Schedule: null }) => "schedule",
        _ when old.Keep.Keys.Union(policy.Keep.Keys).Any(period => CountKept(policy, period) < CountKept(old, period)) => "keep",
        _ => null,
    };

    /// <summary>Without any count for them, all scheduled snapshots stay. The same holds for those that were made on request.</summary>
    private static int CountKept(VolumeBackupPolicy policy, string period)
    {
        if (int.TryParse(policy.Keep.GetValueOrDefault(period), CultureInfo.InvariantCulture, out var count))
            return count;
        return period == VolumeBackupPolicy.Requested || policy.Keep.Keys.All(key => key == VolumeBackupPolicy.Requested)
            ? int.MaxValue
            : 0;
    }
}
