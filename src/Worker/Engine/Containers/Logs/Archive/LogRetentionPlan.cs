using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Logs.Archive;

/// <summary>The limits of a node's archive of logs.</summary>
public sealed record LogRetention
{
    public const int MaxTasksOfService = 10_000;

    /// <summary>A log is removed when its last line has this age.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromDays(7);

    /// <summary>For all services together.</summary>
    public long MaxBytes { get; init; } = 1L << 30;

    /// <summary>The reason that readers get for lines beyond <see cref="MaxBytes"/>.</summary>
    internal LogLoss Excess { get; init; } = LogLoss.OverSize;

    /// <summary>The end of a log is kept by copying it, which needs time and space.</summary>
    internal long MaxCopyBytes { get; init; } = 64 << 20;
}

/// <summary>Removes an archived log, or its beginning.</summary>
/// <param name="KeptBytes">The space for the log's end; 0: nothing stays.</param>
internal sealed record LogTrim(TaskLog Log, LogLoss Loss, long KeptBytes = 0);

/// <summary>
/// Decides which logs the archive gives up. The service that takes the most space loses first, so no service can take another's equal
/// share. A service loses the repetitions of its crash loops, then the beginnings of its long logs, then whole logs, and its crashes last.
/// </summary>
internal static class LogRetentionPlan
{
    /// <summary>The end of a log says why its task ended.</summary>
    internal const long MinKeptBytes = 256 << 10;

    /// <summary>Returns at most one step for each log.</summary>
    internal static List<LogTrim> Plan(IReadOnlyList<TaskLog> logs, LogRetention limits, DateTimeOffset now)
    {
        var steps = logs.Where(log => now - log.To > limits.MaxAge)
            .ToDictionary(log => log.Task.Id, log => new LogTrim(log, LogLoss.Expired));
        var services = logs.Where(log => !steps.ContainsKey(log.Task.Id)).GroupBy(log => log.Task.Service.Value, StringComparer.Ordinal)
            .Select(service => new ServiceShare([.. service], steps)).ToList();
        foreach (var service in services)
        {
            while (service.Count > LogRetention.MaxTasksOfService)
                service.RemoveNext(LogLoss.OverSize);
        }

        for (var excess = services.Sum(service => service.Bytes) - limits.MaxBytes; excess > 0;)
            excess -= services.MaxBy(service => service.Bytes)!.GiveUp(excess, limits);
        return [.. steps.Values];
    }

    private sealed class ServiceShare(List<TaskLog> logs, Dictionary<TaskId, LogTrim> steps)
    {
        private Queue<TaskLog>? removable, shortenable;

        internal long Bytes { get; private set; } = logs.Sum(log => log.Bytes);

        internal int Count => removable?.Count ?? logs.Count;

        private Queue<TaskLog> Removable => removable ??= new(logs.OrderBy(log => (int)log.Ending).ThenBy(log => log.To));

        private Queue<TaskLog> Shortenable => shortenable ??= new(logs.Where(log => log.Bytes >= 2 * MinKeptBytes).OrderBy(log => log.To));

        /// <summary>Plans one step, and returns the bytes that it frees.</summary>
        internal long GiveUp(long excess, LogRetention limits)
        {
            if (Removable.Peek().Ending == TaskEnding.Repeated || !Shortenable.TryDequeue(out var log))
                return RemoveNext(limits.Excess);
            if (steps.ContainsKey(log.Task.Id))
                return 0;

            // At least a half goes, so that a full archive does not copy the same log for each new task.
            var kept = Math.Max(MinKeptBytes, Math.Min(Math.Min(log.Bytes / 2, log.Bytes - excess), limits.MaxCopyBytes));
            return Add(new(log, limits.Excess, kept));
        }

        internal long RemoveNext(LogLoss loss) => Add(new(Removable.Dequeue(), loss));

        private long Add(LogTrim step)
        {
            var freed = (steps.GetValueOrDefault(step.Log.Task.Id)?.KeptBytes ?? step.Log.Bytes) - step.KeptBytes;
            steps[step.Log.Task.Id] = step;
            Bytes -= freed;
            return freed;
        }
    }
}
