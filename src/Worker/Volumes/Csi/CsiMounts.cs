using System.Collections.Concurrent;
using System.Collections.Immutable;
using Csi.V1;
using Orchestrator.Linux;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using static Orchestrator.Worker.Volumes.Csi.CsiRequests;
using NodeFeature = Csi.V1.NodeServiceCapability.Types.RPC.Types.Type;

namespace Orchestrator.Worker.Volumes.Csi;

/// <summary>
/// Has this host's plugins stage and publish cluster volumes, and undo that. A volume is published once, whatever the number of its tasks.
/// Every step can be repeated, so nothing has to be known of how far an earlier daemon came, or of what a restart of the host has left.
/// </summary>
/// <param name="userOf">Returns the name of a running container that has this path of the host, or null.</param>
internal sealed class CsiMounts(CsiPlugins plugins, CsiMountRecords records, Func<string, string?> userOf)
{
    /// <summary>The specification allows one call at a time for each volume.</summary>
    private readonly ConcurrentDictionary<string, SemaphoreSlim> locks = new(StringComparer.Ordinal);

    /// <summary>Whether the host has a file system or a device at a path. Tests without root replace it.</summary>
    internal Func<string, bool> IsMounted { get; init; } = path => Path.Exists(path) && Mounts.IsMounted(Mounts.RealPath(path));

    /// <summary>The volumes that may be mounted, by their ids.</summary>
    internal ImmutableDictionary<string, CsiMount> All => records.All;

    /// <exception cref="CsiException">The volume is not mounted.</exception>
    internal Task MountAsync(ClusterVolumeAssignment assignment, CancellationToken stop) => LockedAsync(assignment.Volume.Id, async () =>
    {
        // The controller has detached the volume since that publication, so its mount leads nowhere.
        if (All.GetValueOrDefault(assignment.Volume.Id) is { } stale && stale.Publication != assignment.Publication)
            await UndoAsync(stale, stop);
        await StageAndPublishAsync(assignment, stop);
    }, stop);

    /// <summary>Does nothing if the volume has been mounted for another publication in the meantime.</summary>
    /// <exception cref="CsiException">The volume may still be mounted.</exception>
    internal Task UnmountAsync(CsiMount mount, CancellationToken stop) => LockedAsync(
        mount.Id,
        () => All.GetValueOrDefault(mount.Id)?.Publication == mount.Publication ? UndoAsync(mount, stop) : Task.CompletedTask,
        stop);

    /// <summary>Records a mount that has no record, as after damage to that file, so that it can be undone.</summary>
    internal Task RecoverAsync(ClusterVolumeAssignment assignment, CancellationToken stop) => LockedAsync(assignment.Volume.Id, () =>
    {
        if (!All.ContainsKey(assignment.Volume.Id) && plugins.Find(assignment.Volume.Driver) is { Folder.Length: > 0 } plugin)
        {
            var mount = Describe(assignment, plugin, isStaged: false);
            var isStaged = Directory.Exists(CsiMount.StagingOf(mount.HostPath));
            if (isStaged || IsMounted(mount.HostPath))
                records.Save(mount with { IsStaged = isStaged });
        }

        return Task.CompletedTask;
    }, stop);

    private static CsiMount Describe(ClusterVolumeAssignment assignment, CsiPlugin plugin, bool isStaged) => new()
    {
        Id = assignment.Volume.Id, Name = assignment.Volume.Name, Driver = assignment.Volume.Driver,
        PluginVolumeId = assignment.Volume.Info!.VolumeId, Publication = assignment.Publication, IsStaged = isStaged,
        Target = Path.Combine(plugin.Folder, assignment.Volume.Id), HostPath = Path.Combine(plugin.HostFolder, assignment.Volume.Id),
    };

