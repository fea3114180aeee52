namespace Orchestrator.Shared.Model.Volumes;

/// <summary>
/// The leader's permission for a primary to write without a lease. No standby takes over by itself until the waiver has left the record.
/// </summary>
public sealed record LeaseWaiver
{
    /// <summary>The primary needs a lease again, but may not have read that yet. It confirms this very time.</summary>
    public DateTimeOffset? EndedAt { get; init; }
}
