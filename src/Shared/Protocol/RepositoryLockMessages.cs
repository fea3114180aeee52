using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>Asks the leader for the right to create repositories for backups, which one holder has at a time.</summary>
public sealed record RepositoryLockRequest
{
    /// <summary>The lock of a node that has died ends after this time. A holder has ended its work well before.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromMinutes(2);

    public required NodeId NodeId { get; init; }

    /// <summary>Tells apart the backups of one node.</summary>
    public required string Holder { get; init; }

    public bool IsRelease { get; init; }

    /// <summary>The repository that the holder wants to create.</summary>
    public string? Repository { get; init; }
}

/// <summary>The reply to a <see cref="RepositoryLockRequest"/>.</summary>
public sealed record RepositoryLockReply(bool IsGranted)
{
    /// <summary>The cluster has saved snapshots in that repository. If it does not exist, it has vanished.</summary>
    public bool WasUsed { get; init; }
}
