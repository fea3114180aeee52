using System.Diagnostics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Engine.Containers.Logs.Archive;

/// <summary>
/// Serves this host's archive, and with it the containers of the same tasks: a task's container outlasts its record for a moment, or for
/// as long as the host has no manager.
/// </summary>
/// <param name="containersRoot"><c>DATA-ROOT/containers</c>.</param>
internal sealed class HostArchivedLogs(TaskLogArchive archive, Func<IReadOnlyList<ContainerSnapshot>> containers, string containersRoot)
    : IArchivedLogs
{
    public async Task<ArchiveSummary> DescribeAsync(ArchiveQuery query, CancellationToken stop)
    {
        var logs = Select(query);
        var gaps = query.Lines.HasPeriod() && query.TaskPrefix is null ? archive.GapsOf(query.Service) : [];

        // Finding the first line may unpack a file, so the search ends with the first gap of each kind in the period.
        foreach (var cut in logs.Where(log => log.Cut != LogLoss.None && query.Lines.HasPeriod()).OrderByDescending(log => log.To))
        {
            if (!gaps.Exists(gap => gap.Loss == cut.Cut && query.Lines.Overlaps(gap.From, gap.To)))
                gaps.Add(new(cut.Cut, logs.Where(log => log.Cut == cut.Cut).Min(log => log.From), await FindBeginningAsync(cut, stop)));
        }

        return new()
        {
            Sample = Unrecorded(logs, query).FirstOrDefault()?.Task,
            Gaps = [.. gaps.Where(gap => query.Lines.Overlaps(gap.From, gap.To))
                .Select(gap => new LogGap(gap.From, gap.To, Reason(gap.Loss)))],
        };
    }

    public IAsyncEnumerable<ArchivedLine> ReadAsync(ArchiveQuery query, CancellationToken stop) =>
        new TaskLogMerge(Current).ReadAsync(Unrecorded(Select(query), query), query.Lines, stop);

    private static List<TaskLog> Unrecorded(List<TaskLog> logs, ArchiveQuery query)
    {
        HashSet<TaskId> recorded = [.. query.Recorded];
        return logs.FindAll(log => !recorded.Contains(log.Task.Id));
    }

    private static string Reason(LogLoss loss) => loss switch
    {
        LogLoss.Rotated => "their task's log was rotated (the log options max-size and max-file)",
        LogLoss.Expired => "they expired (the daemon's task-logs.max-age)",
        LogLoss.OverSize => "the service had more logs than its share of the node (the daemon's task-logs.max-size)",
        LogLoss.DiskFull => "the node's disk was filling",
        LogLoss.NotArchived => "the node could not store them",
        _ => throw new UnreachableException(),
    };

    private TaskLog Current(TaskLog log) => archive.Find(log.Task.Id) ?? log;

    /// <summary>Containers are listed first: a log enters the archive before its container goes, so no log is missed.</summary>
    private List<TaskLog> Select(ArchiveQuery query)
    {
        var ofContainers = containers()
            .Where(one => one.State.StartedAt is not null && one.Container.Config.Labels is var labels
                && Matches(labels.GetValueOrDefault(TaskLabels.ServiceId), labels.GetValueOrDefault(TaskLabels.TaskId)))
            .Select(one => TaskLog.Create(new(containersRoot, one.Id), one.Container, one.State)).OfType<TaskLog>().ToList();
        return
        [
            .. archive.List().Where(log => Matches(log.Task.Service.Value, log.Task.Id.Value)).Concat(ofContainers)
                .DistinctBy(log => log.Task.Id.Value, StringComparer.Ordinal)
                .Where(log => (query.Iteration == 0 || log.Task.Iteration == query.Iteration) && query.Lines.Overlaps(log.From, log.To)),
        ];

        bool Matches(string? service, string? task) => query.TaskPrefix is { } prefix
            ? task?.StartsWith(prefix, StringComparison.Ordinal) == true
            : service == query.Service.Value;
    }

    /// <summary>The time of the log's oldest line. A log whose only file was just rotated away has no line, and was written then.</summary>
    private async Task<DateTimeOffset> FindBeginningAsync(TaskLog log, CancellationToken stop)
    {
        await foreach (var record in TaskLogMerge.ReadAsync(Current(log), new LogQuery(), stop))
            return record.Time;
        return new DateTimeOffset(File.GetLastWriteTimeUtc(log.Path));
    }
}
