using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images;

/// <summary>Creates an image from a container.</summary>
internal sealed class ContainerCommit(ImageStorage content)
{
    internal async Task<string> RunAsync(CommitRequest request, CancellationToken stop)
    {
        ImmutableArray<ImageReference> names = request.Reference is null ? [] : [ImageReference.Parse(request.Reference)];
        var config = request.ChangeConfig(request.Config);
        using var scope = content.Pins.Open();
        if (!content.Catalog.State.Images.TryGetValue(request.ImageId, out var below))
            throw ImageException.Conflict($"the image {ImageIds.Short(request.ImageId)} of this container was removed by force, so its layers cannot be used for a new image");
        foreach (var blob in below.Blobs)
            scope.Add(blob);
        var image = await Task.Run(() => Write(request, config, below, scope, stop), stop);
        await content.UnpackAsync(image, scope, stop);
        await Task.Run(() => content.Publish([(image with { NotBuiltHere = true }, names)], content.Now), stop);
        content.PublishEvent("create", image.Id, image.Id);
        content.PublishEvent("commit", image.Id, names.IsEmpty ? image.Id : names[0].Familiar);
        return image.Id;
    }

    private StoredImage Write(CommitRequest request, ImageConfig config, StoredImage below, Pins.Scope scope, CancellationToken stop)
    {
        Blob layer;
        using (var writer = content.Blobs.Writer(scope))
        {
            LayerTar.Write(request.Upper, writer, stop, request.Skip, request.Adapt);
            layer = writer.Commit();
        }

        var command = string.Join(' ', [.. config.Entrypoint ?? [], .. config.Cmd ?? []]);
        var document = below.Document with
        {
            Created = content.Now,
            Author = request.Author.Length > 0 ? request.Author : below.Document.Author,
            Comment = request.Comment.Length > 0 ? request.Comment : null,
            Config = config,
            Rootfs = below.Document.Rootfs with { DiffIds = below.Document.Rootfs.DiffIds.Add(layer.Digest) },
            History = (below.Document.History ?? []).Add(new()
            {
                Created = content.Now, CreatedBy = command, Comment = request.Comment.Length > 0 ? request.Comment : null,
                Author = request.Author.Length > 0 ? request.Author : null,
            }),
        };
        return content.Write(
            ImageJson.ImageDocument.Write(document), document,
            below.Layers.Add(new() { MediaType = MediaTypes.Layer, Digest = layer.Digest, Size = layer.Size }), scope);
    }
}
