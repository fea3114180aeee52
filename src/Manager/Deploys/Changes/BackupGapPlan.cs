using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Finds the data that a change adds to a stack whose file backs up all of it. Only a deploy gives a new volume the settings of
/// <c>x-orch.volumes</c>, so that backup would leave it out.
/// </summary>
internal sealed class BackupGapPlan(ClusterState before, ClusterState after)
{
    private const string Advice = "to cover it, add the mount to the stack's file, and deploy that";

    internal IEnumerable<ClusterProblem> List() =>
        from change in after.Services.ChangesSince(before.Services)
        where change.After is { PendingDelete: false }
        let service = change.After!
        let stack = StackNames.FromLabels(service.Spec.Labels)
        where stack is not null && BacksUpAll(stack)
        let added = ListUnsaved(service).Where(mount => !WasWritten(stack, mount)).Select(mount => mount.Source ?? mount.Target).ToList()
        where added.Count > 0
        select ProblemTypes.BackupIncomplete.On(
            ProblemSubject.For(service), ("sources", string.Join(", ", added)), (Question.Alternative, Advice));

    /// <summary>The record outlasts a rollback to a version without backups.</summary>
    private bool BacksUpAll(string stack) => before.StackHistories.GetValueOrDefault(stack)?.Inputs?.BacksUpAll == true
        && after.ServiceIndex.InStack(stack).Any(one => DataVolumes.MountedBy(one.Spec.TaskTemplate).Any(mount => HasBackup(one, mount)));

    private bool HasBackup(Service service, Mount mount) =>
        mount.Source is not null && VolumeSettings.PolicyOf(VolumeSettings.ListMounts(after, service, mount)).Backup is not null;

    private IEnumerable<Mount> ListUnsaved(Service service) =>
        from mount in ListWritten(service)
        let isLocal = VolumeMounts.Labels(mount).GetValueOrDefault(VolumeLabels.Data) == "local"
            || NodePaths.ListLocal(service.Spec.Labels).Contains(mount.Source)
        where !isLocal && (mount.Type != "volume" || !HasBackup(service, mount))
        select mount;

    private bool WasWritten(string stack, Mount mount) => before.ServiceIndex.InStack(stack).SelectMany(ListWritten)
        .Any(old => (old.Source ?? old.Target) == (mount.Source ?? mount.Target));

    private static IEnumerable<Mount> ListWritten(Service service) => (service.Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).InContainer()
        .Where(mount => mount is { Type: "volume", ReadOnly: false } || NodePaths.WritesData(mount));
}
