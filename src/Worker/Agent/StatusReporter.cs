using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// Reports task states to the manager. It sends one report at a time, and changes during that go with the next one, only the newest state
/// of each task: no delay of a result, no flood when busy. A state that was not acknowledged is sent again, even if its task has left this
/// node: the manager forgets a task only after the report of its end, and ignores reports of tasks that it has forgotten.
/// </summary>
internal sealed class StatusReporter(IDispatcher dispatcher, AgentOptions options, TimeProvider time, ILogger log)
{
    /// <summary>The maximum number of updates in one report, because the size of a message is limited.</summary>
    private const int MaxBatchSize = 1000;

    /// <summary>
    /// Most tasks run within this time, and are reported once. The states before would each cost the managers a log entry, and the report
    /// that matters would wait behind them.
    /// </summary>
    private static readonly TimeSpan TransientDelay = TimeSpan.FromMilliseconds(250);

    private readonly Mailbox<Message> inbox = new(4096, OverflowPolicy.Wait);
    private readonly Dictionary<TaskId, ServiceTaskStatus> pending = [];

    /// <summary>The newest state of each task that is on this node.</summary>
    private readonly Dictionary<TaskId, ServiceTaskStatus> newest = [];
    private string? session;

    /// <summary>One of the pending states is final for now, although it comes before <c>running</c>.</summary>
    private bool isAwaited;

    internal ValueTask<bool> EnqueueAsync(TaskId task, ServiceTaskStatus status, CancellationToken stop) =>
        inbox.SendAsync(new Message(new TaskStatusUpdate { TaskId = task, Status = status }, null), stop);

    /// <summary>Reports a state at once: the task goes no further until the managers have acted on it.</summary>
    internal ValueTask<bool> EnqueueAwaitedAsync(TaskId task, ServiceTaskStatus status, CancellationToken stop) =>
        inbox.SendAsync(new Message(new TaskStatusUpdate { TaskId = task, Status = status }, null, IsAwaited: true), stop);

    /// <summary>Sends reports through this session from now on.</summary>
    internal ValueTask<bool> UseSessionAsync(string id, CancellationToken stop) => inbox.SendAsync(new Message(null, id), stop);

    /// <summary>
    /// Takes the complete set of a session, and reports again where the leader's state of a task is behind. Managers that were restored
    /// from a backup have forgotten what they acknowledged.
    /// </summary>
    internal ValueTask<bool> ResyncAsync(IReadOnlyList<TaskAssignment> all, CancellationToken stop) =>
        inbox.SendAsync(new Message(null, null) { Stored = all }, stop);

    /// <summary>The task has left this node. A state that is pending is still sent.</summary>
    internal ValueTask<bool> ForgetAsync(TaskId task, CancellationToken stop) =>
        inbox.SendAsync(new Message(null, null) { Removed = task }, stop);

    internal async Task RunAsync(CancellationToken stop)
    {
        var attempt = 0;
        do
        {
            Drain();
            while (session is { } id && pending.Count > 0)
            {
                await HoldAsync(stop);
                if (session != id)
                    continue;
                var sent = pending.Take(MaxBatchSize).ToArray();
                isAwaited = false;
                try
                {
                    await ReportAsync(id, sent, stop);
                    attempt = 0;
                }
                catch (Exception e) when (!stop.IsCancellationRequested)
                {
                    if (sent.Length > 1 && IsRefusal(e))
                        await ReportEachAsync(id, sent, stop);
                    var delay = options.Retry.Delay(++attempt, options.Jitter());
                    log.ReportFailed(sent.Length, e.Message, delay);
                    await PauseAsync(id, delay, stop);
                    if (session != id)
                        attempt = 0;
                }
            }
        }
        while (await inbox.Reader.WaitToReadAsync(stop));
    }

    /// <summary>The task is on its way and nothing is wrong.</summary>
    private static bool IsTransient(ServiceTaskStatus status) =>
        status is { State: <= TaskState.Starting, Err: null, NextAttempt: null }
            and ({ ContainerStatus: null } or { AwaitsListener: true });

    /// <summary>Waits while all pending states are transient, for <see cref="TransientDelay"/> at most.</summary>
    private Task HoldAsync(CancellationToken stop) =>
        WaitWhileAsync(() => !isAwaited && pending.Values.All(IsTransient), TransientDelay, stop);

    private async Task ReportAsync(string id, KeyValuePair<TaskId, ServiceTaskStatus>[] sent, CancellationToken stop)
    {
        await dispatcher.ReportAsync(
            new TaskStatusReport
            {
                NodeId = options.Node,
                SessionId = id,
                Updates = [.. sent.Select(s => new TaskStatusUpdate { TaskId = s.Key, Status = s.Value })],
            },
            stop);
        Drain();
        foreach (var (task, status) in sent)
        {
            if (pending.TryGetValue(task, out var now) && ReferenceEquals(now, status))
                pending.Remove(task);
        }
    }

    /// <summary>The manager rejects a report as a whole. Sent one by one, a rejected update does not hold back the others.</summary>
    private async Task ReportEachAsync(string id, KeyValuePair<TaskId, ServiceTaskStatus>[] sent, CancellationToken stop)
    {
        foreach (var one in sent)
        {
            try
            {
                await ReportAsync(id, [one], stop);
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                if (!IsRefusal(failure))
                    return;
                log.ReportRefused(one.Key, one.Value.State, failure.Message);
                log.Failures()?.Fail("reports", $"the manager rejects the report on task {one.Key}: {failure.Message}");
            }
        }
    }

    /// <summary>Whether the report failed because of its content, not because of the connection, the leader or the session.</summary>
    private static bool IsRefusal(Exception failure) => failure is RpcException
    {
        Status: RpcStatus.Unknown or RpcStatus.InvalidArgument or RpcStatus.ResourceExhausted or RpcStatus.OutOfRange or RpcStatus.Internal
    };

    /// <summary>Waits until the delay is over or there is another session, through which everything can be sent at once.</summary>
    private Task PauseAsync(string failed, TimeSpan delay, CancellationToken stop) => WaitWhileAsync(() => session == failed, delay, stop);

    private async Task WaitWhileAsync(Func<bool> condition, TimeSpan delay, CancellationToken stop)
    {
        Drain();
        if (!condition())
            return;
        using var deadline = new Deadline(delay, time, stop);
        try
        {
            do
                Drain();
            while (condition() && await inbox.Reader.WaitToReadAsync(deadline.Token));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The delay is over.
        }
    }

    private void Drain()
    {
        while (inbox.Reader.TryRead(out var message))
        {
            if (message.Update is { } update)
                pending[update.TaskId] = newest[update.TaskId] = update.Status;
            if (message.Removed is { } removed)
                newest.Remove(removed);
            foreach (var stored in message.Stored)
            {
                if (newest.TryGetValue(stored.Task.Id, out var status) && status.State > stored.Task.Status.State)
                    pending[stored.Task.Id] = status;
            }

            if (message.Session is { } id)
                session = id;
            isAwaited |= message.IsAwaited;
        }
    }

    private sealed record Message(TaskStatusUpdate? Update, string? Session, bool IsAwaited = false)
    {
        internal IReadOnlyList<TaskAssignment> Stored { get; init; } = [];

        internal TaskId? Removed { get; init; }
    }
}
