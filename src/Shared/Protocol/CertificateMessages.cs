using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>A host's request to a manager for the cluster's root certificates.</summary>
public sealed record RootRequest;

/// <summary>The cluster's root certificates. A host that trusts nobody yet compares them with the digest in its join token.</summary>
public sealed record RootReply
{
    /// <summary>PEM. During a rotation there are two, the one that issues certificates now first.</summary>
    public required string RootsPem { get; init; }
}

/// <summary>The request of a host that is not yet a member for its first certificate, which makes it one.</summary>
public sealed record IssueRequest
{
    /// <summary>
    /// PKCS #10, DER. The node's id is derived from its key, so that asking again after a lost response does not create a second node.
    /// </summary>
    public required byte[] Csr { get; init; }

    /// <summary>The join token from the operator. It decides the node's role.</summary>
    public required string Token { get; init; }

    /// <summary>
    /// The address of the node's cluster port for other nodes, <c>host:port</c>. It becomes a manager's <c>ManagerStatus.Addr</c>.
    /// </summary>
    public required string Address { get; init; }

    /// <summary>The address of the node's tunnels; null: that of <see cref="Address"/>.</summary>
    public string? DataAddress { get; init; }

    public NodeAvailability Availability { get; init; }

    public NodeDescription? Description { get; init; }

    /// <summary>Without the token.</summary>
    public override string ToString() => $"issue to {Address}";
}

/// <summary>A member's request for its next certificate, with a new key.</summary>
public sealed record RenewRequest
{
    /// <summary>PKCS #10, DER.</summary>
    public required byte[] Csr { get; init; }
}

/// <summary>An issued certificate, with the node's identity, the trusted roots and the managers.</summary>
public sealed record IssueReply
{
    [JsonPropertyName("NodeID")] public required NodeId NodeId { get; init; }
    [JsonPropertyName("ClusterID")] public required string ClusterId { get; init; }
    public required NodeRole Role { get; init; }

    /// <summary>PEM. The certificate and, during a rotation, the next root's certificate signed by the former root.</summary>
    public required string CertificatePem { get; init; }

    /// <summary>PEM. The root that issues certificates now comes first.</summary>
    public required string RootsPem { get; init; }

    public IReadOnlyList<ManagerPeer> Managers { get; init => field = value ?? []; } = [];
}

/// <summary>
/// A node confirms that it uses its new certificate. The connection proves which one; this message adds the roots that it trusts.
/// </summary>
public sealed record ConfirmRequest
{
    /// <summary>PEM, as the node received them.</summary>
    public required string RootsPem { get; init; }
}

/// <summary>A manager's empty acknowledgement of a node's <c>ConfirmRequest</c>.</summary>
public sealed record ConfirmReply;
