using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Decides which ended slots of a service a deploy starts again. The update starts those with another template.</summary>
internal sealed class EndedTasks(ClusterState state, Service service)
{
    /// <summary>A slot has ended with success.</summary>
    internal bool HasCompleted => ListSlots(ApplyRules.InForce(state)).Any(IsCompleted);

    /// <summary>A second run of a seed may delete data, so a completed slot runs again only if its file asks for that.</summary>
    /// <param name="rules">Those of the deploy's entry.</param>
    internal List<ServiceTask> ListStartedAgain(int rules)
    {
        var reruns = service.Spec.Orch is { RunsAtEveryDeploy: true } || CompletedReruns.Include(rules, service.Spec);
        return [.. ListSlots(rules).Where(slot => reruns || !IsCompleted(slot)).SelectMany(slot => slot)];
    }

    /// <summary>A server that has exited with 0 has only stopped.</summary>
    private bool IsCompleted(IReadOnlyList<ServiceTask> slot)
    {
        var isServer = service.Spec is { EndpointSpec.Ports.Count: > 0, Orch: not { RunsAtEveryDeploy: false } };
        return !isServer && slot[^1].Status.State == TaskState.Complete;
    }

    private IEnumerable<IReadOnlyList<ServiceTask>> ListSlots(int rules)
    {
        var isStartedByDeploys = RestartRule.HasComposeLifecycle(service) || service.Spec.Orch is { RunsAtEveryDeploy: true };
        if (!isStartedByDeploys || Migrations.Includes(state, service))
            return [];
        return from id in state.Tasks.IndexFor(service.Id).Slots.Keys
               let slot = (IReadOnlyList<ServiceTask>)state.Tasks.InSlot(service.Id, id)
               where slot.All(task => task is { IsGone: true, DesiredState: TaskState.Shutdown })
               where ReferenceEquals(slot[^1].Spec, service.Spec.TaskTemplate)
               where !RestartRule.WantsAnother(service, slot[^1], slot, GivenUpScripts.Include(rules, service, slot))
               select slot;
    }
}