    private async Task StageAndPublishAsync(ClusterVolumeAssignment assignment, CancellationToken stop)
    {
        var (volume, info, context) = (assignment.Volume, assignment.Volume.Info!, assignment.Status!.PublishContext);
        var (plugin, client) = plugins.FindNode(volume.Driver, volume.Secrets.Values);
        if (All.GetValueOrDefault(volume.Id) is not { } mount)
        {
            var features = (await client.CallAsync(CsiMethods.NodeGetCapabilities, new(), stop)).Capabilities;
            mount = Describe(assignment, plugin, features.Any(feature => feature.Rpc?.Type == NodeFeature.StageUnstageVolume));
            records.Save(mount);
        }

        // The plugin creates the target itself, as a folder or as a file.
        Directory.CreateDirectory(mount.IsStaged ? CsiMount.StagingOf(mount.HostPath) : plugin.HostFolder);
        var staging = mount.IsStaged ? CsiMount.StagingOf(mount.Target) : "";
        if (mount.IsStaged)
        {
            await client.CallAsync(CsiMethods.NodeStageVolume, new NodeStageVolumeRequest
            {
                VolumeId = info.VolumeId, StagingTargetPath = staging, VolumeCapability = Capability(volume),
                PublishContext = { Map(context) }, Secrets = { Map(volume.Secrets) }, VolumeContext = { Map(info.VolumeContext) },
            }, stop);
        }

        await client.CallAsync(CsiMethods.NodePublishVolume, new NodePublishVolumeRequest
        {
            VolumeId = info.VolumeId, StagingTargetPath = staging, TargetPath = mount.Target, VolumeCapability = Capability(volume),
            Readonly = IsReadOnly(volume),
            PublishContext = { Map(context) }, Secrets = { Map(volume.Secrets) }, VolumeContext = { Map(info.VolumeContext) },
        }, stop);

        var isDevice = FileOps.Status(mount.HostPath) is { Kind: FileKind.Block };
        if (isDevice != mount.IsDevice)
            records.Save(mount with { IsDevice = isDevice });

        // Without this check a database would write into the empty folder, and its data would be lost with it.
        if (!isDevice && !IsMounted(mount.HostPath))
        {
            throw new CsiException(
                $"CSI plugin {plugin.Name} has published the volume, but nothing is mounted at {mount.HostPath}: "
                + "a plugin in a container needs its folder at the same path, with the propagation rshared");
        }
    }

    private async Task UndoAsync(CsiMount mount, CancellationToken stop)
    {
        if (userOf(mount.HostPath) is { } container)
            throw new CsiException($"container {container} still uses it");
        var client = plugins.FindNode(mount.Driver, []).Client;
        var (id, staging) = (mount.PluginVolumeId, CsiMount.StagingOf(mount.Target));
        await UndoStepAsync(CsiMethods.NodeUnpublishVolume, new() { VolumeId = id, TargetPath = mount.Target }, mount.HostPath);
        if (mount.IsStaged)
        {
            await UndoStepAsync(
                CsiMethods.NodeUnstageVolume, new() { VolumeId = id, StagingTargetPath = staging }, CsiMount.StagingOf(mount.HostPath));
        }

        records.Delete(mount);

        async Task UndoStepAsync<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method, TRequest request, string hostPath)
        {
            try
            {
                await client.CallAsync(method, request, stop);
            }
            catch (CsiException failure) when (CsiClient.HasStatus(failure, RpcStatus.NotFound))
            {
                // The plugin does not know the volume any more, and the check below decides.
            }

            if (IsMounted(hostPath))
                throw new CsiException($"{hostPath} is still mounted after {method.Name} of CSI plugin {mount.Driver}");
            if (Directory.Exists(hostPath) && !Directory.EnumerateFileSystemEntries(hostPath).Any())
                Directory.Delete(hostPath);
        }
    }

    private async Task LockedAsync(string volume, Func<Task> work, CancellationToken stop)
    {
        var volumeLock = locks.GetOrAdd(volume, static _ => new(1));
        await volumeLock.WaitAsync(stop);
        try
        {
            await work();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new CsiException(failure.Message, failure);
        }
        finally
        {
            volumeLock.Release();
        }
    }
}
