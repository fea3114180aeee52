using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Preemption.State;

/// <summary>The right of a task to the room of others.</summary>
/// <param name="IsLastReplica">The task may also preempt previews, and spare replicas of its own priority.</param>
internal sealed record Claim(Service Service, ServicePriority Priority, bool IsLastReplica)
{
    /// <summary>The services that the task runs with. It could not stay on a node that they have left.</summary>
    internal required IReadOnlySet<ServiceId> Companions { get; init; }

    /// <summary>The services that it depends on, directly or through others. They lose only spare replicas.</summary>
    internal required IReadOnlySet<ServiceId> Dependencies { get; init; }

    /// <summary>Null if the task preempts nothing: it needs no room, is a preview's, or only moves or stands in for another.</summary>
    internal static Claim? For(ClusterState state, ServiceTask task)
    {
        if (task is { IsTentative: true, OccupiesNode: false } || !PreemptionRules.Reserves(task.Spec))
            return null;
        if (!state.Services.TryGetValue(task.ServiceId, out var service) || PreemptionRules.IsPreview(state, service))
            return null;
        if (!ApplyRules.IsInForce(state, ClusterCapabilities.Preemption))
            return null;
        var companions = AffinityRules.ListWith(service, task.Spec).Select(key => state.ServiceIndex.FindPeer(service.Spec, key));
        return new(service, PreemptionRules.PriorityOf(state, service), PreemptionRules.IsLastReplica(state, task))
        {
            Companions = companions.OfType<Service>().Select(other => other.Id).ToHashSet(),
            Dependencies = ListDependencies(state, service),
        };
    }

    private static HashSet<ServiceId> ListDependencies(ClusterState state, Service service)
    {
        var (found, seen) = (new List<Service> { service }, new HashSet<ServiceId>());
        for (var i = 0; i < found.Count; i++)
        {
            var needed = (found[i].Spec.Orch?.DependsOn ?? []).Select(need => state.ServiceIndex.Named(need.Service));
            found.AddRange(needed.OfType<Service>().Where(other => seen.Add(other.Id)));
        }

        return seen;
    }
}
