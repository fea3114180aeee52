using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Api;

/// <summary>The images that the cluster's services need.</summary>
public static class ServiceImages
{
    /// <summary>
    /// The images of every service, of the versions that a rollback can bring back, and of every task that runs by an older spec.
    /// </summary>
    public static IReadOnlyCollection<string> Collect(ClusterState state)
    {
        var services = state.Services.Values.Where(s => !s.PendingDelete).SelectMany(s =>
            (state.ServiceHistories.GetValueOrDefault(s.Id)?.Revisions ?? []).Select(r => r.Spec).Append(s.Spec).Append(s.PreviousSpec));
        var stacks = state.StackHistories.Values.SelectMany(h => h.KeptMembers()).Select(member => member.Service?.Spec);
        var tasks = state.Tasks.ByService.Values.SelectMany(s => s.Templates).Where(t => t.Tasks.Live > 0).Select(t => t.Template);
        return [.. services.Concat(stacks).Select(spec => spec?.TaskTemplate).Concat(tasks)
            .Select(t => t?.WithPinnedImage().ContainerSpec?.Image).OfType<string>().Where(image => image.Length > 0)
            .Distinct(StringComparer.Ordinal)];
    }
}
