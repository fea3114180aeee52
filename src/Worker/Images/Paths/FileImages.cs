using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Paths;

/// <summary>The files of one path, ready to be mounted or copied.</summary>
/// <param name="Folder">Has exactly the manifest's entries, for as long as the host has the image or a holder has its layers.</param>
public sealed record FileImage(string Name, string Id, FileManifest Manifest, string Folder);

/// <summary>
/// The images that hold the files of stacks. As images they have a second copy, stay while a version names them, and are in the swarm's
/// backup. Each has the files below <see cref="FileUpload.Top"/>, and their list beside that.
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

    /// <exception cref="ImageException">No node has the image, or it is not one of the stack's.</exception>
    public async Task<FileManifest> ReadManifestAsync(string name, string stack, CancellationToken stop)
    {
        using var scope = Content.Pins.Open();
        return ReadManifest(await FindAsync(name, stack, scope, stop));
    }

    /// <inheritdoc cref="ReadManifestAsync"/>
    public async Task<FileImage> OpenAsync(string name, string stack, CancellationToken stop)
    {
        using var scope = Content.Pins.Open();
        var image = await FindAsync(name, stack, scope, stop);
        return await Task.Run(() => Open(name, image), stop);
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
        var below = upload.Base is { } name ? await FindAsync(name, stack, scope, stop) : null;
        var image = await Task.Run(() => writer.Write(upload, below is null ? null : (below, Open(upload.Base!, below)), scope), stop);
        await Task.Run(() => Content.Publish([(image with { NotBuiltHere = true }, [])], Content.Now), stop);
        Content.Deployed.MarkBuilt(image.Id, []); // so that the files go if their deploy never comes
        return PathMounts.ImageName(stack, image.Manifest.Digest);
    });

    private async Task<StoredImage> FindAsync(string name, string stack, Pins.Scope scope, CancellationToken stop)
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
        foreach (var blob in image.Blobs)
            scope.Add(blob);
        await Content.UnpackAsync(image, scope, stop);
        return image;
    }

    private FileImage Open(string name, StoredImage image)
    {
        var manifest = ReadManifest(image);
        var layers = View(image);
        var folder = Content.Layers.Derive(image.Document.Rootfs.DiffIds, "files", into => FileTreeLinker.Link(manifest, layers, into));
        return new(name, image.Id, manifest, folder);
    }

    private FileManifest ReadManifest(StoredImage image)
    {
        if (View(image).FindLink(ManifestName) is not { Status: { Kind: FileKind.Regular, Size: <= FileManifest.MaxJsonBytes } } file)
            throw ImageException.Bad($"the image {ImageIds.Short(image.Id)} has no list of files");
        var manifest = ModelJson.Read<FileManifest>(File.ReadAllBytes(file.HostPath));
        FileManifestCheck.Demand(manifest);
        return manifest;
    }

    private LayeredView View(StoredImage image) => new([.. image.Document.Rootfs.DiffIds.Reverse().Select(Content.Layers.DiffOf)]);
}
