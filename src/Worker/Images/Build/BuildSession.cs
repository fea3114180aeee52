using System.Collections.Concurrent;
using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The state that all stages of one build share.</summary>
internal sealed record BuildSession
{
    public required ImageStorage Content { get; init; }
    public required BuildStorage Storage { get; init; }
    public required IBuildRunner Runner { get; init; }
    public required BuildRequest Request { get; init; }
    public required Pins.Scope Scope { get; init; }

    /// <summary>The build's temporary folder.</summary>
    public required string Folder { get; init; }

    /// <summary>The build context, without what .dockerignore excludes.</summary>
    public required BuildFiles Context { get; init; }

    /// <summary>Named contexts that are folders.</summary>
    public required ImmutableDictionary<string, BuildFiles> Folders { get; init; }

    /// <summary>Has the secrets, SSH agents and credentials.</summary>
    public required IBuildClient Client { get; init; }

    /// <summary>The platform that the client asked for; null: it did not, and gets what this host runs.</summary>
    public OciPlatform? Target { get; init; }

    /// <summary>ARGs before the first FROM, and those that every Dockerfile has. Some depend on <see cref="Target"/>.</summary>
    public ImmutableDictionary<string, string?> Globals { get; init; } = ImmutableDictionary<string, string?>.Empty;

    /// <summary>No variables, and the count that those of all stages and platforms share.</summary>
    internal BuildVariables Variables { get; } = new(_ => null);

    internal BuildVariables GlobalVariables => Variables.With(name => Globals.GetValueOrDefault(name));

    /// <summary>
    /// The latest time in the image, so that the same files always give the same image (<c>SOURCE_DATE_EPOCH</c>); null: times are not
    /// limited.
    /// </summary>
    public DateTimeOffset? Latest { get; init; }

    /// <summary>The caches of <c>--cache-from</c>.</summary>
    public required CacheImports Imported { get; init; }

    /// <summary>Finds the image that a stage begins with, for a platform; without one, as this host has it.</summary>
    public required Func<string, OciPlatform?, CancellationToken, Task<StoredImage?>> BaseImage { get; init; }

    /// <summary>The origin of the context, if it was fetched.</summary>
    public Material? Source { get; init; }

    /// <summary>The materials of the build: images, repositories and files that it fetched.</summary>
    public BuildMaterials Materials { get; init; } = new();

    /// <summary>
    /// The steps that this build runs, by the keys of their results. Stages may begin with the same steps, also those for different
    /// platforms. Such steps run once.
    /// </summary>
    internal ConcurrentDictionary<string, Lazy<Task<CachedStep>>> RunningSteps { get; } = new(StringComparer.Ordinal);

    /// <summary>The results of all steps so far by their keys, for <c>--cache-to</c>.</summary>
    internal ConcurrentDictionary<string, CachedStep> Results { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Whether the image has the keys of its steps. A key can differ although the files are the same, so an image that is to be reproduced
    /// has them only on request.
    /// </summary>
    internal bool NamesSteps => Latest is null || Request.CacheTo.Any(location => location.Kind == CacheKind.Image);

    /// <summary>The file and line of an instruction, for error messages.</summary>
    internal string LocationOf(Instruction instruction) => $"{Request.DockerfilePath}:{instruction.Line}";

    internal LayeredView View(StageState state) => FilesOf(state).View;

    /// <summary>The files of a stage or image.</summary>
    internal BuildFiles FilesOf(StageState state) =>
        new(Content.Layers.DirectoriesOf(state.Layers.Select(l => l.DiffId)),
            BuildCache.Key("layers", [.. state.Layers.Select(l => l.DiffId)])) { Source = state.Source };

    /// <summary>The time, or <see cref="Latest"/> if that is earlier.</summary>
    internal DateTimeOffset Dated(DateTimeOffset time) => Latest is { } latest && time > latest ? latest : time;

    /// <summary>The entry with a time that is not after <see cref="Latest"/>.</summary>
    internal TarEntry Dated(TarEntry entry) =>
        Latest is { } latest && entry.ModifiedSeconds >= latest.ToUnixTimeSeconds()
            ? entry with { ModifiedSeconds = latest.ToUnixTimeSeconds(), ModifiedNanoseconds = 0 }
            : entry;

    /// <summary>A new folder for files that an instruction gets from elsewhere. It exists until the end of the build.</summary>
    internal string NewFolder(string kind) => StageFolders.New(Folder, kind);

    /// <summary>Stores a layer and unpacks it.</summary>
    internal async Task<BuiltLayer?> LayerAsync(Action<Stream> write, CancellationToken stop)
    {
        Blob blob;
        using (var writer = Content.Blobs.Writer(Scope))
        {
            write(writer);
            blob = writer.Commit();
        }
        await Content.UnpackLayerAsync(blob.Digest, blob.Digest, stop);
        return new(new() { MediaType = MediaTypes.Layer, Digest = blob.Digest, Size = blob.Size }, blob.Digest);
    }
}
