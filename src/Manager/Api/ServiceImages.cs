using Orchestrator.Manager.State;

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
        var tasks = state.Tasks.ByService.Values.SelectMany(s => s.Templates).Where(t => t.Tasks.Live > 0).Select(t => t.Template);
        return [.. services.Concat(tasks).Select(t => t?.ContainerSpec?.Image).OfType<string>().Where(image => image.Length > 0)
            .Distinct(StringComparer.Ordinal)];
    }
}
