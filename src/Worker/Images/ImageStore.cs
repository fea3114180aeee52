using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.ProjectFiles;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images;

/// <summary>The images of this host: content by digest, names, unpacked layers, and the containers that use them.</summary>
public sealed class ImageStore : IImageLayers, IDisposable
{
    private readonly ImageStorage content;

    private ImageStore(ImageStorage content, ImageStoreOptions options, ImmutableArray<string> damaged)
    {
        this.content = content;
        Metrics = new(options.Time);
        Registries = new(content, options.Registries, Metrics);
        Damaged = damaged;
        Files = new(this);
    }

    /// <summary>The images that hold the files of stacks.</summary>
    public FileImages Files { get; }

    /// <summary>An error message for each damaged image. Those images are left out.</summary>
    internal ImmutableArray<string> Damaged { get; }

    internal ImageMetrics Metrics { get; }

    internal int Count => content.Catalog.State.Images.Count;

    /// <summary>The storage of this host, for the cluster's registry.</summary>
    internal ImageStorage Content => content;

    /// <summary>Pulls and pushes images.</summary>
    internal Registries Registries { get; }

    /// <summary>Sets which registries in images' names are the cluster's own, and how to connect to them; null: none is.</summary>
    /// <param name="mirror">The same for registries that the cluster's own one mirrors.</param>
    public void UseCluster(Func<string, RpcConnect?>? registry, Func<string, RpcConnect?>? mirror = null) =>
        Registries.UseCluster(registry, mirror);

    /// <summary>
    /// Sets how to connect to the members of the cluster, by id and address, to exchange layers; null: this host is in none.
    /// </summary>
    public void UseNodes(Func<string, string, RpcConnect>? members) => Registries.UseNodes(members);

    /// <summary>Deletes what this host kept for the cluster's registry, after it has left the cluster.</summary>
    public Task ForgetRegistryAsync() => Task.Run(() =>
    {
        if (Directory.Exists(content.RegistryBlobs.Root))
            Directory.Delete(content.RegistryBlobs.Root, recursive: true);
    });

    /// <summary>Reads what is on disk and removes what a crash left.</summary>
    /// <param name="references">All other references to content in this data root. Content without a reference is deleted.</param>
    internal static Task<ImageStore> OpenAsync(ImageStoreOptions options, IContentReferences references, CancellationToken stop) =>
        Task.Run(
            () =>
            {
                var opened = new ImageStorage(options.DataRoot, references, options.Unreadable, options.Time, options.OnEvent);
                return new ImageStore(opened, options, opened.Load());
            },
            stop);

    public ValueTask<ImageRecord?> ResolveAsync(string reference, CancellationToken stop)
    {
        var state = content.Catalog.State;
        return new(state.ContentOf(reference) is { } found ? content.ToRecord(state, found) : null);
    }

    public void MarkUsed(string reference) => content.MarkUsed(reference);

    /// <summary>All names of the content that the reference leads to.</summary>
    public IEnumerable<string> ListNames(string reference) =>
        content.Find(reference) is { } found ? content.Catalog.State.NamesOf(found.Id) : [];

    public void DemandSignature(ImageRecord image, string reference)
    {
        if (content.Catalog.State.Images.TryGetValue(image.Id, out var stored) && Registries.Unsigned(stored, reference) is { } refusal)
            throw refusal;
    }

    public async ValueTask<LayerStack> AcquireLayersAsync(string imageId, string holderId, CancellationToken stop)
    {
        if (content.Holders.Find(holderId) is { } held && held.ImageId == imageId && held.DiffIds.All(content.Layers.Has))
            return Stack(imageId, held.DiffIds);
        using var scope = content.Pins.Open();
        if (!content.Catalog.State.Images.TryGetValue(imageId, out var image))
            throw ImageException.NotFound(imageId);
        foreach (var blob in image.Blobs)
            scope.Add(blob);
        var isFurther = holderId.Contains('+', StringComparison.Ordinal);
        if (!isFurther)
            await content.UnpackAsync(image, scope, stop);
        content.Holders.Put(new(holderId, imageId, image.Document.Rootfs.DiffIds));
        return isFurther ? new(imageId, []) : Stack(imageId, image.Document.Rootfs.DiffIds);
    }

    public async ValueTask ReleaseAsync(string holderId, CancellationToken stop)
    {
        for (var number = 0; content.Holders.Find(IImageLayers.FurtherHolder(holderId, number)) is { } further; number++)
            await ReleaseOneAsync(further.HolderId, stop);
        await ReleaseOneAsync(holderId, stop);
    }

