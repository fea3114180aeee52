using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Shared.Model;

/// <summary>
/// Response of <c>GET /orch/usage/history</c>: series of the last week, with one value for each step from the same start.
/// </summary>
public sealed record UsageHistory
{
    public DateTimeOffset From { get; init; }
    public int StepSeconds { get; init; }

    /// <summary>In the order of the request: services, then routes, then nodes.</summary>
    public IReadOnlyList<SubjectHistory> Subjects { get; init => field = value ?? []; } = [];

    /// <summary>The deploys and the problems of the subjects in the period, the oldest first.</summary>
    public IReadOnlyList<HistoryMark> Marks { get; init => field = value ?? []; } = [];

    /// <summary>A sentence for each node whose part is missing.</summary>
    public IReadOnlyList<string> Missing { get; init => field = value ?? []; } = [];
}

/// <summary>The series of one service, route or node.</summary>
/// <param name="Series">By their names in <see cref="HistorySeries"/>. A step of which no node has a sample is null.</param>
public sealed record SubjectHistory(string Kind, string Name, IReadOnlyDictionary<string, IReadOnlyList<long?>> Series)
{
    public IReadOnlyDictionary<string, IReadOnlyList<long?>> Series { get; init; } =
        Series ?? ReadOnlyDictionary<string, IReadOnlyList<long?>>.Empty;
}

/// <summary>The names of series. Counts are sums over a step, and the others are means.</summary>
public static class HistorySeries
{
    public const string MilliCpus = nameof(MilliCpus), MemoryBytes = nameof(MemoryBytes), DiskBytes = nameof(DiskBytes);

    /// <summary>The limits of a service's tasks together, and the resources of a node.</summary>
    public const string MilliCpusLimit = nameof(MilliCpusLimit), MemoryLimitBytes = nameof(MemoryLimitBytes);
    public const string DiskLimitBytes = nameof(DiskLimitBytes);

    /// <summary>The tasks that have ended without being asked to, and the processes that were killed for memory.</summary>
    public const string Restarts = nameof(Restarts), OomKills = nameof(OomKills);

    public const string Requests = nameof(Requests), Errors = nameof(Errors);

    /// <summary>The time until the headers of a response. Null without requests.</summary>
    public const string MedianMicroseconds = nameof(MedianMicroseconds), P95Microseconds = nameof(P95Microseconds);
}

/// <summary>A new version of a service, or the period of a problem.</summary>
/// <param name="Key">The same for all marks of one problem or version.</param>
/// <param name="SubjectId">The id of the service or node.</param>
public sealed record HistoryMark(string Key, [property: JsonPropertyName("SubjectID")] string SubjectId, DateTimeOffset At, string Text)
{
    /// <summary>Null for a version.</summary>
    public ProblemSeverity? Severity { get; init; }

    /// <summary>The last time at which the problem was seen.</summary>
    public DateTimeOffset? Until { get; init; }
}
