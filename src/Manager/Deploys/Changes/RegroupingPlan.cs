using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Asks before a deploy replaces running tasks only to bring them to one node. That they need one is a guess, from a mount of the engine's
/// socket or from the use of a host, and a guess replaces nothing by itself.
/// </summary>
internal static class RegroupingPlan
{
    private const string Advice =
        "to leave them where they are, give the socket's mount \"x-orch: {data: local}\", or those services a deploy.placement";

    internal static IEnumerable<ClusterProblem> List(ClusterState before, ClusterState after, string stack)
    {
        var names = after.Services.ChangesSince(before.Services)
            .Where(change => change is { Before: { } old, After: { PendingDelete: false } next } && IsOnlyRegrouped(old.Spec, next.Spec))
            .Where(change => before.Tasks.OfService(change.Key).Any(task => task.IsServing))
            .Select(change => change.After!.Spec.Name).Order(StringComparer.Ordinal).ToList();
        if (names.Count > 0)
        {
            yield return ProblemTypes.TasksRegrouped.On(
                new(ProblemSubject.StackKind, stack, stack, stack), ("services", string.Join(", ", names)), (Question.Alternative, Advice));
        }
    }

    private static bool IsOnlyRegrouped(ServiceSpec old, ServiceSpec next)
    {
        var joins = PlacementGroup.ListMovable(next)
            .Any(group => group.AssumesOneHost && PlacementGroup.Find(old.TaskTemplate, group.Name) is null);
        return joins && Dialect.Of(next.Labels).AssumesOneHost
            && SpecEquivalence.HasSameTasks(old, ImpliedSettingsPlan.WithGroupsOf(old, next));
    }
}
