namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Whether writes wait for the journal's server. The journal's thread sets it, and anybody may read it.</summary>
internal sealed class JournalOutage
{
    private volatile string? reason;

    /// <summary>A sentence for the operator; null: the server takes writes.</summary>
    internal string? Reason { get => reason; set => reason = value; }
}
