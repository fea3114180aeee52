using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>Runs a build: reads the context and the Dockerfile, builds the stages, and names the image.</summary>
internal sealed class ImageBuilder(
    ImageStore images, BuildStorage storage, HeldImages held, IBuildRunner runner, IProgress<ProgressMessage> progress)
{
    private readonly ImageStorage content = images.Content;
    private readonly BaseImages bases = new(images.Content, images.Registries, held);

    internal async Task<string> BuildAsync(BuildRequest request, CancellationToken stop)
    {
        var tags = request.Tags.Select(ImageReference.Parse).ToImmutableArray();
        CheckCaches(request);
        using var scope = content.Pins.Open();
        var folder = StageFolders.New(storage.BuildRoot, "build");
        try
        {
            var started = content.Now;
            var client = request.Client ?? new UploadBuildClient(request);
            var context = await client.ContextAsync(request, folder, content.Blobs, storage.Contexts, stop);
            using var kept = context.Kept;
            kept?.IsForPreviews = request.IsForPreviews;
            var dockerfile = Parsed(context.Dockerfile, request);
            var (globals, stages) = StageSplitter.Divide(dockerfile.Instructions);
            var caches =
                new CacheTransfers(images.Registries, client, request.Events, ProgressWriter(request)) { Content = content, Scope = scope };
            var session = new BuildSession
            {
                Content = content,
                Storage = storage,
                Runner = runner,
                Request = request,
                Scope = scope,
                Folder = folder,
                Context = context.Files,
                Folders = context.Named,
                Client = client,
                Source = context.Source,
                Latest = Latest(request),
                Imported = await CacheImports.OpenAsync(request.CacheFrom, caches, stop),
                BaseImage = (name, platform, cancel) => bases.FindAsync(name, platform, request, client, progress, cancel),
            };
            var platforms = await new PlatformBuilds(session, stages, globals, new(ProgressWriter(request))).BuildAsync(stop);
            foreach (var hint in dockerfile.Warnings)
                ProgressWriter(request)($"[Warning] {request.DockerfilePath}:{hint}\n");
            var unused = BuildArguments.Unused(request, globals.Concat(platforms.Steps)).ToList();
            if (unused.Count > 0)
                ProgressWriter(request)($"[Warning] One or more build-args [{string.Join(' ', unused)}] were not consumed\n");
            var image = await new BuildResultWriter(content, request, started).WriteAsync(platforms.Built, context.Dockerfile, stop);
            foreach (var location in request.CacheTo.Where(c => c.Kind != CacheKind.Image))
                await caches.ExportAsync(location, session.Results, image, stop);
            return await FinishAsync(session, image, tags, SourceOf(request, platforms.Built), stop);
        }
        finally
        {
            storage.Trimming.Wake();
            await Task.Run(() => StageFolders.Delete(folder), CancellationToken.None);
        }
    }

    /// <summary>Finds a wrong name before the build, not after it.</summary>
    private static void CheckCaches(BuildRequest request)
    {
        foreach (var name in request.CacheTo.Where(c => c.Kind == CacheKind.Registry).Select(c => ImageReference.Parse(c.Name)))
        {
            if (name.Digest is not null || request.Names.Any(n => ImageReference.Parse(n).Canonical == name.Canonical))
                throw ImageException.Invalid($"cache-to: {name.Familiar}: a cache needs a tag of its own, or use type=inline");
        }
    }

    private static DateTimeOffset? Latest(BuildRequest request)
    {
        if (request.BuildArgs.GetValueOrDefault("SOURCE_DATE_EPOCH") is not { Length: > 0 } text)
            return null;
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? DateTimeOffset.FromUnixTimeSeconds(seconds)
            : throw ImageException.Invalid($"SOURCE_DATE_EPOCH={text} is not a time in seconds since 1970");
    }

    private Action<string> ProgressWriter(BuildRequest request) => request.Quiet ? _ => { } : text =>
        progress.Report(ProgressMessage.Text(text));

    /// <summary>Null if the client wants a new image whatever its sources are.</summary>
    private static string? SourceOf(BuildRequest request, ImmutableArray<BuiltPlatform> built) =>
        request is { IsForDeploy: true, NoCache: false }
            ? BuildCache.Key(
                $"{request.Provenance} {Latest(request)?.ToUnixTimeSeconds()}",
                [.. built.Select(one => one.State.Source), .. request.Labels.Select(label => $"{label.Key}={label.Value}")])
            : null;

    private async Task<string> FinishAsync(
        BuildSession session, StoredImage image, ImmutableArray<ImageReference> tags, string? source, CancellationToken stop)
    {
        var request = session.Request;
        if (request.Outputs is null)
            await Task.Run(() => BuildExporter.Publish(content, image, tags), stop);
        request.Hold?.Invoke(held.Hold(image));
        if (request.Outputs is { } outputs)
            await new BuildExporter(content, session.Client, request.Events).RunAsync(image, outputs, stop);
        if (request.IsForPreviews)
            content.Deployed.MarkForPreviews(image.Id);
        if (request.IsForDeploy && (request.HasDisposableTags || request.IsForPreviews))
            content.Deployed.MarkDisposable(image.Id, tags.Select(tag => tag.Canonical));
        if (request.IsForDeploy)
            content.Deployed.MarkBuilt(image.Id, tags.Select(tag => tag.Canonical));
        progress.Report(request.IsForDeploy
            ? new() { Aux = new(image.Id) { Digest = image.Manifest.Digest, Source = source } }
            : ProgressMessage.Built(image.Id));
        if (request.Quiet)
            progress.Report(ProgressMessage.Text(image.Id + "\n"));
        var write = ProgressWriter(request);
        write($"Successfully built {ImageIds.Short(image.Id)}\n");
        foreach (var tag in tags)
            write($"Successfully tagged {tag.Familiar}\n");
        return image.Id;
    }

    private static ParsedDockerfile Parsed(string text, BuildRequest request)
    {
        var dockerfile = DockerfileParser.Parse(text, request.BuildArgs.GetValueOrDefault(DockerfileParser.CheckArgument));
        request.Events?.Report(new DockerfileRead(request.DockerfilePath, text, dockerfile.Problems, dockerfile.Warnings));
        if (dockerfile.Problems is not [var first, ..])
            return dockerfile;
        var all = string.Join('\n', dockerfile.Problems.Select(p => $"{request.DockerfilePath}:{p}"));
        // Clients of the classic builder take the line's number from this sentence.
        throw ImageException.Invalid(request.IsClassic ? $"{all}\ndockerfile parse error on line {first.Line}: {first.Message}" : all);
    }
}
