using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>
/// Puts the removal of a pruned service off until its deploy or rollback has succeeded (<see cref="Service.IsPruned"/>). So a service that
/// was renamed serves until its successor does, and old tasks keep what they use.
/// </summary>
internal static class PruneSteps
{
    /// <summary>The two may name the same route or port: the pruned one has it until its removal.</summary>
    internal static bool MayShareAddress(Service? a, Service? b)
    {
        var isOnePruned = (a?.IsPruned, b?.IsPruned) is (true, false) or (false, true);
        return isOnePruned && StackNames.FromLabels(a!.Spec.Labels) == StackNames.FromLabels(b!.Spec.Labels);
    }

    /// <summary>Takes back those removals of the entry that can wait. All checks have seen the stack without these services.</summary>
    internal static void Defer(Draft draft, ClusterState before, IReadOnlyList<StackChange> changes)
    {
        var services = changes.Where(change => change.Kind == StackItem.ServiceKind)
            .ToLookup(change => change.Action, change => draft.Services.GetValueOrDefault(new(change.Id)));
        var started = services[StackAction.Created].Concat(services[StackAction.Updated]).ToList();
        if (!draft.Has(ApplyChanges.Releases) || draft.Refused is not null || started.Count == 0)
            return;
        var data = started.SelectMany(WrittenData.BySpec).ToHashSet(StringComparer.Ordinal);
        foreach (var service in services[StackAction.Removed].OfType<Service>())
        {
            var isNeeded = data.Overlaps(WrittenData.For(service.Id, service.Spec.TaskTemplate))
                || service.Endpoint.Ports.Any(port => draft.State.RouteIndex.ReservedPorts.Contains(port.PublishedPort));
            if (IsServing(before, service) && MayOverlap(service) && !isNeeded)
                draft.Put(service with { PendingDelete = false, IsPruned = true });
        }
    }

    internal static void Finish(Draft draft, string stack)
    {
        foreach (var service in draft.ServiceIndex.InStack(stack).Where(service => service.IsPruned).ToList())
            draft.Put(service with { PendingDelete = true });
    }

    /// <summary>A successor that has never got its routes or ports has nothing to hand over.</summary>
    private static bool IsServing(ClusterState state, Service service)
    {
        if (state.ServiceIndex.Endpoints.AwaitingPorts.ContainsKey(service.Id))
            return false;
        var awaitsRoutes = state.RouteIndex.ByService.GetValueOrDefault(service.Id) is { } routed
            && routed.All.Any(route => state.RouteIndex.IsHeldFrom(routed, route));
        return !awaitsRoutes && state.Tasks.IndexFor(service.Id).Counts.Serving > 0;
    }

    /// <summary>The service holds nothing that its successor may need for its start, and does not ask to stop first.</summary>
    private static bool MayOverlap(Service service)
    {
        var (spec, order) = (service.Spec, service.Spec.UpdateConfig?.Order);
        var reserves = spec.TaskTemplate.Resources?.Reservations
            is { NanoCpus: > 0 } or { MemoryBytes: > 0 } or { GenericResources.Count: > 0 };
        var stopsFirst = reserves ? order != "start-first" : order == "stop-first";
        if (spec.Mode.IsJob || stopsFirst)
            return false;
        var holdsAddress = TaskSteps.HostPorts(spec).Count > 0 || KeptAddresses.HasFixed(spec.TaskTemplate);
        if (holdsAddress || ClusterMounts.AreIn(spec.TaskTemplate))
            return false;
        return !spec.TaskTemplate.Networks.Any(network => PredefinedNetworks.Find(network.Target) is not null);
    }
}
