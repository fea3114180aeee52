using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Api;

/// <summary>Chooses the tasks for a forwarded connection.</summary>
internal static class ForwardPlan
{
    /// <summary>A node that does not answer costs seconds, so only a few are tried.</summary>
    private const int MaxNodes = 3;

    /// <summary>
    /// The serving tasks to try, in the order of their slots, so that a client's connections go to one task while that task serves. Empty:
    /// a task may serve soon.
    /// </summary>
    /// <exception cref="ApiException">409: the service is not meant to have a task.</exception>
    internal static List<ServiceTask> Plan(ClusterState state, Service service)
    {
        var name = service.Spec.Name;
        var serving = state.Tasks.OfService(service.Id).Where(task => task is { IsServing: true, Status.ContainerStatus: not null }
            && state.Nodes.GetValueOrDefault(task.NodeId)?.Status.State == NodeState.Ready);
        var chosen = serving.DistinctBy(task => task.NodeId.Value).Take(MaxNodes).ToList();
        var refusal = chosen.Count > 0 ? null
            : service.Spec.Mode.IsJob && !state.Tasks.OfService(service.Id).Any(task => task.IsLive && !task.Status.State.IsTerminal())
                ? $"{name} is a job, and does not run now"
            : service.Spec.Mode is { IsGlobal: true } or { IsJob: true } || ReplicaCount.For(service) > 0 ? null
            : service.AutoscaleStatus is null ? $"service {name} has no replicas. Start one: orch service scale {name}=1"
            : $"service {name} has scaled to zero, and only a request to its route wakes it";
        return refusal is null ? chosen : throw new ApiException(409, refusal);
    }
}
