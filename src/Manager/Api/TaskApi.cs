using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Api;

/// <summary><c>/tasks</c>: the tasks of the cluster's services, whether they wait, run or have ended.</summary>
/// <param name="logged">Tasks that clients may ask for although they have been deleted.</param>
internal sealed class TaskApi(ClusterAccess access, LoggedTasks logged)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/tasks", Permission.ReadStack, ListAsync);
        router.Map("GET", "/tasks/{id}", Permission.ReadStack, InspectAsync);
    }

    /// <summary>The task as the API shows it: with a container spec and with the details of its networks.</summary>
    internal static ServiceTask Shown(ClusterState state, ServiceTask task) => task with
    {
        DesiredState = Desired(task),

        // Swarm numbers a replicated job's slots from 0, and so do stock clients. The task's name keeps the number from 1.
        Slot = task is { JobIteration: not null, Slot: > 0 } ? task.Slot - 1 : task.Slot,

        Status = task is { HostPorts.Count: > 0, Status: { State: TaskState.Running, PortStatus: null or { Ports.Count: 0 } } }
            ? task.Status with { PortStatus = new() { Ports = task.HostPorts } }
            : task.Status,

        // Stock clients use it without checking for null.
        Spec = task.Spec.ContainerSpec is null ? task.Spec with { ContainerSpec = new ContainerSpec() } : task.Spec,
        NetworksAttachments = [.. task.NetworksAttachments.Select(a => a with { Network = NetworkOf(state, a) })],
    };

    private static TaskNetwork? NetworkOf(ClusterState state, NetworkAttachment attachment) =>
        state.Networks.TryGetValue(attachment.NetworkId, out var network) ? TaskNetwork.From(ChosenRanges.Shown(network))
        : PredefinedNetworks.Find(attachment.NetworkId.Value) is { } predefined ? TaskNetwork.From(predefined)
        : attachment.Network;

    /// <summary>
    /// Docker shows a job's tasks with the desired state complete. The cluster's state has them as running until they end, like all tasks.
    /// </summary>
    internal static TaskState Desired(ServiceTask task) => task.JobIteration is not null
        && (task.DesiredState == TaskState.Running || (task.DesiredState == TaskState.Shutdown && task.Status.State == TaskState.Complete))
            ? TaskState.Complete
            : task.DesiredState;

    private Task ListAsync(ApiRequest request)
    {
        var manager = access.Manager;
        var state = ClusterAccess.Restrict(manager.Cluster.Current, request);
        var attempts = new NextAttempts(state);
        var filter = new TaskFilter(state, request.Filters(TaskFilter.Known), manager.Self);
        return request.ReplyListAsync(filter.Tasks().Select(t => Shown(state, attempts.Annotate(t))));
    }

    private Task InspectAsync(ApiRequest request)
    {
        var (state, id) = (access.StateFor(request), request.Argument("id"));
        var task = !state.Tasks.ContainsKey(new(id)) && logged.Find(id) is { } deleted
            && request.Deployer?.SeesService(deleted.ServiceId.Value) != false
                ? deleted
                : ClusterLookup.Task(state, id);
        return request.ReplyAsync(Shown(state, new NextAttempts(state).Annotate(task)));
    }
}
