using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Images;

/// <summary>The tasks of some services that use one image, on nodes that can serve it. Each list is read only as far as needed.</summary>
internal sealed class ImageTasks(ClusterState state, string image, IEnumerable<ServiceId> services)
{
    /// <summary>Tasks share their specs, so few specs have to be read.</summary>
    private readonly Dictionary<TaskSpec, bool> usesImage = new(ReferenceEqualityComparer.Instance);

    /// <summary>The tasks whose nodes have had the image.</summary>
    internal IEnumerable<ServiceTask> Prepared =>
        List(services, task => task.RunningSince is not null || task.Status.State is >= TaskState.Ready and <= TaskState.Complete);

    /// <summary>The tasks whose nodes are getting the image, or wait for their next attempt.</summary>
    internal IEnumerable<ServiceTask> Pulling => List(
        services.Where(id => state.Tasks.IndexFor(id).Counts.Starting > 0),
        task => task is { IsLive: true, Status.State: >= TaskState.Assigned and <= TaskState.Preparing });

    internal IEnumerable<ServiceTask> Failed => List(services, task => task.Status.Cause == ProblemTypes.TaskImageMissing.Code);

    private IEnumerable<ServiceTask> List(IEnumerable<ServiceId> some, Func<ServiceTask, bool> isWanted) => some
        .SelectMany(state.Tasks.OfService)
        .Where(task => isWanted(task) && Uses(task.Spec) && ImageSourcePlan.CanServe(state.Nodes.GetValueOrDefault(task.NodeId)));

    private bool Uses(TaskSpec spec)
    {
        if (!usesImage.TryGetValue(spec, out var uses))
            usesImage[spec] = uses = ImageNames.All(spec).Contains(image);
        return uses;
    }
}
