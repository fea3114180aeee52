using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>One version in the response of <c>GET /orch/services/{id}/history</c> or <c>GET /orch/stacks/{name}/history</c>.</summary>
public sealed record HistoryEntry
{
    /// <summary>From 1. A number is never used again, and a rollback makes a new version.</summary>
    public int Number { get; init; }
    public DateTimeOffset At { get; init; }

    /// <summary>The client that made it. Null for an automatic rollback, and for a version that is older than the history.</summary>
    public string? By { get; init; }
    public RevisionCause Cause { get; init; }

    /// <summary>The version that a rollback went back to, if the history had it.</summary>
    public int? RestoredNumber { get; init; }

    /// <summary>The commit that was deployed; for a rollback, the commit of the restored version. Null for other changes.</summary>
    public GitCommit? Commit { get; init; }

    /// <summary>Null for a service's version.</summary>
    public VersionKind? Kind { get; init; }

    /// <summary>It has changed only settings that a rollback keeps. Released clients cannot read another <see cref="Kind"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasOnlySettings { get; init; }

    /// <summary>Null for a service's version, and for one that an older release has recorded.</summary>
    public VersionVerdict? Verdict { get; init; }

    /// <summary>The differences from the version before it.</summary>
    public IReadOnlyList<PlannedChange> Changes { get; init => field = value ?? []; } = [];
}

/// <summary>The kind of change that made a version of a service or a stack.</summary>
[JsonNames]
public enum RevisionCause
{
    [JsonStringEnumMemberName("create")] Create,
    [JsonStringEnumMemberName("update")] Update,
    [JsonStringEnumMemberName("rollback")] Rollback,
    [JsonStringEnumMemberName("automatic_rollback")] AutomaticRollback,
}

/// <summary>The part of a stack in which a version differs from the one before it.</summary>
[JsonNames]
public enum VersionKind
{
    /// <summary>Its code, settings, secrets or configs.</summary>
    [JsonStringEnumMemberName("release")] Release,
    [JsonStringEnumMemberName("scaling")] Scaling,
    [JsonStringEnumMemberName("restart")] Restart,
}

/// <summary>The result of the change that made a version of a stack.</summary>
[JsonNames]
public enum VersionVerdict
{
    /// <summary>It is under way, or was when the next change came.</summary>
    [JsonStringEnumMemberName("unfinished")] Unfinished,
    [JsonStringEnumMemberName("worked")] Worked,
    [JsonStringEnumMemberName("failed")] Failed,
}
