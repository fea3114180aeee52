using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Worker.Agent.Load;

/// <summary>Runs the commands of the metrics that the leader has ordered in this node's tasks, each at its own pace.</summary>
/// <param name="load">Receives the results.</param>
internal sealed class MetricReader(ITaskExecutor executor, LoadReporter load, LoopServices loop)
{
    /// <summary>From the end of one run to the start of the next.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Below the default timeout of a check, which would end the command with a message about health.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly LoopWork work = new("metrics", loop.Time, loop.Log);
    private readonly AsyncSignal changed = new();
    private volatile ImmutableDictionary<TaskId, TaskAssignment> tasks = [];

    /// <summary>For the agent's loop.</summary>
    internal void Follow(Assignments message)
    {
        var next = message.Complete ? tasks.Clear() : tasks;
        foreach (var task in message.Tasks)
            next = task.Metrics is null ? next.Remove(task.Task.Id) : next.SetItem(task.Task.Id, task);
        if (next.IsEmpty && tasks.IsEmpty)
            return;
        tasks = next.RemoveRange(message.RemovedTasks);
        changed.NotifyAll();
    }

    /// <summary>Runs until cancelled.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        await using var workers = new KeyedWorkers<Reading>(stop);
        while (true)
        {
            var known = tasks;
            var readings = known.SelectMany(task => task.Value.Metrics!.Select(order => new Reading(task.Key, order)))
                .OrderBy(reading => reading.Order.ServiceId).ToList();
            await workers.KeepOnlyAsync(readings, (reading, ends) => RepeatAsync(known[reading.Task], reading.Order, ends));
            await changed.UntilAsync(() => !ReferenceEquals(known, tasks), stop);
        }
    }

    private Task RepeatAsync(TaskAssignment task, MetricOrder order, CancellationToken stop) =>
        work.UntilDoneAsync($"reading the metric of service {order.ServiceId}", async () =>
        {
            try
            {
                for (; ; await Task.Delay(Interval, loop.Time, stop))
                {
                    var (value, error) = await ReadAsync(task, order, stop);
                    load.SetMetric(order.ServiceId, new(order.ServiceId, task.Task.Id, value, error));
                }
            }
            finally
            {
                // The leader must not get the last number for ever.
                load.SetMetric(order.ServiceId, null);
            }
        }, stop);

    private async Task<(double? Value, string? Error)> ReadAsync(TaskAssignment task, MetricOrder order, CancellationToken stop)
    {
        using var deadline = new Deadline(Timeout, loop.Time, stop);
        try
        {
            return MetricOutputPlan.Read(await executor.RunMetricAsync(task, VolumeLabels.ParseCommand(order.Command), deadline.Token));
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            return (null, FormattableString.Invariant($"its command was killed after {Timeout.TotalSeconds} s"));
        }
    }

    private sealed record Reading(TaskId Task, MetricOrder Order);
}
