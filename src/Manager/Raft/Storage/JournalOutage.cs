namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// Whether writes wait for the journal's server, or for space on its disk. The journal's thread sets it, and anybody may read it.
/// </summary>
internal sealed class JournalOutage
{
    private readonly TaskCompletionSource began = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? reason;

    /// <summary>A message for the operator; null: the journal takes writes.</summary>
    internal string? Reason => reason;

    /// <summary>Completes with the first outage.</summary>
    internal Task Began => began.Task;

    internal void Begin(string message)
    {
        reason = message;
        began.TrySetResult();
    }

    internal void End() => reason = null;
}
