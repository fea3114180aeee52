using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.Content;

/// <summary>Media types of image-spec and of Docker's earlier scheme.</summary>
internal static class MediaTypes
{
    internal const string Index = "application/vnd.oci.image.index.v1+json";
    internal const string Manifest = "application/vnd.oci.image.manifest.v1+json";
    internal const string Config = "application/vnd.oci.image.config.v1+json";
    internal const string Layer = "application/vnd.oci.image.layer.v1.tar";
    internal const string LayerGzip = "application/vnd.oci.image.layer.v1.tar+gzip";
    internal const string LayerZstd = "application/vnd.oci.image.layer.v1.tar+zstd";
    internal const string DockerList = "application/vnd.docker.distribution.manifest.list.v2+json";
    internal const string DockerManifest = "application/vnd.docker.distribution.manifest.v2+json";
    internal const string DockerLayerGzip = "application/vnd.docker.image.rootfs.diff.tar.gzip";
    internal const string Statement = "application/vnd.in-toto+json";
    internal const string DockerLayer = "application/vnd.docker.image.rootfs.diff.tar";
}

/// <summary>Annotation keys.</summary>
internal static class Annotations
{
    internal const string RefName = "org.opencontainers.image.ref.name";
    internal const string ContainerdName = "io.containerd.image.name";

    internal const string PredicateType = "in-toto.io/predicate-type";
    internal const string ReferenceDigest = "vnd.docker.reference.digest";
    internal const string ReferenceType = "vnd.docker.reference.type";

    /// <summary>orch's own, in the index of a host's images.</summary>
    internal const string Tagged = "orch.image.tagged";
    internal const string NotBuiltHere = "orch.image.not-built-here";
}

/// <summary>An OCI descriptor: the media type, digest and size of content (image-spec descriptor.md).</summary>
internal sealed record Descriptor
{
    [JsonPropertyName("mediaType")] public string MediaType { get; init => field = value ?? ""; } = "";
    [JsonPropertyName("digest")] public string Digest { get; init => field = value ?? ""; } = "";
    [JsonPropertyName("size")] public long Size { get; init; }

    /// <summary>The download URLs of a layer that registries may not distribute.</summary>
    [JsonPropertyName("urls")] public IReadOnlyList<string>? Urls { get; init; }
    [JsonPropertyName("annotations")] public ImmutableSortedDictionary<string, string>? Annotations { get; init; }
    [JsonPropertyName("platform")] public OciPlatform? Platform { get; init; }

    [JsonIgnore] internal bool IsIndex => MediaType is MediaTypes.Index or MediaTypes.DockerList;

    /// <summary>A list as JSON gave it. A null in it becomes a descriptor without a digest, which every reader refuses.</summary>
    internal static ImmutableArray<Descriptor> All(ImmutableArray<Descriptor> read) =>
        read.IsDefault ? [] : [.. read.Select(d => d ?? new())];
}

/// <summary>The platform of a manifest in an index.</summary>
internal sealed record OciPlatform
{
    [JsonPropertyName("architecture")] public string Architecture { get; init => field = value ?? ""; } = "";
    [JsonPropertyName("os")] public string Os { get; init => field = value ?? ""; } = "";
    [JsonPropertyName("variant")] public string? Variant { get; init; }

    public override string ToString() => string.IsNullOrEmpty(Variant) ? $"{Os}/{Architecture}" : $"{Os}/{Architecture}/{Variant}";
}

/// <summary>An OCI image index (image-spec image-index.md).</summary>
internal sealed record OciIndex
{
    [JsonPropertyName("schemaVersion")] public int SchemaVersion { get; init; } = 2;
    [JsonPropertyName("mediaType")] public string? MediaType { get; init; }
    [JsonPropertyName("manifests")]
    public ImmutableArray<Descriptor> Manifests { get; init => field = Descriptor.All(value); } = [];
}

/// <summary>An OCI image manifest (image-spec manifest.md).</summary>
internal sealed record OciManifest
{
    [JsonPropertyName("schemaVersion")] public int SchemaVersion { get; init; } = 2;
    [JsonPropertyName("mediaType")] public string? MediaType { get; init; }
    [JsonPropertyName("config")] public Descriptor Config { get; init => field = value ?? new(); } = new();
    [JsonPropertyName("layers")]
    [JsonNullAsAbsent]
    public ImmutableArray<Descriptor> Layers { get; init => field = Descriptor.All(value); } = [];
}

/// <summary>One image in the <c>manifest.json</c> of a docker-archive.</summary>
internal sealed record DockerArchiveImage
{
    public string Config { get; init => field = value ?? ""; } = "";
    public ImmutableArray<string>? RepoTags { get; init; }
    public IReadOnlyList<string> Layers { get; init => field = value ?? []; } = [];
}

/// <summary>JSON of the documents in archives and in the content store.</summary>
[JsonTypes(
    typeof(OciIndex), typeof(OciManifest), typeof(Descriptor), typeof(OciPlatform), typeof(ImmutableArray<DockerArchiveImage>),
    Options = JsonOptions.OmitNull)]
internal static partial class OciContentJson;
