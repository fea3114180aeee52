using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>A row of <c>GET /images/json</c>.</summary>
public sealed record ImageSummary
{
    public required string Id { get; init; }
    public string ParentId { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> RepoTags { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> RepoDigests { get; init => field = value ?? []; } = [];
    /// <summary>Unix seconds.</summary>
    public long Created { get; init; }
    /// <summary>Bytes.</summary>
    public long Size { get; init; }
    /// <summary>The same as <see cref="Size"/>, for clients of versions below 1.44; null for others.</summary>
    public long? VirtualSize { get; init; }
    public long SharedSize { get; init; } = -1;
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    /// <summary>Containers that use it; -1 when not counted.</summary>
    public long Containers { get; init; } = -1;

    /// <summary>The image for each platform, for clients that ask for them; null for others.</summary>
    public IReadOnlyList<ImageManifestSummary>? Manifests { get; init; }
}

/// <summary>One manifest of an image: the image for a platform, or an attestation about one.</summary>
public sealed record ImageManifestSummary
{
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";
    public DistributionDescriptor Descriptor { get => field ?? new(); init; } = new();
    public bool Available { get; init; } = true;
    public ImageManifestSize Size { get => field ?? new(); init; } = new();

    /// <summary><c>image</c> or <c>attestation</c>.</summary>
    public string Kind { get => field ?? ""; init; } = "";

    public ImageManifestData? ImageData { get; init; }
    public ImageAttestationData? AttestationData { get; init; }
}

/// <summary>Bytes.</summary>
public sealed record ImageManifestSize
{
    /// <summary>Of everything, the unpacked files included.</summary>
    public long Total { get; init; }

    /// <summary>Of the manifest and what it names.</summary>
    public long Content { get; init; }
}

/// <summary>The image for one platform.</summary>
public sealed record ImageManifestData
{
    public DistributionPlatform Platform { get => field ?? new(); init; } = new();
    public ImageUnpackedSize Size { get => field ?? new(); init; } = new();

    /// <summary>The IDs of the containers that use it.</summary>
    public IReadOnlyList<string> Containers { get; init => field = value ?? []; } = [];
}

/// <summary>Bytes of the unpacked files; 0: they are not unpacked.</summary>
public sealed record ImageUnpackedSize
{
    public long Unpacked { get; init; }
}

/// <summary>The subject of an attestation.</summary>
public sealed record ImageAttestationData
{
    /// <summary>The digest of an image's manifest.</summary>
    public string For { get => field ?? ""; init; } = "";
}

/// <summary>Response of <c>GET /images/{name}/json</c>.</summary>
public sealed record ImageInspect
{
    public required string Id { get; init; }
    public IReadOnlyList<string> RepoTags { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> RepoDigests { get; init => field = value ?? []; } = [];
    public string Parent { get => field ?? ""; init; } = "";
    public string Comment { get => field ?? ""; init; } = "";
    public DateTimeOffset? Created { get; init; }
    public string DockerVersion { get => field ?? ""; init; } = "";
    public string Author { get => field ?? ""; init; } = "";
    public ImageRunConfig Config { get => field ?? new(); init; } = new();
    /// <summary>The container that the image was made from, for clients of versions below 1.45; null for others.</summary>
    public ContainerConfig? ContainerConfig { get; init; }
    public string Architecture { get => field ?? ""; init; } = "";
    [JsonPropertyName("Os")] public string Os { get => field ?? ""; init; } = "";
    /// <summary>Null: the platform has none.</summary>
    public string? Variant { get; init; }
    public long Size { get; init; }
    /// <summary>The same as <see cref="Size"/>, for clients of versions below 1.44; null for others.</summary>
    public long? VirtualSize { get; init; }
    [JsonPropertyName("RootFS")] public ImageRootFs RootFs { get => field ?? new(); init; } = new();
    public ImageMetadata Metadata { get => field ?? new(); init; } = new();

    /// <inheritdoc cref="ImageSummary.Manifests"/>
    public IReadOnlyList<ImageManifestSummary>? Manifests { get; init; }
}

/// <summary>
/// An image's default configuration for the containers that are made from it. The members that only a container can have are never set.
/// </summary>
public sealed record ImageRunConfig : ContainerConfig
{
    /// <summary>Instructions that a build runs when it begins with the image.</summary>
    public IReadOnlyList<string>? OnBuild { get; init; }
}

/// <summary>The <c>RootFS</c> in the response of <c>GET /images/{name}/json</c>: the diff ids of the image's layers.</summary>
public sealed record ImageRootFs
{
    public string Type { get => field ?? "layers"; init; } = "layers";
    public IReadOnlyList<string> Layers { get; init => field = value ?? []; } = [];
}

/// <summary>The <c>Metadata</c> in the response of <c>GET /images/{name}/json</c>: facts that only this host has about the image.</summary>
public sealed record ImageMetadata
{
    public DateTimeOffset LastTagTime { get; init; }

    /// <summary>orch's own: the image got a name on this host, but not by a build. Otherwise it is left out.</summary>
    public bool? NotBuiltHere { get; init; }
}

/// <summary>One line of the response of <c>DELETE /images/{name}</c>.</summary>
public sealed record ImageDeleteItem
{
    public string? Untagged { get; init; }
    public string? Deleted { get; init; }
}

/// <summary>One line of <c>GET /images/{name}/history</c>.</summary>
public sealed record ImageHistoryItem
{
    public string Id { get => field ?? "<missing>"; init; } = "<missing>";
    public long Created { get; init; }
    public string CreatedBy { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Tags { get; init => field = value ?? []; } = [];
    public long Size { get; init; }
    public string Comment { get => field ?? ""; init; } = "";
}

/// <summary>An image that a registry's search service found.</summary>
public sealed record ImageSearchResult
{
    [JsonPropertyName("name")] public string Name { get => field ?? ""; init; } = "";
    [JsonPropertyName("description")] public string Description { get => field ?? ""; init; } = "";
    [JsonPropertyName("star_count")] public int StarCount { get; init; }
    [JsonPropertyName("is_official")] public bool IsOfficial { get; init; }
    [JsonPropertyName("is_automated")] public bool IsAutomated { get; init; }
}

/// <summary>The response of a registry's search service.</summary>
public sealed record ImageSearchResponse
{
    [JsonPropertyName("results")] public IReadOnlyList<ImageSearchResult> Results { get; init => field = value ?? []; } = [];
}
