namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// Takes the place of a sender's own freeze when several volumes need one instant. It returns when the senders of all of them have called
/// it and all writers are frozen, so the caller must hold no lock that another copy needs. Several senders of a volume may share it.
/// </summary>
public delegate Task<ActiveFreeze> SharedFreeze(CancellationToken cancel);

/// <summary>One sender's part in a <see cref="SharedFreeze"/>.</summary>
/// <param name="EndAsync">Must be called once, with the reason if the sender has failed. It returns after the thaw.</param>
public sealed record ActiveFreeze(DateTimeOffset SnapshotTime, Func<string?, Task<FreezeOutcome>> EndAsync);

/// <summary>The end of a <see cref="SharedFreeze"/>.</summary>
/// <param name="Failure">The reason of the first sender that has failed. No sender may then use the instant.</param>
public sealed record FreezeOutcome(TimeSpan Duration, string? Failure);
