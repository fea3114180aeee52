using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images;

/// <summary>The config blob of an image (OCI image-spec config.md); its digest is the image's id.</summary>
internal sealed record ImageDocument
{
    [JsonPropertyName("created")] public DateTimeOffset? Created { get; init; }
    [JsonPropertyName("author")] public string? Author { get; init; }
    [JsonPropertyName("architecture")] public string Architecture { get; init => field = value ?? ""; } = "";
    [JsonPropertyName("variant")] public string? Variant { get; init; }
    [JsonPropertyName("os")] public string Os { get; init => field = value ?? ""; } = "";
    [JsonPropertyName("comment")] public string? Comment { get; init; }
    [JsonPropertyName("config")] public ImageConfig? Config { get; init; }
    [JsonPropertyName("rootfs")] public ImageRootfs Rootfs { get; init => field = value ?? new(); } = new();
    [JsonPropertyName("history")] public ImmutableArray<ImageHistoryEntry>? History { get; init; }
}

/// <summary>The default settings for containers of an image; the Engine API shows them as <c>Config</c> under the same names.</summary>
public sealed record ImageConfig
{
    public string? User { get; init; }
    public ImmutableSortedDictionary<string, EmptyJsonObject>? ExposedPorts { get; init; }
    public ImmutableArray<string>? Env { get; init; }
    public ImmutableArray<string>? Entrypoint { get; init; }
    public ImmutableArray<string>? Cmd { get; init; }
    public ImageHealthcheck? Healthcheck { get; init; }
    public ImmutableSortedDictionary<string, EmptyJsonObject>? Volumes { get; init; }
    public string? WorkingDir { get; init; }
    public ImmutableSortedDictionary<string, string>? Labels { get; init; }
    public string? StopSignal { get; init; }
    public ImmutableArray<string>? Shell { get; init; }
    public ImmutableArray<string>? OnBuild { get; init; }
    public bool? ArgsEscaped { get; init; }
}

/// <summary>A health check as the image carries it; durations are nanoseconds.</summary>
public sealed record ImageHealthcheck
{
    public ImmutableArray<string>? Test { get; init; }
    public long? Interval { get; init; }
    public long? Timeout { get; init; }
    public long? StartPeriod { get; init; }
    public long? StartInterval { get; init; }
    public int? Retries { get; init; }
}

/// <summary>The value of a set written as a JSON object, as Go's <c>map[string]struct{}</c>.</summary>
public sealed record EmptyJsonObject
{
    internal static EmptyJsonObject Value { get; } = new();
}

/// <summary>The uncompressed digests of an image's layers, bottom first.</summary>
internal sealed record ImageRootfs
{
    [JsonPropertyName("type")] public string Type { get; init => field = value ?? "layers"; } = "layers";
    [JsonPropertyName("diff_ids"), JsonNullAsAbsent]
    public ImmutableArray<string> DiffIds { get; init => field = value.IsDefault ? [] : [.. value.Select(id => id ?? "")]; } = [];
}

/// <summary>One build step in an image's history, which begins with the oldest.</summary>
public sealed record ImageHistoryEntry
{
    [JsonPropertyName("created")] public DateTimeOffset? Created { get; init; }
    [JsonPropertyName("created_by")] public string? CreatedBy { get; init; }
    [JsonPropertyName("author")] public string? Author { get; init; }
    [JsonPropertyName("comment")] public string? Comment { get; init; }
    [JsonPropertyName("empty_layer")] public bool? EmptyLayer { get; init; }

    /// <summary>orch's own: the step's key in the build cache, which makes the image a cache for other builds.</summary>
    [JsonPropertyName("orch.step")] public string? Step { get; init; }
}
