using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>Asks a manager for its owned volumes.</summary>
internal static class VolumeQueries
{
    internal const string All = "/orch/volumes";

    internal static string PathOf(string volume) => $"{All}/{EngineClient.Name(volume)}";

    /// <summary>The daemon is not a manager (503), has no such route or volume (404), or a proxy hides the route (403).</summary>
    internal static bool IsUnknown(EngineException refusal) => refusal.Status is 403 or 404 or 503;

    /// <summary>Empty if the daemon knows none.</summary>
    internal static async Task<IReadOnlyList<VolumeOverview>> OwnedVolumesAsync(this EngineClient client, CancellationToken stop)
    {
        try
        {
            return await client.GetAsync<IReadOnlyList<VolumeOverview>>(All, stop);
        }
        catch (EngineException e) when (IsUnknown(e))
        {
            return [];
        }
    }

    /// <summary>Empty only if the manager has no volumes.</summary>
    internal static Task<IReadOnlyList<VolumeOverview>> OwnedVolumesOrFailAsync(this EngineClient client, CancellationToken stop) =>
        client.GetAsync<IReadOnlyList<VolumeOverview>>(All, stop);

    /// <summary>Null if the cluster has no record of the volume.</summary>
    internal static async Task<VolumeOverview?> FindOwnedVolumeAsync(this EngineClient client, string volume, CancellationToken stop)
    {
        try
        {
            return await client.GetAsync<VolumeOverview>(PathOf(volume), stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return null;
        }
    }

    /// <summary>Null if the caller has no such stack.</summary>
    internal static async Task<IReadOnlyList<MountOverview>?> FindMountsAsync(
        this EngineClient client, string stack, CancellationToken stop)
    {
        try
        {
            return await client.GetAsync<IReadOnlyList<MountOverview>>($"/orch/stacks/{EngineClient.Name(stack)}/sources", stop);
        }
        catch (EngineException unknown) when (unknown.Status is 400 or 403 or 404)
        {
            return null;
        }
    }

    internal static string? StackOf(OwnedVolume volume) => volume.Options?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    /// <summary>The volumes of these services.</summary>
    /// <param name="readAll">Called only if one of the services mounts a volume.</param>
    internal static async Task<IReadOnlyList<VolumeOverview>> UsedByAsync(
        IEnumerable<Service> services, Func<CancellationToken, Task<IReadOnlyList<VolumeOverview>>> readAll, CancellationToken stop)
    {
        var users = services.Where(s => VolumeMounts.All(s.Spec.TaskTemplate).Any()).Select(s => s.Id).ToHashSet();
        return users.Count == 0
            ? []
            : [.. (await readAll(stop)).Where(v => v.Volume.Services.Any(users.Contains))];
    }
}
