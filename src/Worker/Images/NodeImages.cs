using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;
using Orchestrator.Worker.Images.Repair;

namespace Orchestrator.Worker.Images;

/// <summary>Gets images for the cluster: those of this node's tasks, and those that the leader wants it to hold.</summary>
/// <param name="managers">The other managers.</param>
/// <param name="locate">Returns the other nodes that have an image; none if the managers do not say.</param>
public sealed class NodeImages(
    ImageStore store, Func<ImmutableArray<RegistryEndpoint>> managers, Func<string, CancellationToken, Task<ImageLocations>> locate)
    : INodeImages
{
    private static readonly TimeSpan AccessCheckTimeout = TimeSpan.FromSeconds(10);

    internal ImageRepair Repair => new(store, managers, locate);

    /// <summary>The images without a tag that were pulled by a digest. The copies that this node holds are among them.</summary>
    public static IReadOnlyCollection<string> ListCopies(ImageStore images) =>
        [.. images.Content.List().Where(image => image.RepoTags.IsEmpty).SelectMany(image => image.RepoDigests)];

    public Task<ImageCheckReply> CheckAsync(ImageCheckRequest request, CancellationToken stop) =>
        Task.Run(() => new ImageCheckReply([.. request.Images.Select(Describe).OfType<HeldImage>()]), stop);

    public Task<HeldImage> FetchAsync(ImageFetchRequest request, CancellationToken stop) => Task.Run(async () =>
    {
        try
        {
            var held = Describe(request.Image);
            if (request.From is { } from && held is null or { IsPartial: true })
                await store.Registries.PullFromPeersAsync(request.Image, from, new() { AllPlatforms = true }, stop);
            else if (held is null)
                await PullAsync(request.Image, request.Login ?? RegistryAuth.Anonymous, stop);
            var isOnlyForCluster = request.From is not null || (request.IsCopy && held is null);
            if (isOnlyForCluster && store.Content.Find(request.Image) is { } stored)
                store.Content.Deployed.MarkUsed(stored.Id);
            if (Describe(request.Image) is not { } copy || (copy.IsPartial && request.From is not null))
                throw ImageException.NotFound(request.Image);

            // If the registry does not say, an image that the login has just brought counts as private.
            return request.ChecksAccess ? copy with { IsPrivate = await IsPrivateAsync(request.Image, stop) ?? held is null } : copy;
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(failure))
        {
            throw new RpcException(RpcStatus.FailedPrecondition, Explain(failure, request.Image), failure);
        }
    }, stop);

    /// <summary>Whether the name's digest is that of an index, of which this host has stored only the list and one image.</summary>
    internal static bool IsPartial(ImageStore images, StoredImage image, ImageReference name) =>
        name.Digest is { } digest && digest != image.Manifest.Digest && images.Content.Blobs.Has(digest);

    /// <summary>Asks the managers, then the workers that have the image or are about to get it, and then its registry.</summary>
    /// <exception cref="ImageException">It has the registry's fault, which decides the delay and the advice.</exception>
    internal async Task PullAsync(string image, RegistryAuth credentials, CancellationToken stop)
    {
        if (!await TryMembersAsync(image, stop))
            await PullFromAnyAsync(image, credentials, stop);
        if (store.Content.Find(image) is { } pulled && IsBuilt(pulled))
            store.Content.Deployed.MarkUsed(pulled.Id);
    }

    /// <summary>False if no worker has the image, or if the members have failed. The pull that follows reports their errors.</summary>
    private async Task<bool> TryMembersAsync(string image, CancellationToken stop)
    {
        // A tag may have moved in its registry, and only a registry has signatures.
        if (!ImageReference.TryParse(image, out var name, out _) || name!.Digest is null || PathMounts.IsImageName(image)
            || store.Registries.DemandsSignature(name))
            return false;
        var found = await locate(image, stop);
        if (found.Position == 0 && !IsOnlyOnWorkers(found))
            return false;

        // No record names the manager of an image that it has just built.
        if (await SucceedsAsync(() => store.Registries.PullFromManagersAsync(image, managers(), stop)))
            return true;
        found = await PullQueue.WaitAsync(found, () => locate(image, stop), store.Registries.Host.Time, stop);
        return IsOnlyOnWorkers(found)
            && await SucceedsAsync(() => store.Registries.PullFromPeersAsync(image, found, PullOptions.Default, stop));

        static bool IsOnlyOnWorkers(ImageLocations from) => from.Peers.Count > 0 && !from.Peers.Any(peer => peer.IsManager);

        static async Task<bool> SucceedsAsync(Func<Task> pull)
        {
            try
            {
                await pull();
                return true;
            }
            catch (ImageException)
            {
                return false;
            }
        }
    }

    /// <summary>Asks the managers, then the image's registry, and then the nodes that have it by then.</summary>
    private async Task PullFromAnyAsync(string image, RegistryAuth credentials, CancellationToken stop)
    {
        try
        {
            await store.Registries.PullForTaskAsync(image, managers(), credentials, stop);
        }
        catch (ImageException first)
        {
            // No registry has a stack's files, so its error would only mislead.
            var isFiles = PathMounts.IsImageName(image);
            var from = await locate(image, stop);
            if (from.Peers.Count == 0 && isFiles)
                throw new ImageException(first.Fault, "no node has sent the files: bring their node back, or deploy again", first);
            if (from.Peers.Count == 0)
                throw;
            try
            {
                await store.Registries.PullFromPeersAsync(image, from, PullOptions.Default, stop);
            }
            catch (ImageException second)
            {
                var message = isFiles ? Explain(second, image) : $"{first.Message}; {second.Message}";
                throw new ImageException(first.Fault, message, first) { RetryAfter = first.RetryAfter };
            }
        }
    }

    /// <summary>Whether the registry refuses the image without a login; null if it does not say.</summary>
    private async Task<bool?> IsPrivateAsync(string image, CancellationToken stop)
    {
        using var deadline = new Deadline(AccessCheckTimeout, store.Registries.Host.Time, stop);
        try
        {
            await store.Registries.DemandAvailableAsync(ImageReference.Parse(image), [], deadline.Token);
            return false;
        }
        catch (Exception failure) when (failure is ImageException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return failure is ImageException { Fault: ImageFault.Denied or ImageFault.NotFound } ? true : null;
        }
    }

    private static string Explain(Exception failure, string image) =>
        PathMounts.IsImageName(image) ? failure.Message.Replace(image, "the files", StringComparison.Ordinal) : failure.Message;

    /// <summary>orch's builder names its steps in the image's history, and stores layers as no registry sends them.</summary>
    private static bool IsBuilt(StoredImage image) =>
        HasBuildSteps(image) || image.Layers.Any(layer => layer.MediaType is MediaTypes.Layer or MediaTypes.DockerLayer);

    private static bool HasBuildSteps(StoredImage image) => (image.Document.History ?? []).Any(step => step.Step is not null);

    private HeldImage? Describe(string image)
    {
        if (!ImageReference.TryParse(image, out var name, out _) || store.Content.Find(image) is not { } stored
            || store.Registries.Unsigned(stored, image) is not null)
            return null;
        var isPulled = name!.Digest is { } digest
            ? store.Content.Catalog.State.Names.ContainsKey(name.WithDigest(digest).Canonical)
            : store.Registries.IsPulledTag(image);
        if (!isPulled)
            store.Content.Deployed.MarkUsed(stored.Id); // managers ask only about the images that services name
        return new(image, stored.Id) { IsLocal = !isPulled, IsBuilt = HasBuildSteps(stored), IsPartial = IsPartial(store, stored, name) };
    }
}
