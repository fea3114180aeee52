using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Security;

/// <summary>
/// The node at the other end of a connection, as its certificate states it. On the daemon's unix socket it is the daemon itself.
/// </summary>
public sealed record PeerIdentity(NodeId NodeId, NodeRole Role, string ClusterId)
{
    /// <summary>The time at which the certificate was issued; null on connections that need none.</summary>
    public DateTimeOffset? Issued { get; init; }

    /// <summary>The time at which the certificate expires; null on connections that need none.</summary>
    public DateTimeOffset? Expires { get; init; }

    /// <summary>The CA that issued the certificate; null on connections that need none.</summary>
    public CertificateIssuer? Issuer { get; init; }
}

/// <summary>
/// The result of the TLS handshake: the identity of the other end, or the reason to refuse it. Set on every TLS connection.
/// </summary>
public interface IPeerFeature
{
    /// <summary>The identity from a valid certificate; null without one.</summary>
    PeerIdentity? Identity { get; }

    /// <summary>The reason why the certificate is not accepted. Every call over the connection is refused with this message.</summary>
    string? Refusal { get; }
}
