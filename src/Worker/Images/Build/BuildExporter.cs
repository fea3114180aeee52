using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build;

/// <summary>Exports the outputs of a build: images to this host, files and archives to the client.</summary>
internal sealed class BuildExporter(ImageStorage content, IBuildClient client, IProgress<BuildEvent>? events)
{
    /// <summary>
    /// Delivers one after another. The image's content exists until the call returns, and longer only if an output keeps the image.
    /// </summary>
    internal async Task RunAsync(StoredImage image, ImmutableArray<BuildExport> outputs, CancellationToken stop)
    {
        foreach (var output in outputs)
        {
            var title = output.Kind switch
            {
                BuildExportKind.Image => "exporting to image",
                BuildExportKind.Archive => "exporting to an image archive",
                _ => "exporting to client",
            };
            await events.RunAsync($"output:{output.Number}", title, () => DeliverAsync(image, output, stop));
        }
    }

    private async Task DeliverAsync(StoredImage image, BuildExport output, CancellationToken stop)
    {
        if (output.Kind == BuildExportKind.Image)
        {
            Publish(content, image, [.. output.Names.Select(ImageReference.Parse)]);
            return;
        }
        if (output.Kind == BuildExportKind.Files)
        {
            await client.SendFilesAsync(
                output.Number, [.. FilesOf(image, output).Select(f => f.Files.Find("")! with { Path = f.Folder })], stop);
            return;
        }
        await using var to = await client.OpenOutputAsync(output.Number, stop);
        if (output.Kind == BuildExportKind.Archive)
            await new ArchiveSaver(content).SaveAsync(
                [.. output.Names.Select(n => (image, (string?)ImageReference.Parse(n).Canonical)).DefaultIfEmpty((image, null))], to, stop);
        else
            await Task.Run(() => WriteTar(FilesOf(image, output), to, stop), stop);
    }

    /// <summary>Lists the image and gives it its names.</summary>
    internal static void Publish(ImageStorage content, StoredImage image, ImmutableArray<ImageReference> tags)
    {
        content.Publish([(image, tags)], content.Now);
        content.PublishEvent("create", image.Id, image.Id);
        content.PublishEvent("build", image.Id, tags.IsEmpty ? image.Id : tags[0].Familiar);
        foreach (var tag in tags)
            content.PublishEvent("tag", image.Id, tag.Familiar);
    }

    /// <summary>The files of the image, or of the image for each platform in a folder such as <c>linux_arm64</c>.</summary>
    private IEnumerable<(string Folder, LayeredView Files)> FilesOf(StoredImage image, BuildExport output)
    {
        ImmutableArray<StoredImage> images = [.. image.Images];
        if (images.Length > 1 && output.SplitsPlatforms == false)
            throw ImageException.Invalid("platform-split=false: the files for several platforms need a folder for each");
        return images
            .Select(i => (
                Folder: output.SplitsPlatforms ?? images.Length > 1 ? i.Platform.ToString().Replace('/', '_') : "",
                Files: new LayeredView(content.Layers.DirectoriesOf(i.Document.Rootfs.DiffIds))))
            .OrderBy(f => f.Folder, StringComparer.Ordinal);
    }

    private static void WriteTar(IEnumerable<(string Folder, LayeredView Files)> all, Stream to, CancellationToken stop)
    {
        CopyArguments Everything(string folder, LayeredView files) =>
            new() { Keyword = "", Sources = [new(files, "/")], Destination = $"/{folder}", WorkingDir = "/", Now = 0 };
        CopyLayer.Write([.. all.SelectMany(f => CopySelection.Build(new([]), Everything(f.Folder, f.Files)))], to, stop);
    }
}
