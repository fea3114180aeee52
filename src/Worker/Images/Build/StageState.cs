using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>A layer of an image being built.</summary>
internal readonly record struct BuiltLayer(Descriptor Blob, string DiffId);

/// <summary>An image being built, after some step.</summary>
internal sealed record StageState
{
    public ImageConfig Config { get; init; } = new();
    public ImmutableArray<BuiltLayer> Layers { get; init; } = [];
    public ImmutableArray<ImageHistoryEntry> History { get; init; } = [];
    public DateTimeOffset? Created { get; init; }
    public string? Author { get; init; }
    public string Architecture { get; init; } = HostPlatform.Architecture;
    public string? Variant { get; init; }
    public string Os { get; init; } = HostPlatform.Os;

    /// <summary>The ARGs that have a value. A stage inherits them from the stage that it begins with.</summary>
    public ImmutableSortedDictionary<string, string> Args { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The cache key of everything up to here that later steps depend on.</summary>
    public required string Key { get; init; }

    /// <summary>
    /// A digest of the base image, the instructions and the files up to here. Unlike <see cref="Key"/>, it depends on neither the user nor
    /// the results of commands. It is complete only in a build <see cref="BuildRequest.IsForDeploy"/>.
    /// </summary>
    public string Source { get; init; } = "";

    internal static StageState Scratch { get; } = new() { Key = BuildCache.Key("", "scratch") };

    internal OciPlatform Platform => new() { Os = Os, Architecture = Architecture, Variant = Variant };

    /// <summary>Programs of the stage are for another CPU than this host's. An image may omit its architecture.</summary>
    internal bool IsForeign => Architecture.Length > 0 && Architecture != HostPlatform.Architecture;

    /// <summary>Finds variables. Of an ARG and an ENV with the same name the later one counts, as with BuildKit.</summary>
    internal Func<string, string?> CreateLookup()
    {
        var env = EnvironmentList.ByName(Config.Env ?? []);
        return name => Args.GetValueOrDefault(name) ?? env.GetValueOrDefault(name);
    }

    /// <summary>The state with this platform, if there is one.</summary>
    internal StageState On(OciPlatform? platform) =>
        platform is null ? this : this with { Os = platform.Os, Architecture = platform.Architecture, Variant = platform.Variant };

    internal static StageState From(StoredImage image) => new()
    {
        Key = BuildCache.Key("", "image", image.Id),
        Source = image.Id,
        Config = image.Document.Config ?? new(),
        Layers = [.. image.Layers.Select((l, i) => new BuiltLayer(l, image.Document.Rootfs.DiffIds[i]))],
        History = image.Document.History ?? [],
        Created = image.Document.Created,
        Author = image.Document.Author,
        Architecture = image.Document.Architecture,
        Variant = image.Document.Variant,
        Os = image.Document.Os,
    };

    internal ImageDocument ToDocument() => new()
    {
        Created = Created,
        Author = Author,
        Architecture = Architecture,
        Variant = Variant,
        Os = Os,
        Config = Config,
        Rootfs = new() { DiffIds = [.. Layers.Select(l => l.DiffId)] },
        History = History,
    };
}

/// <summary>A step that is ready to run: the config after it, and how its layer is made unless the cache has it.</summary>
/// <param name="CreatedBy">The step's line in the image's history.</param>
internal sealed record PreparedStep(ImageConfig Config, string CreatedBy)
{
    /// <summary>
    /// The inputs of the step that the instruction's text does not show. They decide whether a cached result can be used.
    /// </summary>
    public ImmutableArray<string> Reads { get; init; } = [];

    /// <summary>The digests of the files that the step reads, for <see cref="StageState.Source"/>.</summary>
    public ImmutableArray<string> Sources { get; init; } = [];

    /// <summary>Makes the layer; null: the step has none.</summary>
    public Func<Task<BuiltLayer?>>? Make { get; init; }

    /// <summary>The layer depends on <see cref="Reads"/> alone and not on the steps before it.</summary>
    public bool IsIndependent { get; init; }

    public string? Author { get; init; }
}
