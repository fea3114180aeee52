namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// The outage status of the journal's server: whether writes wait for it. The journal's thread sets it, and anybody may read it.
/// </summary>
internal sealed class JournalOutage
{
    private volatile string? reason;

    /// <summary>A message for the operator; null: the server takes writes.</summary>
    internal string? Reason { get => reason; set => reason = value; }
}