    /// <summary>Releases all images of an ended task's container. That does not count as their use.</summary>
    internal void ReleaseEnded(string containerId)
    {
        foreach (var held in content.Holders.All.Where(holder => holder.HolderId.Split('+')[0] == containerId).ToList())
            content.Holders.Remove(held.HolderId);
    }

    private ValueTask ReleaseOneAsync(string holderId, CancellationToken stop)
    {
        if (content.Holders.Find(holderId) is not { } held || !content.Holders.Remove(holderId))
            return ValueTask.CompletedTask;

        // If the image was removed by force, its layers may be unused now.
        if (!content.Catalog.State.Images.ContainsKey(held.ImageId))
            return new(Task.Run(content.Collect, stop));
        content.Use.Mark(held.ImageId);
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Releases the layers of holders that do not exist: a daemon may have died after it acquired layers and before it recorded the
    /// container.
    /// </summary>
    internal async Task ReleaseAllButAsync(IReadOnlySet<string> holders, CancellationToken stop)
    {
        foreach (var stray in content.Holders.All.Select(h => h.HolderId).Where(id => !holders.Contains(id.Split('+')[0])).ToList())
            await ReleaseAsync(stray, stop);
    }

    /// <summary>Every image, newest first.</summary>
    /// <param name="platform">Only images for this platform.</param>
    internal ValueTask<ImmutableArray<ImageRecord>> ListAsync(CancellationToken stop, OciPlatform? platform = null)
    {
        var state = content.Catalog.State;
        return new(platform is null
            ? content.List()
            : content.List().RemoveAll(i => state.Images.GetValueOrDefault(i.Id)?.For(platform) is null));
    }

    /// <summary>The manifests of an image: its own, or those of its index.</summary>
    internal IReadOnlyList<ImageManifestSummary> ManifestsOf(string id) => content.Catalog.State.Images.TryGetValue(id, out var image)
        ? [.. image.Members.DefaultIfEmpty(image).Select(m => ImageManifests.Describe(content, image, m))]
        : [];

    /// <summary>Checks that containers of an image are for a platform.</summary>
    /// <exception cref="ImageException">They are not. Clients then pull the image for that platform, if this host does not have
    /// it.</exception>
    internal void DemandPlatform(string reference, OciPlatform platform)
    {
        if (content.Find(reference) is not { } image || image.Here.Document.Architecture is ""
            || (image.Here.Document.Architecture == platform.Architecture && platform.Os == HostPlatform.Os))
            return;
        throw image.For(platform) is null
            ? new ImageException(
                ImageFault.NotFound, $"image with reference {reference} was found but does not provide the specified platform ({platform})")
            : ImageException.Invalid($"containers of {reference} take its image for {image.Here.Platform}: for {platform}, load that one alone (orch save --platform {ShellQuoting.Quote($"{platform}")} {ShellQuoting.Quote(reference)} | orch load)");
    }

    /// <summary>Checks that an image has no other platforms than these, because only all of an image can be removed.</summary>
    internal void DemandOnly(string reference, ImmutableArray<OciPlatform> platforms)
    {
        var image = content.Catalog.State.ImageOf(reference) ?? throw ImageException.NotFound(reference);
        foreach (var platform in platforms)
            image.Demand(platform, reference);
        if (image.AllPlatforms.Count() > platforms.Length)
            throw ImageException.Invalid(
                $"{reference} is for {string.Join(", ", image.AllPlatforms)}: only the whole image can be removed");
    }

    /// <summary>Whether this host has an image with this name or ID, with its signature if the operator demands one.</summary>
    internal bool Has(string reference) =>
        content.Catalog.State.ContentOf(reference) is { } found && Registries.Unsigned(found, reference) is null;

    /// <summary>Whether a name or an id's prefix leads to this image now.</summary>
    internal bool RefersTo(string reference, string imageId)
    {
        try
        {
            return content.Catalog.State.ContentOf(reference)?.Id == imageId;
        }
        catch (ImageException)
        {
            return false; // the prefix matches several images now
        }
    }

    /// <summary>The manifest of one of this host's images, for another node of the cluster; null: this host has no such image.</summary>
    internal Descriptor? ManifestOf(string reference)
    {
        var state = content.Catalog.State;
        return state.ContentOf(reference)?.Manifest
            ?? (ImageReference.TryParse(reference, out var name, out _) && name!.Digest is { } digest
            ? state.Images.Values.SelectMany(i => i.Members).FirstOrDefault(m => m.Manifest.Digest == digest)?.Manifest
            : null);
    }

    /// <summary>Returns the digest that the image's tag leads to now; null if neither the registry nor this host knows it.</summary>
    public Task<ResolvedTag?> PinAsync(string reference, RegistryAuth credentials, CancellationToken stop) =>
        Registries.PinAsync(reference, credentials, stop);

    /// <inheritdoc cref="ImageLookups.LookUpAsync"/>
    public Task<ImageLookup> LookUpAsync(string reference, RegistryAuth credentials, string? known, CancellationToken stop) =>
        Registries.Lookups.LookUpAsync(reference, credentials, known, ImageLookups.DefaultTimeout, stop);

    /// <inheritdoc cref="ImageLookups.LookUpDigestAsync"/>
    public Task<ImageLookup> LookUpDigestAsync(string reference, RegistryAuth credentials, CancellationToken stop) =>
        Registries.Lookups.LookUpDigestAsync(reference, credentials, stop);

    /// <summary>A lookup that asks no registry.</summary>
    public ImageLookup LookUpLocally(string reference) =>
        Registries.Lookups.FindLocal(reference) ?? new() { Outcome = ImageLookupOutcome.NotFound };

    /// <summary>
    /// The IDs of the image with this name or ID and of all images that were built on it; empty: this host has no such image.
    /// </summary>
    internal IReadOnlyList<string> DescendantsOf(string reference) =>
        content.Find(reference) is { } ancestor && content.Catalog.State.ImageOf(reference) is not null // not another repository's digest
            ? [.. content.Catalog.State.Images.Values.Where(i => i.IsBuiltOn(ancestor)).Select(i => i.Id)]
            : [];

    /// <summary>Opens content by its digest; null: this host does not have it.</summary>
    internal Stream? OpenContent(string digest) => Digests.IsValid(digest) ? content.Blobs.TryOpen(digest) : null;

    /// <summary>As <see cref="ResolveAsync"/>, but a missing image is an <see cref="ImageFault.NotFound"/>.</summary>
    /// <param name="platform">Describe the image for this platform; null: the one for this host.</param>
    internal async ValueTask<ImageRecord> InspectAsync(string reference, CancellationToken stop, OciPlatform? platform = null)
    {
        if (platform is null)
            return await ResolveAsync(reference, stop) ?? throw ImageException.NotFound(reference);
        var state = content.Catalog.State;
        var image = state.ContentOf(reference) ?? throw ImageException.NotFound(reference);
        return content.ToRecord(state, image.Demand(platform, reference) with { Id = image.Id });
    }

    /// <summary>The holders (container ids) that use an image.</summary>
    internal ImmutableArray<string> HoldersOf(string imageId) => content.HoldersOf(imageId);

    /// <summary>The size of a layer's unpacked files in bytes.</summary>
    internal long LayerSize(string diffId) => content.Layers.SizeOf(diffId);

    /// <summary>The image's steps, newest first.</summary>
    internal async ValueTask<ImmutableArray<HistoryLine>> HistoryAsync(
        string reference, CancellationToken stop, OciPlatform? platform = null)
    {
        var image = await InspectAsync(reference, stop, platform);
        var lines = ImmutableArray.CreateBuilder<HistoryLine>();
        var layer = 0;
        foreach (var step in image.History)
        {
            var size = step.EmptyLayer == true || layer >= image.DiffIds.Length ? 0 : content.Layers.SizeOf(image.DiffIds[layer++]);
            lines.Add(new("<missing>", step.Created, step.CreatedBy ?? "", [], size, step.Comment ?? ""));
        }
        if (lines.Count > 0)
            lines[^1] = lines[^1] with { Id = image.Id, Tags = image.RepoTags };
        lines.Reverse();
        return lines.ToImmutable();
    }

    /// <summary>Gives <paramref name="source"/> another name. An image that has the name loses it.</summary>
    internal async ValueTask TagAsync(string source, string target, CancellationToken stop)
    {
        var name = ImageReference.Parse(target);
        if (name.Digest is not null)
            throw ImageException.Invalid($"refusing to create a tag with a digest reference: {target}");
        if (name.FamiliarRepository == "sha256")
            throw ImageException.Invalid($"refusing to create an ambiguous tag using digest algorithm as name: {target} reads as an id");
        await Task.Run(
            () => content.Catalog.Update(state =>
                state.ImageOf(source) is { } found
                    ? new CatalogState(state.Names.SetItem(name.Canonical, found.Id), state.Images.SetItem(found.Id, found with
                    {
                        Tagged = content.Now,
                        // Names without a time came with the image.
                        NotBuiltHere = found.NotBuiltHere || (found.Tagged is null && state.Names.ContainsValue(found.Id)),
                    }))
                    : throw ImageException.NotFound(source)),
            stop);
        content.PublishEvent("tag", content.Catalog.State.Names[name.Canonical], name.Familiar);
    }

    /// <summary>Loads a docker-archive or OCI archive, plain or compressed, and returns the images' IDs.</summary>
    /// <param name="platform">Of each image only the one for this platform; null: all.</param>
    internal Task<ImmutableArray<string>> LoadAsync(
        Stream archive, IProgress<ProgressMessage> progress, CancellationToken stop, OciPlatform? platform = null) =>
        Metrics.Actions.MeasureAsync(
            ImageMetrics.Load,
            () => content.CollectOnFailureAsync(() => new ArchiveLoader(content, progress, platform).LoadAsync(archive, stop)));

    /// <summary>The tagged names of a repository, if the text is one without a tag and has any; else the text itself.</summary>
    internal IEnumerable<string> AllTagsOf(string written)
    {
        if (!ImageReference.TryParse(written, out var asked, out _) || asked!.Digest is not null
            || written.EndsWith($":{asked.Tag}", StringComparison.Ordinal))
            return [written];
        return content.Catalog.State.Names.Keys.Select(ImageReference.Parse)
            .Where(name => name.Repository == asked.Repository && name.Digest is null).Select(name => name.Familiar)
            .DefaultIfEmpty(written);
    }

    /// <summary>Writes a docker-archive (with an OCI layout inside) of the named images.</summary>
    /// <param name="platform">Of each image only the one for this platform; null: all.</param>
    internal async Task SaveAsync(ImmutableArray<string> references, Stream archive, CancellationToken stop, OciPlatform? platform = null)
    {
        var state = content.Catalog.State;
        var wanted = references.Select(
            r => (state.Find(r) ?? throw ImageException.NotFound(r)) is var found
                ? (state.Images[found.Id].Demand(platform, r), found.Name)
                : default);
        await new ArchiveSaver(content).SaveAsync([.. wanted], archive, stop);
        foreach (var id in references.Select(r => state.Find(r)!.Value.Id).Distinct(StringComparer.Ordinal))
            content.PublishEvent("save", id, id);
    }

    /// <summary>Creates an image with one layer from a root file system's tar, plain or compressed, and returns its ID.</summary>
    /// <param name="reference">The image's name; null: it gets only an ID.</param>
    /// <param name="createConfig">Creates the image's config. If it throws, the import fails before the tar is read.</param>
    /// <param name="message">The comment of the only step in the image's history.</param>
    /// <param name="platform">Null: this host's.</param>
    internal Task<string> ImportAsync(
        Stream rootfs, string? reference, Func<ImageConfig> createConfig, string? message, CancellationToken stop,
        OciPlatform? platform = null) =>
        Metrics.Actions.MeasureAsync(ImageMetrics.Import, () => content.CollectOnFailureAsync(
            () => new RootfsImporter(content, platform ?? Platforms.Host).ImportAsync(rootfs, reference, createConfig, message, stop)));

    /// <summary>Creates an image from a container and returns its ID.</summary>
    /// <exception cref="ImageException">The name or a change is not well formed, or the container's image was removed.</exception>
    internal Task<string> CommitAsync(CommitRequest request, CancellationToken stop) =>
        Metrics.Actions.MeasureAsync(
            ImageMetrics.Commit, () => content.CollectOnFailureAsync(() => new ContainerCommit(content).RunAsync(request, stop)));

    /// <summary>Untags or deletes an image, by Docker's rules.</summary>
    internal ValueTask<ImmutableArray<RemovedItem>> RemoveAsync(string reference, RemoveOptions how, CancellationToken stop) =>
        new(Metrics.Actions.MeasureAsync(ImageMetrics.Delete, () => new ImageRemoval(content).RemoveAsync(reference, how, stop).AsTask()));

    /// <summary>Removes unused images and the content that only they used.</summary>
    internal ValueTask<PruneReport> PruneAsync(PruneOptions which, CancellationToken stop) =>
        new ImageRemoval(content).PruneAsync(which, stop);

    public void Dispose()
    {
        content.Dispose();
        Registries.Dispose();
    }

    private LayerStack Stack(string imageId, ImmutableArray<string> diffIds) => new(imageId, content.Layers.DirectoriesOf(diffIds));
}
