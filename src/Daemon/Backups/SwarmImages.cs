using Orchestrator.Daemon.Registry;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Images;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.ClusterRegistry;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Backups;

/// <summary>Puts the images that exist only in the cluster into the folder of the swarm's snapshot, and takes them out of it.</summary>
/// <param name="fetcher">Gets an image from other nodes. It is null, as is the registry, while this host is in no swarm.</param>
internal sealed class SwarmImages(ImageStore store, INodeImages? fetcher, NodeRegistry? registry)
{
    private const string ImageFolder = "images", RegistryFolder = "registry";

    /// <summary>Content that cannot be had does not keep the state from being saved. The warning names it.</summary>
    internal async Task<(int Count, string? Warning)> WriteAsync(ClusterState state, NodeId self, string folder, CancellationToken stop)
    {
        var wanted = SwarmBackupPlan.Images(state);
        var reasons = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var image in wanted)
        {
            try
            {
                var holders = ImageSourcePlan.Locate(state, new(image, self)) ?? new();
                var others = holders with { Peers = [.. holders.Peers.Where(peer => peer.Node != self)] };
                await fetcher!.FetchAsync(new(image) { From = others }, stop);
            }
            catch (RpcException failure)
            {
                reasons[image] = failure.Detail;
            }
        }

        var images = wanted.Count == 0
            ? []
            : await Task.Run(() => ImageLayout.Write(store, wanted, Path.Combine(folder, ImageFolder)), stop);
        var blobs = await RegistryBackup.WriteAsync(
            store, registry?.Server, SwarmBackupPlan.RegistryBlobs(state), Path.Combine(folder, RegistryFolder), stop);

        // The image of an old version may have given way on a full disk.
        var missed = images.Count == 0 ? [] : images.Except(ServiceImages.ListOldVersions(state), StringComparer.Ordinal).ToList();
        var warning = missed is [var first, ..]
            ? $"the snapshot is missing {missed.Count} of the cluster's images, such as {first}: "
                + reasons.GetValueOrDefault(first, "it was removed")
            : blobs is [var reason, ..] ? $"the snapshot is missing {blobs.Count} blobs of the cluster's registry: {reason}"
            : null;
        return (wanted.Count - images.Count, warning);
    }

    /// <summary>Returns the number of images. A snapshot has each folder only if it has content for it.</summary>
    internal async Task<int> LoadAsync(string folder, CancellationToken stop)
    {
        var (images, blobs) = (Path.Combine(folder, ImageFolder), Path.Combine(folder, RegistryFolder));
        try
        {
            if (Directory.Exists(blobs))
                await Task.Run(() => RegistryBackup.Load(store, blobs, stop), stop);
            return Directory.Exists(images) ? await ImageLayout.LoadAsync(store, images, stop) : 0;
        }
        catch (ImageException failure)
        {
            throw new ResticException($"the images of the snapshot cannot be loaded: {failure.Message}", failure);
        }
    }
}
