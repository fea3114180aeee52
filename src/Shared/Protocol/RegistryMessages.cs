using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>The settings, nodes and tokens of the cluster's registry, which every node receives.</summary>
public sealed record RegistryTable
{
    /// <summary>Null: the registry is off. The node still deletes content that no repository names any more.</summary>
    public RegistrySpec? Spec { get; init; }

    /// <summary>The nodes that take part, in ordinal order of their ids.</summary>
    public IReadOnlyList<RegistryNode> Nodes { get; init => field = value ?? []; } = [];

    /// <summary>With the hashes of their secrets.</summary>
    public IReadOnlyList<RegistryToken> Tokens { get; init => field = value ?? []; } = [];

    /// <summary>Whether the managers take the node's word for a change of a name.</summary>
    public bool Trusts(RegistryNode? node) => Spec?.Strict != true || node?.IsManager == true;
}

/// <summary>A node that takes part in the cluster's registry.</summary>
public sealed record RegistryNode
{
    [JsonPropertyName("ID")] public required NodeId Id { get; init; }

    /// <summary>Its hostname and address, by which clients name it.</summary>
    public IReadOnlyList<string> Hosts { get; init => field = value ?? []; } = [];

    /// <summary>The address of its cluster port, <c>host:port</c>; empty: not known.</summary>
    public string Address { get => field ?? ""; init; } = "";

    public bool Up { get; init; }

    public bool IsManager { get; init; }
}

/// <summary>Asks for a manifest by tag or digest, or for the manifests about one.</summary>
public sealed record ManifestQuery
{
    public required string Repository { get; init; }

    /// <summary>A tag or a digest.</summary>
    public required string Reference { get; init; }

    /// <summary>True: the manifests whose subject the reference is.</summary>
    public bool Referrers { get; init; }
}

/// <summary>The manifests that were asked for; none: the repository has none.</summary>
public sealed record ManifestReply
{
    public IReadOnlyList<RegistryManifest> Manifests { get; init => field = value ?? []; } = [];
}

/// <summary>A node's request to the managers to change a repository of the cluster's registry.</summary>
public abstract record ManifestRequest
{
    public required string Repository { get; init; }

    /// <summary>The user's name, for the audit trail. A worker's word is not taken for it.</summary>
    public string? By { get; init; }

    /// <summary>The secret of the client's token; null for the node's own engine.</summary>
    public string? Secret { get; init; }

    /// <summary>The client's IP address.</summary>
    public string? Address { get; init; }

    /// <summary>The calling node, which the server sets from the connection. Null: the manager's own node.</summary>
    [JsonIgnore] public NodeId? Caller { get; init; }

    /// <summary>Without the secret.</summary>
    public sealed override string ToString() => $"change of {Repository}";
}

/// <summary>Adds a pushed manifest, and tags it.</summary>
public sealed record ManifestPut : ManifestRequest
{
    public required RegistryManifest Manifest { get; init; }
    public IReadOnlyList<string> Tags { get; init => field = value ?? []; } = [];
}

/// <summary>Deletes a tag or a manifest.</summary>
public sealed record ManifestRemove : ManifestRequest
{
    /// <summary>A tag or a digest.</summary>
    public required string Reference { get; init; }
}

/// <summary>The response to a change of a manifest or tag.</summary>
public sealed record ManifestChange
{
    /// <summary>The reason why nothing was changed; null: the change was made.</summary>
    public string? Refusal { get; init; }

    /// <summary>The manifest or tag is not there.</summary>
    public bool NotFound { get; init; }

    /// <summary>The client or the node lacks the right.</summary>
    public bool IsDenied { get; init; }
}

/// <summary>Asks for the sizes of a repository's content.</summary>
public sealed record BlobQuery
{
    public required string Repository { get; init; }
    public IReadOnlyList<string> Digests { get; init => field = value ?? []; } = [];
}

/// <summary>Those of the digests that the repository's manifests name.</summary>
public sealed record BlobReply
{
    public IReadOnlyList<RegistryBlob> Blobs { get; init => field = value ?? []; } = [];
}

/// <summary>Asks for tags or repositories, in ordinal order.</summary>
public sealed record NameQuery
{
    /// <summary>Null: the names of repositories are asked for, not the tags of one.</summary>
    public string? Repository { get; init; }

    /// <summary>Only names after this one.</summary>
    public string After { get => field ?? ""; init; } = "";

    /// <summary>Only names that contain this text.</summary>
    public string Words { get => field ?? ""; init; } = "";

    [JsonPropertyName("Most")]
    public int Limit { get; init; }
}

/// <summary>A manager's reply to a node's <c>NameQuery</c>: one page of tags or repository names.</summary>
public sealed record NameReply
{
    /// <summary>False: there is no such repository.</summary>
    public bool Found { get; init; }

    /// <summary>There are more names after these.</summary>
    public bool More { get; init; }

    public IReadOnlyList<string> Names { get; init => field = value ?? []; } = [];
}

/// <summary>Asks for all content of the registry.</summary>
public sealed record ContentQuery
{
    /// <summary>The version of the list that the caller has; 0: none.</summary>
    public ulong Version { get; init; }
}

/// <summary>A manager's reply to a <c>ContentQuery</c>: the list of the blobs in the cluster's registry.</summary>
public sealed record ContentReply
{
    /// <summary>The version of this list. Equal to the caller's: nothing has changed, and the list is empty.</summary>
    public ulong Version { get; init; }

    public IReadOnlyList<RegistryBlob> Blobs { get; init => field = value ?? []; } = [];
}

/// <summary>A node asks for the certificate of its registry port.</summary>
public sealed record PortCertificateRequest
{
    /// <summary>PKCS #10, DER.</summary>
    public required byte[] Csr { get; init; }
}

/// <summary>A manager's reply to a node's <c>PortCertificateRequest</c>: the TLS certificate for the node's registry port.</summary>
public sealed record PortCertificateReply
{
    /// <summary>PEM. The certificate and, during a rotation of the CA, the next root's certificate signed by the former root.</summary>
    public required string CertificatePem { get; init; }
}

/// <summary>The request of a node that received a push for another node to store a copy.</summary>
public sealed record ReplicateRequest
{
    public IReadOnlyList<RegistryBlob> Blobs { get; init => field = value ?? []; } = [];
}
