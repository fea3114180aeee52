using System.Diagnostics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Bench.Scale.Agents;

/// <summary>
/// The tasks of one simulated node, which outlast its sessions. A starting task takes its next step when its last one is acknowledged.
/// </summary>
internal sealed class NodeTasks(NodeId node, AgentContext context) : IDisposable
{
    /// <summary>The same as a real agent's.</summary>
    private const int MaxBatchSize = 1000;

    private readonly Lock guard = new();
    private readonly Dictionary<TaskId, SimulatedTask> tasks = [];
    private readonly HashSet<SimulatedTask> unreported = [];
    private readonly Queue<(SimulatedTask Task, long Since)> stopping = [];
    private readonly SemaphoreSlim changed = new(0);
    private bool hasSampledTasks;

    /// <summary>The samples for a heartbeat. Each task wavers between 0.4 and 0.5 CPUs.</summary>
    internal LoadReport? Sample()
    {
        lock (guard)
        {
            return !hasSampledTasks ? null : new()
            {
                Tasks = [.. tasks.Values.Where(t => t is { IsSampled: true, State: TaskState.Running })
                    .Select(t => new TaskLoad(t.Id, 400 + (int)(100 * Chance.Fraction()), 64 << 20))],
            };
        }
    }

    /// <summary>The tasks that have not ended.</summary>
    internal List<(TaskId Id, TaskState State)> ListLive()
    {
        lock (guard)
            return [.. tasks.Values.Where(t => !t.State.IsTerminal()).Select(t => (t.Id, t.State))];
    }

    internal void Apply(Assignments message)
    {
        lock (guard)
        {
            foreach (var assignment in message.Tasks)
            {
                var assigned = assignment.Task;
                if (!tasks.TryGetValue(assigned.Id, out var task))
                {
                    tasks[assigned.Id] = task = new(assigned);
                    context.Assigned.Add();
                    context.Ledger?.Assigned(node, assigned);
                }
                else if (message.Complete)
                    context.Ledger?.CheckStored(assigned, task.Stored);

                hasSampledTasks |= task.IsSampled = assignment.IsSampled;
                task.Desired = (TaskState)Math.Max((int)task.Desired, (int)assigned.DesiredState);
                Advance(task);
            }

            foreach (var id in message.Complete ? [.. tasks.Keys.Except(message.Tasks.Select(t => t.Task.Id))] : message.RemovedTasks)
                Remove(id);
        }
    }

    /// <summary>Lets so many of the running tasks fail, chosen at random, and returns how many did.</summary>
    internal int Fail(int count)
    {
        lock (guard)
        {
            var failing = tasks.Values.Where(t => t.State == TaskState.Running).OrderBy(_ => Chance.Fraction()).Take(count).ToList();
            failing.ForEach(task => Enter(task, TaskState.Failed));
            return failing.Count;
        }
    }

    /// <summary>Waits until there are states to report. They are returned again until they are acknowledged.</summary>
    internal async ValueTask<TaskStatusUpdate[]> NextReportAsync(CancellationToken stop)
    {
        while (true)
        {
            TimeSpan wait;
            lock (guard)
            {
                wait = FinishStops();
                if (unreported.Count > 0)
                {
                    var now = TimeProvider.System.GetUtcNow();
                    var batch = unreported.Take(MaxBatchSize);
                    return [.. batch.Select(t => new TaskStatusUpdate { TaskId = t.Id, Status = t.BuildStatus(now) })];
                }
            }

            await changed.WaitAsync(wait, stop);
        }
    }

    internal void Acknowledge(TaskStatusUpdate[] updates)
    {
        lock (guard)
        {
            foreach (var update in updates)
            {
                if (!tasks.TryGetValue(update.TaskId, out var task))
                    continue;
                task.Stored = update.Status.State;
                if (task.Stored == task.State)
                    unreported.Remove(task);
                if (task.IsKnownToRun)
                {
                    context.AddRunning(1);
                    if (context.Awaited.TryGetValue(task.Service, out var awaited))
                        awaited.TrySetResult();
                }

                Advance(task);
            }
        }
    }

    public void Dispose() => changed.Dispose();

    private void Advance(SimulatedTask task)
    {
        if (task.State.IsTerminal() || task.IsStopping)
            return;
        if (task.Desired > TaskState.Running)
        {
            context.Stopped.Add();
            task.IsStopping = true;
            stopping.Enqueue((task, Stopwatch.GetTimestamp()));
            Wake();
        }
        else if (task.State < task.Desired && task.State == task.Stored)
            Enter(task, (TaskState)Math.Min((int)context.StartStates.First(state => state > task.State), (int)task.Desired));
    }

    /// <summary>Ends the tasks whose stop time is over, and returns the time until the next one's is.</summary>
    private TimeSpan FinishStops()
    {
        while (stopping.TryPeek(out var first))
        {
            if (context.StopTime - Stopwatch.GetElapsedTime(first.Since) is { Ticks: > 0 } left)
                return left + TimeSpan.FromMilliseconds(1); // a wait is rounded down to milliseconds
            stopping.Dequeue();
            if (!first.Task.State.IsTerminal())
                Enter(first.Task, TaskState.Shutdown);
        }

        return Timeout.InfiniteTimeSpan;
    }

    private void Remove(TaskId id)
    {
        if (!tasks.Remove(id, out var task))
            return;
        if (!task.State.IsTerminal())
        {
            if (!task.IsStopping)
                context.Stopped.Add();
            Enter(task, TaskState.Shutdown);
        }

        unreported.Remove(task);
    }

    private void Enter(SimulatedTask task, TaskState state)
    {
        if (task.IsKnownToRun)
            context.AddRunning(-1);
        task.State = state;
        context.Ledger?.Entered(task.Id, state);
        unreported.Add(task);
        Wake();
    }

    private void Wake()
    {
        if (changed.CurrentCount == 0)
            changed.Release();
    }
}
