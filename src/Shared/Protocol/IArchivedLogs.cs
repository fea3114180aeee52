using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Protocol;

/// <summary>Reads the logs that a node has of tasks whose records the cluster has deleted.</summary>
/// <remarks>Both calls throw <see cref="NodeSilentException"/> if the node does not respond.</remarks>
public interface IArchivedLogs
{
    Task<ArchiveSummary> DescribeAsync(ArchiveQuery query, CancellationToken stop);

    /// <summary>Yields the lines in order of time. <see cref="LogQuery.Tail"/> counts the lines of all these tasks together.</summary>
    IAsyncEnumerable<ArchivedLine> ReadAsync(ArchiveQuery query, CancellationToken stop);
}

/// <summary>Selects tasks on one node, and a part of their logs.</summary>
public sealed record ArchiveQuery
{
    public NodeId Node { get; init; }

    /// <summary>Not read if <see cref="TaskPrefix"/> is set.</summary>
    public ServiceId Service { get; init; }

    /// <summary>The beginning of a task's id.</summary>
    public string? TaskPrefix { get; init; }

    /// <summary>The iteration of a job's run; 0: all runs.</summary>
    public ulong Iteration { get; init; }

    /// <summary>The tasks that have a record. Their lines come from <see cref="ITaskLogs"/>, so only their gaps are wanted.</summary>
    public IReadOnlyList<TaskId> Recorded { get; init => field = value ?? []; } = [];

    public LogQuery Lines { get => field ?? new(); init; } = new();
}

/// <summary>The identity of a task, as its node keeps it with the log.</summary>
/// <param name="Slot">0 for a task of a global service.</param>
/// <param name="Iteration">0 unless the task is a job's.</param>
public sealed record ArchivedTask(TaskId Id, ServiceId Service, int Slot, ulong Iteration);

/// <summary>A line and the task that wrote it.</summary>
public sealed record ArchivedLine(ArchivedTask Task, LogRecord Record);

/// <summary>A period of which a node has deleted lines.</summary>
/// <param name="Reason">A clause that names the limit.</param>
public sealed record LogGap(DateTimeOffset From, DateTimeOffset To, string Reason);

/// <summary>The result of an <see cref="ArchiveQuery"/> without its lines.</summary>
public sealed record ArchiveSummary
{
    /// <summary>A task whose log may have selected lines; null if the node has no such log.</summary>
    public ArchivedTask? Sample { get; init; }

    /// <summary>The gaps in the selected period.</summary>
    public IReadOnlyList<LogGap> Gaps { get; init => field = value ?? []; } = [];
}
