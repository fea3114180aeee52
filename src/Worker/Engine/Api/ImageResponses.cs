using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Converts image records to the Engine API's responses.</summary>
internal static class ImageResponses
{
    /// <summary>The API versions from which on responses omit a field.</summary>
    private static readonly ApiVersion NamelessIsEmpty = new(1, 43), NoVirtualSize = new(1, 44), NoContainerConfig = new(1, 45);

    internal static ImageSummary Summary(ImageRecord image, ApiVersion version) => new()
    {
        Id = image.Id,
        RepoTags = IsNameless(image) && version.CompareTo(NamelessIsEmpty) < 0 ? ["<none>:<none>"] : image.RepoTags,
        RepoDigests = IsNameless(image) && version.CompareTo(NamelessIsEmpty) < 0 ? ["<none>@<none>"] : image.RepoDigests,
        Created = image.Created?.ToUnixTimeSeconds() ?? 0,
        Size = image.Size,
        VirtualSize = VirtualSize(image, version),
        Labels = Labels(image),
    };

    internal static IReadOnlyDictionary<string, string> Labels(ImageRecord image) =>
        image.Config.Labels is { } labels ? labels : new Dictionary<string, string>();

    internal static ImageInspect Inspect(ImageRecord image, ApiVersion version) => new()
    {
        Id = image.Id,
        RepoTags = image.RepoTags,
        RepoDigests = image.RepoDigests,
        Comment = image.Comment,
        Created = image.Created ?? (version.CompareTo(NoVirtualSize) < 0 ? default(DateTimeOffset) : null),
        Author = image.Author,
        Architecture = image.Architecture,
        Os = image.Os,
        Variant = string.IsNullOrEmpty(image.Variant) ? null : image.Variant,
        Size = image.Size,
        VirtualSize = VirtualSize(image, version),
        Metadata = new ImageMetadata { LastTagTime = image.Tagged ?? default, NotBuiltHere = image.NotBuiltHere ? true : null },
        RootFs = new ImageRootFs { Layers = image.DiffIds },
        Config = Config(image.Config),
        ContainerConfig = version.CompareTo(NoContainerConfig) < 0 ? new() : null, // images do not say which container they were made from
    };

    internal static ImageHistoryItem History(HistoryLine line) => new()
    {
        Id = line.Id,
        Created = line.Created?.ToUnixTimeSeconds() ?? 0,
        CreatedBy = line.CreatedBy,
        Tags = line.Tags,
        Size = line.Size,
        Comment = line.Comment,
    };

    internal static IReadOnlyList<ImageDeleteItem> Removed(IEnumerable<RemovedItem> removed) =>
        [.. removed.Select(r => new ImageDeleteItem { Untagged = r.Untagged, Deleted = r.Deleted })];

    private static ImageRunConfig Config(ImageConfig config) => new()
    {
        OnBuild = config.OnBuild,
        User = config.User,
        ExposedPorts = Keys(config.ExposedPorts?.Keys),
        Env = config.Env ?? [],
        Cmd = config.Cmd,
        Entrypoint = config.Entrypoint,
        Healthcheck = config.Healthcheck is { } check
            ? new HealthConfig
            {
                Test = check.Test ?? [],
                Interval = Nanoseconds(check.Interval),
                Timeout = Nanoseconds(check.Timeout),
                StartPeriod = Nanoseconds(check.StartPeriod),
                StartInterval = Nanoseconds(check.StartInterval),
                Retries = check.Retries ?? 0,
            }
            : null,
        Volumes = Keys(config.Volumes?.Keys),
        WorkingDir = config.WorkingDir,
        Labels = config.Labels is { } labels ? labels : new Dictionary<string, string>(),
        StopSignal = config.StopSignal,
        Shell = config.Shell,
    };

    private static bool IsNameless(ImageRecord image) => image.RepoTags.Length + image.RepoDigests.Length == 0;

    private static long? VirtualSize(ImageRecord image, ApiVersion version) => version.CompareTo(NoVirtualSize) < 0 ? image.Size : null;

    private static TimeSpan Nanoseconds(long? nanoseconds) => TimeSpan.FromTicks((nanoseconds ?? 0) / TimeSpan.NanosecondsPerTick);

    private static Dictionary<string, EmptyObject> Keys(IEnumerable<string>? keys) =>
        (keys ?? []).ToDictionary(k => k, _ => new EmptyObject(), StringComparer.Ordinal);
}
