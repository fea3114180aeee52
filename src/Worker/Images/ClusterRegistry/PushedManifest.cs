using System.Text.Json.Serialization;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>
/// The fields that the registry reads from a pushed manifest or index (image-spec manifest.md and image-index.md). It stores the text as it
/// was sent.
/// </summary>
internal sealed record PushedManifest
{
    [JsonPropertyName("schemaVersion")] public int SchemaVersion { get; init; }
    [JsonPropertyName("mediaType")] public string? MediaType { get; init; }
    [JsonPropertyName("artifactType")] public string? ArtifactType { get; init; }
    [JsonPropertyName("config")] public PushedDescriptor? Config { get; init; }
    [JsonPropertyName("layers")] public IReadOnlyList<PushedDescriptor?>? Layers { get; init; }
    [JsonPropertyName("manifests")] public IReadOnlyList<PushedDescriptor?>? Manifests { get; init; }
    [JsonPropertyName("subject")] public PushedDescriptor? Subject { get; init; }
    [JsonPropertyName("annotations")] public IReadOnlyDictionary<string, string>? Annotations { get; init; }
}

/// <summary>A descriptor in a pushed manifest (image-spec descriptor.md).</summary>
internal sealed record PushedDescriptor
{
    [JsonPropertyName("mediaType")] public string? MediaType { get; init; }
    [JsonPropertyName("digest")] public string? Digest { get; init; }
    [JsonPropertyName("size")] public long Size { get; init; }
    [JsonPropertyName("urls")] public IReadOnlyList<string>? Urls { get; init; }

    internal bool IsValid => Digest is { } digest && (Digests.IsValid(digest) || Digests.IsSha512(digest)) && Size >= 0;

    /// <summary>Layers that clients download from elsewhere, and do not push.</summary>
    internal bool IsElsewhere => Urls is [_, ..] || MediaType?.Contains("nondistributable", StringComparison.Ordinal) == true
        || MediaType?.Contains(".foreign.", StringComparison.Ordinal) == true;
}

/// <summary>The list of the manifests that refer to a manifest (distribution-spec, "Listing Referrers"): an index.</summary>
internal sealed record ReferrersReply
{
    [JsonPropertyName("schemaVersion")] public int SchemaVersion { get; init; } = 2;
    [JsonPropertyName("mediaType")] public string MediaType { get; init; } = MediaTypes.Index;
    [JsonPropertyName("manifests")] public IReadOnlyList<ReferrerDescriptor> Manifests { get; init => field = value ?? []; } = [];
}

/// <summary>A manifest that refers to another one, as an entry of the response of <c>GET /v2/{name}/referrers/{digest}</c>.</summary>
internal sealed record ReferrerDescriptor
{
    [JsonPropertyName("mediaType")] public required string MediaType { get; init; }
    [JsonPropertyName("digest")] public required string Digest { get; init; }
    [JsonPropertyName("size")] public long Size { get; init; }
    [JsonPropertyName("artifactType")] public string? ArtifactType { get; init; }
    [JsonPropertyName("annotations")] public IReadOnlyDictionary<string, string>? Annotations { get; init; }
}
