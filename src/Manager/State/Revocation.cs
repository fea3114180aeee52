using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>
/// The revocation of a node's unexpired certificates. A node that this manager does not know yet is not revoked: a manager that lags has
/// to accept messages from a leader that joined in the meantime, or it could never catch up.
/// </summary>
public sealed record Revocation
{
    public required NodeId NodeId { get; init; }

    /// <summary>
    /// True: the node was removed, and all of its certificates are revoked. False: it was demoted, and only its certificates as a manager
    /// are.
    /// </summary>
    public bool Removed { get; init; }

    /// <summary>Certificates that were issued later are valid: the node may have been promoted again.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The time at which the last of these certificates has expired, so that this record can be deleted.</summary>
    public required DateTimeOffset Until { get; init; }
}

/// <summary>The cause of a revocation, which decides which of a node's certificates it covers.</summary>
internal enum RevocationKind
{
    /// <summary>Revokes the certificates that the node has as a manager.</summary>
    Demoted,

    /// <summary>Revokes all of the node's certificates.</summary>
    Removed,
}
