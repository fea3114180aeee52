using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.ProjectFiles;

/// <summary>The files of one path, ready to be mounted.</summary>
/// <param name="Folder">Has exactly the manifest's entries, for as long as the host has the image or a holder has its layers.</param>
public sealed record FileImage(FileManifest Manifest, string Folder);

/// <summary>
/// The images that hold the files of stacks. As images they have a second copy, stay while a version names them, and are in the swarm's
/// backup. Each has the files below <see cref="FileUpload.Top"/>, and their list beside that. Only a node that mounts the files
/// unpacks them.
/// </summary>
public sealed class FileImages(ImageStore store)
{
    internal const string ManifestName = "manifest.json";

    /// <summary>The label of the stack whose files an image holds. No other stack can mount or read them.</summary>
    internal const string StackLabel = "orch.files.stack";

    /// <summary>
    /// Downloads an image from other nodes. The agent sets it, because the store is made before the node's membership is.
    /// </summary>
    internal Func<string, CancellationToken, Task> Fetch { get; set; } = (name, _) => throw ImageException.NotFound(name);

    private ImageStorage Content => store.Content;

    internal static bool HoldsFiles(ImageRecord image) => image.RepoTags.IsEmpty && image.Config.Labels?.ContainsKey(StackLabel) == true;

    internal static bool HoldsFiles(ImageDocument image) => image.Config?.Labels?.ContainsKey(StackLabel) == true;

    /// <summary>The bytes of a layer's archive, and of its files if they are unpacked.</summary>
    internal long SizeOf(string layer) =>
        Content.Layers.SizeOf(layer) + (new FileInfo(Content.Blobs.PathOf(layer)) is { Exists: true } blob ? blob.Length : 0);

    /// <exception cref="ImageException">No node has the image, or it is not one of the stack's.</exception>
    public async Task<PackedFiles> OpenPackedAsync(string name, string stack, CancellationToken stop)
    {
        using var scope = Content.Pins.Open();
        return await OpenPackedAsync(name, stack, scope, stop);
    }

    /// <inheritdoc cref="OpenPackedAsync(string, string, CancellationToken)"/>
    public async Task<FileManifest> ReadManifestAsync(string name, string stack, CancellationToken stop)
    {
        using var files = await OpenPackedAsync(name, stack, stop);
        return files.Manifest;
    }

    /// <inheritdoc cref="OpenPackedAsync(string, string, CancellationToken)"/>
    public async Task<FileImage> OpenAsync(string name, string stack, CancellationToken stop)
    {
        using var scope = Content.Pins.Open();
        using var files = await OpenPackedAsync(name, stack, scope, stop);
        var layers = files.Image.Layers.Select(layer => layer.Digest).ToList();
        foreach (var layer in layers)
            await Content.Layers.EnsureAsync(layer, unpacker => Unpack(layer, unpacker), stop);
        var view = new LayeredView([.. Enumerable.Reverse(layers).Select(Content.Layers.DiffOf)]);
        var folder = await Task.Run(
            () => Content.Layers.Derive(layers, "files", into => FileTreeLinker.Link(files.Manifest, view, into)), stop);
        return new(files.Manifest, folder);
    }

    /// <summary>
    /// Makes an image of an archive that begins with a <see cref="FileUpload"/>, and returns its name. Blocks while it reads.
    /// </summary>
    /// <exception cref="ImageException">The archive is not valid or too large, or no node has its base.</exception>
    public Task<string> WriteAsync(Stream archive, string stack, CancellationToken stop) => Content.CollectOnFailureAsync(async () =>
    {
        using var scope = Content.Pins.Open();
        var writer = new FileImageWriter(Content, new(archive), stack);
        var upload = await Task.Run(writer.ReadUpload, stop);
        using var below = upload.Base is { } name ? await OpenPackedAsync(name, stack, scope, stop) : null;
        var image = await Task.Run(() => writer.Write(upload, below, scope), stop);
        await Task.Run(() => Content.Publish([(image with { NotBuiltHere = true }, [])], Content.Now), stop);
        Content.Deployed.MarkBuilt(image.Id, []); // so that the files go if their deploy never comes
        return PathMounts.ImageName(stack, image.Manifest.Digest);
    });

    private async Task<PackedFiles> OpenPackedAsync(string name, string stack, Pins.Scope scope, CancellationToken stop)
    {
        if (!PathMounts.IsImageName(name))
            throw ImageException.Invalid($"{name} is not an image with the files of a stack");
        Content.MarkUsed(name);
        try
        {
            if (Content.Find(name) is null)
                await Fetch(name, stop);
        }
        catch (ImageException failure)
        {
            throw new ImageException(failure.Fault, $"cannot get files of stack {stack}: {failure.Message}", failure);
        }

        var image = Content.Find(name);
        if (image?.Document.Config?.Labels?.GetValueOrDefault(StackLabel) != stack)
            throw new ImageException(ImageFault.NotFound, $"stack {stack} has no such files");
        if (!image.Layers.Select(layer => layer.Digest).SequenceEqual(image.Document.Rootfs.DiffIds, StringComparer.Ordinal))
            throw ImageException.Bad($"the image {ImageIds.Short(image.Id)} has compressed layers, so no deploy has made it");
        foreach (var blob in image.Blobs)
            scope.Add(blob);
        return new(name, image, Content.Blobs);
    }

    /// <summary>The layer's digest is its diff ID, and the store has checked that when it got the blob.</summary>
    private string Unpack(string layer, LayerUnpacker unpacker)
    {
        using var blob = Content.Blobs.Open(layer);
        unpacker.Unpack(new(blob), CancellationToken.None);
        return layer;
    }
}
