using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Finds and kills the containers that have mounted a node's volume. The leader stops only the tasks of its users.</summary>
internal sealed class VolumeContainers(VolumeContext volume)
{
    private readonly VolumeServices services = volume.Services;

    /// <summary>
    /// Names a writer that was started by hand. Nothing would start it again, so a move waits until the operator has stopped it.
    /// </summary>
    internal async Task<string?> DescribeManualWriterAsync(CancellationToken stop) => (await ListWritersAsync(stop))
        .Select(services.Containers.TryFind).OfType<ContainerSnapshot>()
        .FirstOrDefault(found => !found.Container.Config.Labels.ContainsKey(TaskLabels.TaskId)) is { } manual
        ? TaskLabels.IsOneOff(manual.Container)
            ? $"the command {manual.Container.Name} of \"orch service run\" writes the volume {volume.Name} of that node: end it"
            : $"container {ShortId(manual.Id)}, which was started by hand, writes the volume {volume.Name} of that node: stop it"
        : null;

    /// <summary>Returns when they have released the volume.</summary>
    /// <exception cref="IOException">One of them has not.</exception>
    internal Task KillAllAsync(CancellationToken stop) => KillAsync(ListAsync, stop);

    /// <inheritdoc cref="KillAllAsync"/>
    internal async Task KillWritersAsync(CancellationToken stop)
    {
        // A copy of files can end only while the server of a shared folder runs.
        await KillAsync(async ends => [.. (await ListWritersAsync(ends)).Where(id => id != SharePaths.ServerId(volume.Name))], stop);
        await KillAsync(ListWritersAsync, stop);
    }

    private static string ShortId(string id) => id[..Math.Min(id.Length, 12)];

    private async Task<IReadOnlyList<string>> ListAsync(CancellationToken stop) =>
        (await services.Store.InspectAsync(volume.Name, stop))?.Mounted ?? [];

    /// <summary>A user that is no container is a copy of files or a shared folder's server, which may write.</summary>
    internal async Task<IReadOnlyList<string>> ListWritersAsync(CancellationToken stop) =>
    [
        .. (await ListAsync(stop)).Where(id => services.Containers.TryFind(id) is not { } found
            || found.Container.Volumes.Any(mount => mount.Name == volume.Name && !mount.ReadOnly)),
    ];

    private async Task KillAsync(Func<CancellationToken, Task<IReadOnlyList<string>>> list, CancellationToken stop)
    {
        await Task.WhenAll((await list(stop)).Select(async id =>
        {
            if (id == SharePaths.ServerId(volume.Name))
            {
                await services.Shares!.StopServerAsync(volume.Name);
                return;
            }

            try
            {
                if (services.Containers.TryFind(id) is not null)
                    services.Log.KillingContainer(volume.Name, id);
                await services.Containers.KillAsync(id, stop);
            }
            catch (ContainerNotFoundException)
            {
                // It has been removed, or the user is a copy of files, which ends by itself.
            }
        }));
        if (await list(stop) is [var left, ..])
            throw new IOException($"container {ShortId(left)} still uses volume {volume.Name} on this node: stop it");
    }
}
