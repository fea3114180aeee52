using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>Response of <c>GET /distribution/{name}/json</c>: what the registry has under an image's name.</summary>
public sealed record DistributionReply
{
    public DistributionDescriptor Descriptor { get => field ?? new(); init; } = new();
    public IReadOnlyList<DistributionPlatform> Platforms { get; init => field = value ?? []; } = [];
}

/// <summary>The digest that a tag leads to.</summary>
/// <param name="IsOutdated">The lookup has failed: the host last pulled or pushed the tag with this digest, which no service gets.</param>
public sealed record ResolvedTag(string Digest, bool IsOutdated = false);

/// <summary>An OCI content descriptor.</summary>
public sealed record DistributionDescriptor
{
    [JsonPropertyName("mediaType")] public string MediaType { get => field ?? ""; init; } = "";
    [JsonPropertyName("digest")] public string Digest { get => field ?? ""; init; } = "";
    [JsonPropertyName("size")] public long Size { get; init; }
    [JsonPropertyName("platform")] public DistributionPlatform? Platform { get; init; }
}

/// <summary>An OCI platform.</summary>
public sealed record DistributionPlatform
{
    [JsonPropertyName("architecture")] public string Architecture { get => field ?? ""; init; } = "";
    [JsonPropertyName("os")] public string Os { get => field ?? ""; init; } = "";
    [JsonPropertyName("variant")] public string? Variant { get; init; }
}
