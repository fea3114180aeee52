using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>
/// Finds the services that a rollback must not run, such as a seed: a second run may delete data. Such a service is held as a completed
/// migration is, until its tasks change again.
/// </summary>
internal static class CompletedVersions
{
    /// <summary>The earlier version's own task decides: a broken worker also exits with 0, and the one before it must run.</summary>
    internal static bool Include(ClusterState state, Service present, ServiceSpec earlier)
    {
        if (earlier.Mode.IsJob || !Completion.MayEnd(earlier) || !earlier.Labels.ContainsKey(Dialect.Label))
            return false;
        var isServer = earlier.EndpointSpec is { Ports.Count: > 0 } || RouteLabels.Effective(earlier, null).Routes.Count > 0;
        if (isServer)
            return false;
        var last = state.Tasks.OfService(present.Id)
            .Where(task => SpecEquivalence.HasSameTasks(earlier with { TaskTemplate = task.Spec }, earlier))
            .MaxBy(task => (task.CreatedAt, task.Id));
        return last is null ? Migrations.HasCompleted(state, present) && ServiceIndex.SlotsOf(present) > 0 : Completion.IsDone(last);
    }

    internal static bool IsHeld(ClusterState state, Service service) =>
        service is { Spec.Mode.IsJob: false, Migration.Hold: MigrationHold.Completed } && !Migrations.Includes(state, service);
}
