using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Archives;

/// <summary>Creates an image with one layer from the tar of a root file system.</summary>
internal sealed class RootfsImporter(ImageStorage content, OciPlatform platform)
{
    internal async Task<string> ImportAsync(
        Stream rootfs, string? reference, Func<ImageConfig> createConfig, string? message, CancellationToken stop)
    {
        ImmutableArray<ImageReference> names = string.IsNullOrEmpty(reference) ? [] : [ImageReference.Parse(reference)];
        var config = createConfig();
        using var scope = content.Pins.Open();
        using var spool = await Spool.ReceiveAsync(rootfs, content.Blobs, "the root file system", stop);
        var image = await Task.Run(() => Write(spool, config, message, scope), stop);
        await content.UnpackAsync(image, scope, stop);
        await Task.Run(() => content.Publish([(image with { NotBuiltHere = true }, names)], content.Now), stop);
        content.PublishEvent("import", image.Id, names.IsEmpty ? image.Id : names[0].Familiar);
        return image.Id;
    }

    private StoredImage Write(Spool spool, ImageConfig config, string? message, Pins.Scope scope)
    {
        using var file = spool.Open();
        var tar = new TarScanner(file);
        while (tar.Next() is not null)
            continue; // only the end matters
        if (!tar.SawEnd)
            throw ImageException.Bad("the root file system is truncated: the tar's end marker is missing");
        file.Position = 0;
        var layer = content.Blobs.Put(file, null, scope);
        var document = new ImageDocument
        {
            Created = content.Now,
            Architecture = platform.Architecture,
            Variant = platform.Variant,
            Os = platform.Os,
            Comment = message,
            Config = config,
            Rootfs = new() { DiffIds = [layer.Digest] },
            History = [new() { Created = content.Now, Comment = message ?? "Imported from -" }],
        };
        var bytes = ImageJson.ImageDocument.Write(document);
        return content.Write(bytes, document, [new() { MediaType = MediaTypes.Layer, Digest = layer.Digest, Size = layer.Size }], scope);
    }
}
