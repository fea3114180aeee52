using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The images that the cluster's services need.</summary>
public static class ServiceImages
{
    /// <summary>
    /// The images of every service, of the spec that a rollback brings back, and of every task that runs by an older spec.
    /// </summary>
    public static IReadOnlyCollection<string> Collect(ClusterState state)
    {
        var services = state.Services.Values.Where(s => !s.PendingDelete)
            .SelectMany(s => new[] { s.Spec.TaskTemplate, s.PreviousSpec?.TaskTemplate });
        var tasks = state.Tasks.Scan().Where(t => t.DesiredState <= TaskState.Running).Select(t => t.Spec);
        return [.. services.Concat(tasks).Select(t => t?.ContainerSpec?.Image).OfType<string>().Where(image => image.Length > 0)
            .Distinct(StringComparer.Ordinal)];
    }
}
