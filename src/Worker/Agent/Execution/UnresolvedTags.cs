using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// Updates this host's copy of a tag that the manager could not resolve, for example because only the workers can connect to the registry.
/// It asks once for each template of a service, so that restarts and scaling keep the image.
/// </summary>
/// <param name="isPulledTag">Whether the name has no digest, and this host's image of that name came from a registry.</param>
/// <param name="refresh">Pulls the tag if it has moved.</param>
internal sealed class UnresolvedTags(
    Func<string, bool> isPulledTag, Func<string, RegistryAuth, CancellationToken, Task> refresh, ILogger log)
{
    /// <summary>Nothing reports the end of a service, so the table begins again at this size.</summary>
    private const int MaxServices = 4096;

    /// <summary>The digest of the template for which the registry was last asked.</summary>
    private readonly ConcurrentDictionary<ServiceId, string> asked = new();

    internal bool IsDue(ServiceTask task) => task is { NotBefore: null, Spec.ContainerSpec.Image: var image } && isPulledTag(image)
        && asked.GetValueOrDefault(task.ServiceId) != ModelJson.Digest(task.Spec);

    /// <summary>If the registry fails, the task runs the copy that this host has.</summary>
    internal async Task RefreshAsync(ServiceTask task, RegistryAuth credentials, CancellationToken stop)
    {
        var image = task.Spec.ContainerSpec!.Image;
        try
        {
            await refresh(image, credentials, stop);
        }
        catch (ImageException e)
        {
            log.TagNotRefreshed(task.Id, image, e.Message);
        }

        if (asked.Count >= MaxServices)
            asked.Clear();
        asked[task.ServiceId] = ModelJson.Digest(task.Spec);
    }
}
