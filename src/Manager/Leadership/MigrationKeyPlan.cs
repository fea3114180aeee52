using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>The rows of <see cref="KeyPlan"/> for the services that stay on their nodes while a migration needs them.</summary>
internal static class MigrationKeyPlan
{
    internal static void Add(List<WorkKey> keys, ClusterState before, ClusterState after)
    {
        if (before.ServiceIndex.ByDependency.Count == 0 && after.ServiceIndex.ByDependency.Count == 0)
            return;
        var changed = after.Tasks.ByService.ChangesSince(before.Tasks.ByService).Select(change => change.Key)
            .Union(after.Services.ChangesSince(before.Services).Select(change => change.Key));
        foreach (var id in changed)
        {
            var needed = ListNeeded(before, id).ToHashSet(StringComparer.Ordinal);
            needed.SymmetricExceptWith(ListNeeded(after, id));
            keys.AddRange(needed.Order(StringComparer.Ordinal).Select(after.ServiceIndex.Named).OfType<Service>()
                .Select(service => new SlotRangeKey(service.Id)));
        }
    }

    private static IEnumerable<string> ListNeeded(ClusterState state, ServiceId id) =>
        state.Services.GetValueOrDefault(id) is { PendingDelete: false, Spec.Orch.DependsOn: [_, ..] needs } service
        && Migrations.IsRecorded(service) && state.Tasks.OfService(id).Any(Migrations.MayBeRunning)
            ? needs.Select(need => need.Service)
            : [];
}
