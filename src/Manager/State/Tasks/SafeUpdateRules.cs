using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>
/// The defaults by which a broken release does not take a site down. They hold for the services of <c>orch stack deploy</c> whose file says
/// nothing else. Neither holds for a service with data: a second program may corrupt it, and an earlier one may not read it.
/// </summary>
internal static class SafeUpdateRules
{
    /// <summary>Only a route says that the program serves requests, so that two of it may run. A worker may not bear that.</summary>
    /// <param name="config">That of the update or of the rollback.</param>
    internal static bool StartsFirst(ClusterState state, Service service, UpdateConfig? config)
    {
        var isStated = config?.Order is { Length: > 0 } || service.Spec.UpdateConfig?.Order == "stop-first";
        if (isStated || !state.RouteIndex.Forwards(service.Id) || !IsOfStackFile(service))
            return false;
        var holdsDataOrHost = ListTemplates(service).Any(template => HasData(state, template) || HoldsHost(template));
        return !holdsDataOrHost && !IsSingular(state, service);
    }

    /// <summary>The service's spec for <c>?insertDefaults=true</c>, with the orders that its update and its rollback have.</summary>
    internal static ServiceSpec WithDefaults(ClusterState state, Service service)
    {
        var filled = ServiceDefaults.Fill(service.Spec);
        return filled with
        {
            UpdateConfig = WithOrder(filled.UpdateConfig, service.Spec.UpdateConfig),
            RollbackConfig = WithOrder(filled.RollbackConfig, service.Spec.RollbackConfig),
        };

        UpdateConfig? WithOrder(UpdateConfig? shown, UpdateConfig? stated) =>
            shown is not null && StartsFirst(state, service, stated) ? shown with { Order = "start-first" } : shown;
    }

    /// <summary>
    /// For an update that has failed: nothing serves any more, and the previous version did until the update stopped it. Or the update has
    /// put its files into a folder of the old tasks, so that none of them could start again.
    /// </summary>
    /// <param name="isMonitored">Whether a task is of the update, and may still fail like its sibling.</param>
    internal static bool RollsBack(ClusterState state, Service service, Func<ServiceTask, bool> isMonitored)
    {
        var stack = state.Deploys.GetValueOrDefault(StackNames.FromLabels(service.Spec.Labels) ?? "");
        var isStated = service.Spec.UpdateConfig?.FailureAction is { Length: > 0 } || stack?.StatedAction is not null;
        if (isStated || !IsOfStackFile(service) || service.Migration is not null)
            return false;
        var changed = ListChangedFolders(service);
        if (ListTemplates(service).Any(template => HasData(state, template)) || IsMountedByOthers(state, service, changed))
            return false;
        var tasks = state.Tasks.OfService(service.Id).ToList();
        var hasSpoiledOldTasks = changed.Count > 0 && tasks.Exists(task => task.IsServing && IsOld(task));
        var hasProvenTask = tasks.Exists(task => task.IsServing && !isMonitored(task));
        var hasCausedOutage = tasks.Exists(WasStopped) && !hasProvenTask;
        return hasSpoiledOldTasks || hasCausedOutage;

        bool IsOld(ServiceTask task) => ReferenceEquals(task.Spec, service.PreviousSpec?.TaskTemplate);

        bool WasStopped(ServiceTask task) => task is { RunningSince: not null, Status.State: TaskState.Shutdown } && IsOld(task);
    }

    private static bool IsOfStackFile(Service service) => service.Spec.Labels.ContainsKey(Dialect.Label);

    private static IEnumerable<TaskSpec> ListTemplates(Service service) =>
        service.PreviousSpec is { } previous ? [service.Spec.TaskTemplate, previous.TaskTemplate] : [service.Spec.TaskTemplate];

    /// <summary>The volumes in which the update replaces the project's files.</summary>
    private static HashSet<string?> ListChangedFolders(Service service)
    {
        var present = VolumeMounts.All(service.Spec.TaskTemplate).Select(mount => (mount.Source, Files: PathMounts.ImageOf(mount)));
        return VolumeMounts.All(service.PreviousSpec?.TaskTemplate ?? new())
            .Select(mount => (mount.Source, Files: PathMounts.ImageOf(mount))).Except(present)
            .Where(folder => folder.Files is not null).Select(folder => folder.Source).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>A rollback would put the former files into a folder from which another service runs the new release.</summary>
    private static bool IsMountedByOthers(ClusterState state, Service service, HashSet<string?> folders) =>
        folders.Count > 0 && state.ServiceIndex.InStack(StackNames.FromLabels(service.Spec.Labels) ?? "")
            .Any(other => other.Id != service.Id && VolumeMounts.All(other.Spec.TaskTemplate).Any(mount => folders.Contains(mount.Source)));

    /// <summary>A volume that no task has written is no data.</summary>
    private static bool HasData(ClusterState state, TaskSpec template) => (template.ContainerSpec?.Mounts ?? []).Any(mount =>
        mount.Type == "bind"
            ? NodePaths.WritesData(mount)
            : DataServices.IsWritable(mount) && state.Volumes.GetValueOrDefault(mount.Source!) is not { IsUnwritten: true });

    /// <summary>The program takes a port or a device that its successor on the same host would need.</summary>
    private static bool HoldsHost(TaskSpec template) => template.ContainerSpec?.Orch is { NetworkOf: not null } or { Devices.Count: > 0 }
        || template.Networks.Any(network => PredefinedNetworks.Find(network.Target) is not null);

    /// <summary>Others know the task by its address, its name or its namespace, which two tasks cannot share.</summary>
    private static bool IsSingular(ClusterState state, Service service)
    {
        var spec = service.Spec;
        var isJoined = state.ServiceIndex.DependentsOf(spec.Name)
            .Any(other => other.Spec.TaskTemplate.ContainerSpec?.Orch?.NetworkOf == spec.Name);
        return isJoined || KeptAddresses.AreUsedBy(spec) || MemberSets.AreNamedBySlot(spec) || TaskSteps.HostPorts(spec).Count > 0;
    }
}
