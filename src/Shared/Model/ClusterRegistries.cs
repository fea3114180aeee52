using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Model;

/// <summary>The settings of the cluster's registry.</summary>
public sealed record RegistrySpec
{
    public const int DefaultPort = 5000;
    public const int DefaultCopies = 2;

    /// <summary>The port that every node opens.</summary>
    public int Port { get => field == 0 ? DefaultPort : field; init; }

    /// <summary>The number of nodes that keep each blob.</summary>
    public int Copies { get => field == 0 ? DefaultCopies : field; init; }

    /// <summary>Further names and addresses at which clients reach the nodes. They become part of the nodes' certificates.</summary>
    public IReadOnlyList<string> Names { get; init => field = value ?? []; } = [];

    /// <summary>A host name at which the proxies serve the registry; null: it has no route.</summary>
    public string? Route { get; init; }

    /// <summary>
    /// A push through a worker needs a token, which the managers check, and no node takes a user's token for the cluster as a password.
    /// Null: a cluster of an older release has not chosen, and is not strict. Absent in an update: unchanged.
    /// </summary>
    public bool? Strict { get; init; }

    /// <summary>Other registries whose images this one fetches when somebody asks for them, and keeps.</summary>
    public IReadOnlyList<RegistryMirror> Mirrors { get; init => field = value ?? []; } = [];
}

/// <summary>A registry that the cluster's registry mirrors.</summary>
public sealed record RegistryMirror
{
    /// <summary>The registry as images name it: <c>docker.io</c> or <c>registry.example:5000</c>.</summary>
    public string Registry { get => field ?? ""; init; } = "";

    /// <summary>The upstream address, <c>http(s)://HOST[:PORT]</c>; empty: the registry's own address.</summary>
    public string Address { get => field ?? ""; init; } = "";

    /// <summary>The folder of its images in the cluster's registry. Repositories have no colon in their names.</summary>
    [JsonIgnore] public string Folder => Registry.Replace(':', '-');
}

/// <summary>The permissions of a token.</summary>
[JsonNames]
public enum RegistryAccess
{
    [JsonStringEnumMemberName("pull")] Pull,

    /// <summary>Pull, push and delete.</summary>
    [JsonStringEnumMemberName("push")] Push,
}

/// <summary>A token with which clients outside of the cluster log in to its registry.</summary>
public sealed record RegistryToken
{
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";

    /// <summary>The operator's note about its use.</summary>
    public string Name { get => field ?? ""; init; } = "";

    public RegistryAccess Access { get; init; }

    /// <summary>The repositories that it is for: one name, or a folder as <c>team/*</c>; empty: all.</summary>
    public string Repositories { get => field ?? ""; init; } = "";

    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The end of the user whose token this is. Null: never.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>SHA-256 of the secret, hex. API responses do not contain it.</summary>
    public string Hash { get => field ?? ""; init; } = "";

    /// <summary>Only for a user: <see cref="Repositories"/> is a <see cref="StackPattern"/> of top folders.</summary>
    public bool? IsStackPattern { get; init; }

    /// <summary>The folders that match that pattern, and are not the user's.</summary>
    public IReadOnlyList<string>? ExcludedStacks { get; init; }

    public bool Allows(RegistryAccess access, string repository) => Access >= access
        && (Repositories.Length == 0 || Repositories == repository || AllowsStack(repository.Split('/')[0])
            || (Repositories.EndsWith("/*", StringComparison.Ordinal)
                && repository.StartsWith(Repositories[..^1], StringComparison.Ordinal)));

    /// <summary>Without the hash.</summary>
    public override string ToString() => $"token {Id}";

    private bool AllowsStack(string stack) => IsStackPattern == true && StackPattern.Matches(Repositories, stack)
        && ExcludedStacks?.Contains(stack, StringComparer.Ordinal) != true;
}

/// <summary>A new token with its secret, which is shown only once.</summary>
public sealed record RegistryTokenReply
{
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";

    /// <summary>The password to log in with.</summary>
    public string Token { get => field ?? ""; init; } = "";

    /// <summary>Without the secret.</summary>
    public override string ToString() => $"token {Id}";
}

/// <summary>A blob: a layer, a config or any other file.</summary>
public sealed record RegistryBlob
{
    public required string Digest { get; init; }
    public long Size { get; init; }
}

/// <summary>
/// A manifest in a repository of the cluster's registry. The state holds this record; nodes keep the manifest itself with the other
/// content.
/// </summary>
public sealed record RegistryManifest
{
    public required string Digest { get; init; }
    public required string MediaType { get; init; }
    public long Size { get; init; }

    /// <summary>The content that it names and that the registry keeps.</summary>
    public IReadOnlyList<RegistryBlob> Blobs { get; init => field = value ?? []; } = [];

    /// <summary>The digests of the manifests that an index names.</summary>
    public IReadOnlyList<string> Manifests { get; init => field = value ?? []; } = [];

    /// <summary>The digest of the manifest that this one is about, as a signature is about an image; null: none.</summary>
    public string? Subject { get; init; }

    public DateTimeOffset PushedAt { get; init; }
}

/// <summary>A tag and its image, as <c>registry ls</c> shows them.</summary>
public sealed record RegistryTag
{
    public required string Repository { get; init; }

    /// <summary>Empty: nothing but its digest names it.</summary>
    public string Tag { get => field ?? ""; init; } = "";

    public required string Digest { get; init; }

    /// <summary>The size of all its content in bytes.</summary>
    public long Size { get; init; }

    public DateTimeOffset PushedAt { get; init; }
}

/// <summary>The registry as one node serves it.</summary>
public sealed record RegistryNodeStatus
{
    [JsonPropertyName("NodeID")] public NodeId NodeId { get; init; }
    public string Hostname { get => field ?? ""; init; } = "";

    /// <summary>The number of blobs on this node.</summary>
    public int Blobs { get; init; }

    /// <summary>Their size in bytes.</summary>
    public long Size { get; init; }

    /// <summary>Blobs that the node still has to copy from others.</summary>
    public int Missing { get; init; }

    /// <summary>The port that the node should open; 0: the registry is off, as far as the node knows.</summary>
    public int Port { get; init; }

    /// <summary>Whether that port is open for clients.</summary>
    public bool Open { get; init; }

    /// <summary>The reason why the port is not open.</summary>
    public string? Problem { get; init; }
}

/// <summary>Response of <c>GET /orch/registry</c>.</summary>
public sealed record RegistryStatus
{
    /// <summary>Null: the registry is off.</summary>
    public RegistrySpec? Spec { get; init; }

    public int Repositories { get; init; }
    public int Tags { get; init; }
    public int Manifests { get; init; }

    /// <summary>The size of all different content in bytes, each blob counted once.</summary>
    public long Size { get; init; }
}

/// <summary>The tags and manifests that <c>registry rm</c> has removed.</summary>
public sealed record RegistryRemoveReply
{
    public IReadOnlyList<string> Untagged { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Deleted { get; init => field = value ?? []; } = [];
}
