using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>The location of a journal, and the settings for opening it.</summary>
public sealed record JournalOptions
{
    /// <summary>
    /// The journal's directory on this host. It holds the keys and, unless a server is used, the SQLite file. Created if missing.
    /// </summary>
    public required string Directory { get; init; }

    /// <summary>Identifies the journal's manager: the node's id and the member number. A server keeps many journals in one table.</summary>
    public required string PersistenceId { get; init; }

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Receives how long each transaction takes, with its sync to disk.</summary>
    internal Histogram Commits { get; init; } = new(Histogram.DiskBuckets);

    internal JournalOutage Outage { get; init; } = new();

    /// <summary><c>postgres://…</c> or <c>mysql://…</c>; null: SQLite in the directory. It may hold a password: never shown.</summary>
    internal string? Server { get; init; }

    /// <summary>32 bytes, or null when the operator has given none.</summary>
    internal byte[]? UnlockKey { get; init; }

    /// <summary>The time for which writes wait for an unreachable server before the manager stops.</summary>
    internal TimeSpan ServerTimeout
    {
        get;
        init => field = value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Makes renames in a directory durable (fsync of the directory). The daemon sets it, because the manager makes no system calls of its
    /// own.
    /// </summary>
    internal Action<string> SyncDirectory { get; init; } = static _ => { };

    internal ILogger Log { get; init; } = NullLogger.Instance;

    public override string ToString() => $"journal of {PersistenceId} in {Directory}";
}
