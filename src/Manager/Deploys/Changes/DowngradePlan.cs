using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Finds the databases that a stack's rollback would give an earlier image.</summary>
internal static class DowngradePlan
{
    internal static IEnumerable<ClusterProblem> List(ClusterState before, ClusterState after) =>
        from change in after.Services.ChangesSince(before.Services)
        where change is { Before: { } old, After: { PendingDelete: false } service }
            && ImageOf(old) != ImageOf(service) && IsDatabase(before, old)
        let data = WrittenData.BySpec(change.After).Intersect(WrittenData.BySpec(change.Before), StringComparer.Ordinal).FirstOrDefault()
        where data is not null
        select ProblemTypes.DatabaseDowngraded.On(
            ProblemSubject.For(change.After!), ("image", ImageNames.Shorten(ImageOf(change.After!))), ("data", WrittenData.Describe(data)));

    private static string ImageOf(Service service) => ImageNames.For(service.Spec.TaskTemplate);

    /// <summary>
    /// Its present image serves, and is not the application's: the stack neither builds it, nor routes to it, nor runs it elsewhere.
    /// </summary>
    private static bool IsDatabase(ClusterState state, Service service) =>
        !service.Spec.Labels.ContainsKey(StackSpec.BuildLabel) && !state.RouteIndex.Forwards(service.Id) && !service.Spec.Mode.IsJob
        && state.Tasks.OfService(service.Id).Any(task => task.IsServing && ReferenceEquals(task.Spec, service.Spec.TaskTemplate))
        && !state.ServiceIndex.InStack(StackNames.FromLabels(service.Spec.Labels) ?? "")
            .Any(other => other.Id != service.Id && !other.Spec.Mode.IsJob && ImageOf(other) == ImageOf(service));
}
