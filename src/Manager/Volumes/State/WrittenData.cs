using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>
/// The volumes and the nodes' paths that services write. A volume is named by its <see cref="VolumeMounts.Key"/>, and a path by itself.
/// </summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
internal static class WrittenData
{
    internal static IEnumerable<string> For(ServiceId service, TaskSpec template) => DataVolumes.MountedBy(template)
        .Where(mount => mount.Source is { Length: > 0 } && new SlotVolume("", mount).NeedsOneWriter)
        .Select(mount => VolumeMounts.Key(service.Value, mount)).Concat(AppliedPaths.ListWritten(template));

    /// <summary>The data that the service's spec asks to write. A service that is removed or scaled to zero asks for none.</summary>
    internal static IEnumerable<string> BySpec(Service? service) =>
        service is null or { PendingDelete: true } or { Spec.Mode.Replicated.Replicas: 0, AutoscaleStatus: null }
            ? []
            : For(service.Id, service.Spec.TaskTemplate);

    /// <summary>The data of the service's tasks that have not ended, whichever spec they have.</summary>
    internal static IEnumerable<string> ByTasks(TaskTable tasks, ServiceId service) =>
        ListWriters(tasks, service).SelectMany(task => For(service, task.Spec)).Distinct(StringComparer.Ordinal);

    /// <summary>The tasks that are to run or are still stopping. Those of a service that writes no data are not passed over.</summary>
    internal static IEnumerable<ServiceTask> ListWriters(TaskTable tasks, ServiceId service) =>
        tasks.IndexFor(service).Templates.Any(counts => For(service, counts.Template).Any())
            ? tasks.OfService(service).Where(task => task.OccupiesNode || (task.IsLive && !task.Status.State.IsTerminal()))
            : [];

    /// <summary>The data that the service begins to write.</summary>
    internal static List<string> Gained(Service? before, Service? after) => ReferenceEquals(before?.Spec, after?.Spec)
        ? []
        : [.. BySpec(after).Except(BySpec(before), StringComparer.Ordinal)];

    internal static string Describe(string data) => data.StartsWith('/') ? $"the path {data}" : $"volume {data}";
}
