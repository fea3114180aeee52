using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>
/// The cluster's record of a migration: a job that runs before its stack's deploy, or a service whose completion others await.
/// </summary>
public sealed record MigrationStatus
{
    /// <summary>The migration had succeeded at this log index. Tasks of versions up to that index do not wait for a later run.</summary>
    public ulong SucceededUpTo { get; init; }

    /// <summary>Set while the migration gets no task, until a deploy or a request runs it again.</summary>
    public MigrationHold? Hold { get; init; }

    /// <summary>The reason why the cluster has stopped the run, until a deploy has recorded it as its failure.</summary>
    public string? StopReason { get; init; }

    /// <summary>Set from the time at which its database has gone back to before its last run, until its next run.</summary>
    public MigrationDue? Due { get; init; }
}

/// <param name="Volume">The volume that has older data.</param>
/// <param name="IsAutomatic">
/// The leader runs the migration by itself, as after a failover. A person who restores a volume may want to undo the migration, or to load
/// a dump first.
/// </param>
public sealed record MigrationDue(string Volume, bool IsAutomatic);

[JsonNames]
public enum MigrationHold
{
    /// <summary>The spec has had its run: a rollback has brought the spec back, or only its secrets have changed.</summary>
    [JsonStringEnumMemberName("completed")] Completed,

    /// <summary>The spec has failed its deploy. The next deploy runs it again.</summary>
    [JsonStringEnumMemberName("failed")] Failed,
}
