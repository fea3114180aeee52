using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>
/// Keeps a running container's plugin volumes mounted during a copy. Otherwise the container's exit would let a plugin detach the storage
/// under the copy's open files. The volumes of a stopped container are mounted by <see cref="RootAccess"/>.
/// </summary>
internal sealed class PluginVolumeHold(ContainerServices services) : IAsyncDisposable
{
    private static long uses;

    private readonly string user = $"copy-{Interlocked.Increment(ref uses)}";
    private readonly List<string> held = [];

    /// <summary>A refusal is only logged, because the copy reads the container's own mount.</summary>
    internal async Task AcquireAsync(ContainerSnapshot container)
    {
        var names = container.Container.Volumes.Where(v => v.IsInStore).Select(v => v.Name).Distinct(StringComparer.Ordinal);
        foreach (var name in names.Where(name => container.IsRunning && services.Volumes.Find(name) is { Volume.IsLocal: false }))
        {
            try
            {
                await services.Volumes.MountAsync(name, user, null, null);
                held.Add(name);
            }
            catch (VolumeException refused)
            {
                services.Log.ContainerWarning(container.Id, $"volume {name} is not held during a copy: {refused.Message}");
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var name in held)
            await services.Volumes.UnmountAsync(name, user, null);
    }
}
