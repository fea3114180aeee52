using System.Globalization;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Logs;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Logs.Archive;

/// <summary>The way in which a task ended. A full archive gives up logs in this order. The numbers are stored.</summary>
internal enum TaskEnding
{
    /// <summary>A further failure of a crash loop.</summary>
    Repeated = 0,
    Normal = 1,

    /// <summary>A single crash, or the first failure of a crash loop.</summary>
    Failed = 2,
}

/// <summary>The reason why lines are gone. The numbers are stored.</summary>
internal enum LogLoss
{
    None = 0,
    Rotated = 1,
    Expired = 2,
    OverSize = 3,
    DiskFull = 4,
    NotArchived = 5,
}

/// <summary>The log of one task on this host, in its container or in the archive.</summary>
/// <param name="Path">The newest file.</param>
internal sealed record TaskLog(ArchivedTask Task, string Path, LogFormat Format)
{
    /// <summary>The name of the newest file in an archived log's folder.</summary>
    internal const string FileName = "log";

    /// <summary>A log of one file takes at most this much space beyond its length: its folder, and the rest of its last block.</summary>
    internal const int MaxOverhead = 2 * BlockBytes;

    private const int BlockBytes = 4096;

    /// <summary>No line is older.</summary>
    internal DateTimeOffset From { get; init; }

    /// <summary>No line is newer.</summary>
    internal DateTimeOffset To { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>The space that the archived log takes, with its folder.</summary>
    internal long Bytes { get; init; }

    internal TaskEnding Ending { get; init; } = TaskEnding.Normal;

    /// <summary>The reason why the log no longer has its beginning.</summary>
    internal LogLoss Cut { get; init; }

    internal string Folder => System.IO.Path.GetDirectoryName(Path)!;

    /// <summary>Null if the container is not a task's, or keeps no log that can be read.</summary>
    internal static TaskLog? Create(ContainerDirectory directory, StoredContainer container, StoredState state)
    {
        var labels = container.Config.Labels;
        var (task, service) = (labels.GetValueOrDefault(TaskLabels.TaskId), labels.GetValueOrDefault(TaskLabels.ServiceId));
        if (!IsId(task) || !IsId(service) || !LogPlan.IsReadable(container.HostConfig.LogConfig))
            return null;
        var slot = labels.GetValueOrDefault(TaskLabels.TaskName)?.Split('.') is [.., var number, _] ? Number(number) : null;
        var iteration = Number(labels.GetValueOrDefault(TaskLabels.JobIteration));
        var target = LogPlan.TargetFor(directory, container);
        return new(new(new(task!), new(service!), int.CreateSaturating(slot ?? 0), (ulong)(iteration ?? 0)), target.Path, target.Format)
        {
            From = container.Created,
            Ending = EndingOf(state, followsFailure: labels.ContainsKey(TaskLabels.EarlierFailures)),
            Cut = LogRotation.HasDiscarded(target.Path) ? LogLoss.Rotated : LogLoss.None,
        };
    }

    /// <summary>Reads what <see cref="Under"/> has written into a folder's name. Null: the folder is not a complete log.</summary>
    internal static TaskLog? Parse(string folder)
    {
        var parts = System.IO.Path.GetFileName(folder).Split('.');
        if (parts.Skip(1).Select(Number).ToArray() is not
            [{ } slot, { } iteration, { } format, { } from, { } to, { } bytes, { } ending, { } cut] || !IsId(parts[0])
            || TimeOf(from) is not { } first || TimeOf(to) is not { } last)
            return null;
        var service = System.IO.Path.GetFileName(System.IO.Path.GetDirectoryName(folder))!;
        var task = new ArchivedTask(new(parts[0]), new(service), (int)slot, (ulong)iteration);
        return new(task, System.IO.Path.Combine(folder, FileName), (LogFormat)format)
        {
            From = first, To = last, Bytes = bytes, Ending = (TaskEnding)ending, Cut = (LogLoss)cut,
        };
    }

    internal static long SpaceFor(IEnumerable<long> fileLengths) =>
        BlockBytes + fileLengths.Sum(length => (length + BlockBytes - 1) / BlockBytes * BlockBytes);

    internal static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    internal static DateTimeOffset? TimeOf(long? ticks) =>
        ticks <= DateTimeOffset.MaxValue.UtcTicks ? new DateTimeOffset(ticks.Value, TimeSpan.Zero) : null;

    /// <summary>The log at its place in the archive.</summary>
    internal TaskLog Under(string root) => this with
    {
        Path = System.IO.Path.Combine(root, Task.Service.Value, FormattableString.Invariant(
            $"{Task.Id}.{Task.Slot}.{Task.Iteration}.{(int)Format}.{From.UtcTicks}.{To.UtcTicks}.{Bytes}.{(int)Ending}.{(int)Cut}"),
            FileName),
    };

    private static TaskEnding EndingOf(StoredState state, bool followsFailure)
    {
        var isUnhealthy = state.Health?.Status == HealthStatus.Unhealthy;
        if (state.StoppedByUser && !isUnhealthy)
            return TaskEnding.Normal;
        return followsFailure && state.FinishedAt - state.StartedAt < FailureStreak.Window ? TaskEnding.Repeated
            : state.ExitCode != 0 || isUnhealthy ? TaskEnding.Failed
            : TaskEnding.Normal;
    }

    /// <summary>Ids become names of folders, and any container can have the labels.</summary>
    private static bool IsId(string? text) => text is { Length: > 0 and <= 64 } && text.All(char.IsAsciiLetterOrDigit);
}
