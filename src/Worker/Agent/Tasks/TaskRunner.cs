using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Verdicts;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Readiness;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>Runs one task on this node, as its only owner: brings the task to its desired state one step at a time.</summary>
internal sealed partial class TaskRunner(TaskRunnerServices services, TaskAssignment first)
{
    /// <summary>The maximum time that an unhealthy task waits until ports and names no longer lead to it.</summary>
    private static readonly TimeSpan DeregistrationTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The time between two reports of why a task does not get traffic yet.</summary>
    private static readonly TimeSpan NotReadyReportInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Large: one step may take as long as a pull or a grace period, and a full inbox would hold up the node's other tasks.
    /// </summary>
    private readonly Mailbox<TaskMessage> inbox = new(4096, OverflowPolicy.Wait);

    /// <summary>As of the time before the former task has stopped: a standby then still shows that it does not listen.</summary>
    private readonly bool mustListen = first.MustListen;
    private TaskAssignment assignment = first;
    private ServiceTaskStatus status = first.Task.Status;
    private TaskState desired = first.Task.DesiredState;
    private bool drains;
    private Task? watch;
    private TaskExit? pendingExit;
    private TaskHealth health = TaskHealth.Unchecked;
    private ReadinessVerdict readiness = ReadinessVerdict.From(first.Task);
    private ReadinessProbe? listening;
    private ReadinessUpdate? listenWait;
    private IReadOnlyList<string> listens = first.Task.Status.Listens;
    private PortMismatch? mismatch = first.Task.Status.PortMismatch;
    private Task? portWatch;
    private DateTimeOffset notReadyReportedAt;
    private bool started;
    private bool finished;

    internal TaskId Id { get; } = first.Task.Id;

    private string? NotReadyReason => health.IsPaused ? "not ready: its container is paused" : readiness.Reason;

    /// <summary>The addresses at which others reach the task.</summary>
    internal IReadOnlyCollection<string> Addresses { get; } = [.. first.Task.NetworksAttachments.SelectMany(a => a.Addresses)
        .Select(a => a.Split('/')[0])];

    /// <param name="drainFirst">The task got new connections until a moment ago.</param>
    internal ValueTask<bool> AssignAsync(TaskAssignment task, bool drainFirst, CancellationToken stop) =>
        inbox.SendAsync(new() { Assigned = task, DrainFirst = drainFirst }, stop);

    /// <summary>Removes the task's container, because the manager has forgotten the task.</summary>
    internal ValueTask<bool> RemoveAsync(CancellationToken stop) => inbox.SendAsync(new() { Removed = true }, stop);

    /// <summary>Takes steps until the task is removed, or a tool has stopped its container. All watches end with it.</summary>
    private async Task TakeStepsAsync(bool adopted, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            services.Records.Save(Current());
            if (adopted)
                await services.Reporter.EnqueueAsync(Id, Reported, stop); // the last state may never have been acknowledged
            var attempt = 0;
            while (!finished && !isStoppedByTool)
            {
                if (pendingExit is { } exit && !status.State.IsTerminal())
                    await ReportAsync(TaskOutcome.FromExit(exit, services.Time.GetUtcNow()), stop);
                pendingExit = null;
                var work = TaskStep.Next(
                    desired, status.State,
                    new ObservedContainer(started, watch is not null, health.State, hookState, listening is null, readiness.IsReady)
                    {
                        MayStartSlowly = ComposeRules.Has(assignment.ServiceLabels, ComposeRules.SlowStart) && !HangsOnKeptFiles,
                    });
                if (work == TaskAction.None)
                {
                    await ReportNotReadyAsync(stop);
                    if (health.OomKills > status.OomKills && !status.State.IsTerminal())
                        await ReportAsync(status with { OomKills = health.OomKills }, stop);
                    if (status.State == TaskState.Running && (!listens.SequenceEqual(status.Listens) || mismatch != status.PortMismatch))
                        await ReportAsync(status with { Listens = listens, PortMismatch = mismatch }, stop);
                    if (status.State == TaskState.Running)
                        portWatch ??= WatchPortsAsync(ends.Token);
                    if (!await inbox.Reader.WaitToReadAsync(stop))
                        return;
                }
                else
                {
                    try
                    {
                        await DoAsync(work, ends.Token);
                        attempt = 0;
                    }
                    catch (Exception e) when (!stop.IsCancellationRequested)
                    {
                        // The host failed, not the task. Stopping and removing are repeated until they succeed.
                        var delay = services.Options.Retry.Delay(++attempt, services.Options.Jitter());
                        services.Work.ReportFailure($"{work} of task {Id}", e);
                        await Task.Delay(delay, services.Time, stop);
                    }
                }

                Drain();
            }
        }
        finally
        {
            ends.Cancel();
            await EndHooksAsync();
            await Task.WhenAll(watch ?? Task.CompletedTask, portWatch ?? Task.CompletedTask)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            watch = portWatch = null; // after a failure the runner runs again
        }
    }

    private async Task DoAsync(TaskAction work, CancellationToken stop)
    {
        switch (work)
        {
            case TaskAction.Accept:
                await ReportAsync(TaskState.Accepted, "accepted", stop);
                break;
            case TaskAction.BeginPreparing:
                await ReportAsync(TaskState.Preparing, "preparing", stop);
                break;
            case TaskAction.Prepare:
                await PrepareAsync(stop);
                break;
            case TaskAction.BeginStarting:
                await BeginStartingAsync(stop);
                break;
            case TaskAction.Start:
                if (assignment.Task.Volumes is not null && !await CreateOnClusterVolumesAsync(stop))
                    break;
                if (mismatch is { IsWrongPort: true }) // the last daemon has held it back, and only the table can tell whether to go on
                    await services.Targets.WaitForFirstTableAsync(stop);
                await AttemptAsync(async () =>
                {
                    var start = await services.Executor.StartAsync(assignment, stop);
                    started = true;
                    status = status with { PortStatus = start.ChosenPorts, CleanStart = start.CleanStart ?? status.CleanStart };
                    keptFilesSince = start.HasKeptFiles ? start.At : null;
                    health = await HealthAsync(stop);
                    hookState = TaskHookPlan.AtStart(Hooks.PostStart.Count, status, start.Earlier);
                    listening = health.State == HealthState.Unchecked && readiness.IsReady // else its readiness check decides
                        ? await ReadinessProbe.BeginAsync(services, assignment with { MustListen = mustListen }, start.At, stop)
                        : null;
                    await ReportStartAsync(start.Container, stop);
                }, stop);
                break;
            case TaskAction.Watch:
                watch = Task.WhenAll(WatchAsync(stop), WatchHealthAsync(stop), WatchListeningAsync(stop), ReadinessCheckMonitor.WatchAsync(
                    services, assignment, readiness, now => inbox.SendAsync(new() { Readiness = now }, stop).AsTask(), stop));
                break;
            case TaskAction.BeginHooks:
                BeginHooks(stop);
                break;
            case TaskAction.EndHooks:
                hookState = HookState.Done;
                await ReportStartAsync(status.ContainerStatus, stop);
                break;
            case TaskAction.Run:
                await ReportRunningAsync(stop);
                break;
            case TaskAction.Fail:
                await FailAsync(stop);
                break;
            case TaskAction.Stop:
                await StopAsync(stop);
                break;
            case TaskAction.Remove:
                await services.Executor.RemoveAsync(assignment, stop);
                services.Records.Delete(Id);
                finished = true;
                break;
            case TaskAction.None:
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    /// <summary>Reports that the container has started. The task runs at once if there is nothing to wait for.</summary>
    private ValueTask<bool> ReportStartAsync(TaskContainerStatus? container, CancellationToken stop)
    {
        var runs = hookState == HookState.Done && health.State is HealthState.Unchecked or HealthState.Healthy && listening is null
            && readiness.IsReady && assignment.RoutePorts is null
            && ReadinessPlan.ChangedTargets(assignment.Task, services.Endpoints()).IsEmpty;
        var next = runs
            ? Status(TaskState.Running, "started")
            : Status(TaskState.Starting, hookState == HookState.Done ? "starting" : "running post_start hooks");
        return ReportAsync(next with { ContainerStatus = container }, stop);
    }

    /// <summary>
    /// Limits how many containers are created and started at once, so that a node can get a hundred tasks at the same time.
    /// </summary>
    private async Task AttemptAsync(Func<Task> work, CancellationToken stop)
    {
        await services.Slots.WaitAsync(stop);
        try
        {
            await work();
        }
        catch (TaskFailedException e)
        {
            await ReportAsync(TaskOutcome.Failure(status.State, e, services.Time.GetUtcNow()), stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            // Repeating after an unexpected failure would hide it, so the task fails with the reason, and the manager decides what follows.
            // The container may run.
            services.Work.ReportFailure($"creating or starting task {Id}", e);
            await services.Work.TryAsync($"stopping task {Id}", () => services.Executor.StopAsync(assignment, TimeSpan.Zero, stop), stop);
            await ReportAsync(TaskOutcome.Failure(status.State, new(e.Message, e), services.Time.GetUtcNow()), stop);
        }
        finally
        {
            services.Slots.Release();
        }
    }

    /// <summary>Reports why a task does not get traffic yet, but not after every probe.</summary>
    private async Task ReportNotReadyAsync(CancellationToken stop)
    {
        var now = services.Time.GetUtcNow();
        if (status.State is TaskState.Starting or TaskState.Running && (NotReadyReason is not null || status.NotReady))
        {
            if (status.Err != NotReadyReason)
                await ReportAsync(status.State, status.Message ?? "", stop);
            return;
        }

        var cause = listenWait is { IsOverdue: true } ? ProblemTypes.TaskNeverListens : TaskOutcome.CauseOfWait(health);
        if (status.State != TaskState.Starting || (TaskOutcome.NotYetHealthy(health) ?? listenWait?.WaitReason) is not { } waitReason
            || status.Err == waitReason
            || (status.Err is not null && status.Cause == cause.Code && now - notReadyReportedAt < NotReadyReportInterval))
            return;
        notReadyReportedAt = now;
        await ReportAsync(Status(TaskState.Starting, "starting").With(waitReason, cause), stop);
    }

    private async Task<TaskHealth> HealthAsync(CancellationToken stop)
    {
        await foreach (var now in services.Executor.WatchHealthAsync(assignment, stop))
            return now;
        return TaskHealth.Unchecked;
    }

    private async Task WatchHealthAsync(CancellationToken stop)
    {
        var wasPaused = health.IsPaused;
        await services.Work.UntilDoneAsync($"watching the health of task {Id}", async () =>
        {
            await foreach (var now in services.Executor.WatchHealthAsync(assignment, stop))
            {
                if (now != TaskHealth.Unchecked || wasPaused)
                    await inbox.SendAsync(new() { Health = now }, stop);
                wasPaused = now.IsPaused;
            }
        }, stop);
    }

    private async Task WatchListeningAsync(CancellationToken stop)
    {
        // The managers do not know an image's health check, so only its ports show them that such a task is a server.
        var mayBeImport = ComposeRules.Has(assignment.ServiceLabels, ComposeRules.OneShot) && !Completion.HasCheck(assignment.Task.Spec);
        if (health.State != HealthState.Unchecked && !mayBeImport)
            return;
        if (listening is { } wait)
            await PassOnAsync($"waiting until the program of task {Id} listens", wait.WatchAsync(stop));
        await PassOnAsync($"looking at the ports of task {Id}", PortDiscovery.WatchAsync(services, assignment, stop));

        Task PassOnAsync(string operation, IAsyncEnumerable<ReadinessUpdate> source) => services.Work.UntilDoneAsync(operation, async () =>
        {
            await foreach (var update in source)
                await inbox.SendAsync(new() { Listening = update }, stop);
        }, stop);
    }

    /// <summary>A program that has not followed its target port would refuse clients, even if it is healthy. It stays starting.</summary>
    private async Task ReportRunningAsync(CancellationToken stop)
    {
        var scan = new PortScan(null, []);
        await services.Work.TryAsync(
            $"comparing the ports of task {Id}", async () => scan = await PortMonitor.ScanAsync(services, assignment, stop), stop);
        mismatch = scan.Mismatch;
        if (mismatch is not { IsOnFormerTarget: true })
        {
            listens = listens.Count > 0 ? listens : scan.Listens;
            await ReportAsync(TaskState.Running, "started", stop);
            return;
        }

        if (mismatch != status.PortMismatch || status.AwaitsListener)
            await ReportAsync(Status(TaskState.Starting, "starting").With(mismatch.Describe(), ProblemTypes.TaskWrongPort), stop);
        await Task.Delay(ReadinessProbe.WrongPortInterval, services.Time, stop);
    }

    private Task WatchPortsAsync(CancellationToken stop) => services.Work.UntilDoneAsync(
        $"comparing the ports of task {Id}",
        () => PortMonitor.WatchAsync(
            services, () => assignment, mismatch, now => inbox.SendAsync(new() { Scan = now }, stop).AsTask(), stop),
        stop);

    private async Task WatchAsync(CancellationToken stop)
    {
        await services.Work.UntilDoneAsync($"waiting for the end of task {Id}", async () =>
        {
            var exit = await services.Executor.WaitAsync(assignment, stop);
            await inbox.SendAsync(new() { Exit = exit }, stop);
        }, stop);
    }

    private void Drain()
    {
        while (inbox.Reader.TryRead(out var message))
        {
            if (message.Assigned is { } next)
            {
                // What was observed here is newer than what the manager has stored.
                (var before, assignment) = (assignment, next);
                services.Targets.FollowRoutes(before, next);
                desired = (TaskState)Math.Max((int)desired, (int)next.Task.DesiredState);
                drains |= message.DrainFirst;
                services.Records.Save(Current());
            }

            if (message.Removed)
                desired = TaskState.Remove;
            if (message.Health is { } now)
                health = now;
            readiness = message.Readiness ?? readiness;
            if (message.Exit is { IsTemporary: true } stopped)
                (isStoppedByTool, status) = (true, status with { ContainerStatus = stopped.Container });
            else if (message.Exit is { } exit)
                pendingExit = exit;
            if (message.Listening is { } update)
                (listening, listenWait) = (update.WaitReason is null ? null : listening, update);
            if ((message.Listening?.Ports ?? message.Scan?.Listens) is { Count: > 0 } ports)
                listens = ports;
            if (message.Scan is not null || message.Listening is { Mismatch: not null })
                mismatch = message.Scan?.Mismatch ?? message.Listening?.Mismatch;
            if (message.Hooks is { } end)
                (hookState, hookFailure) = (end.Failure is null ? HookState.Succeeded : HookState.Failed, end.Failure);
            if (message.Image is { } image)
                imageWait = image.Wait;
        }
    }

    private ServiceTaskStatus Status(TaskState state, string message) => new()
    {
        Timestamp = services.Time.GetUtcNow(),
        State = state,
        Message = message,
        ContainerStatus = status.ContainerStatus,
        Err = state is TaskState.Starting or TaskState.Running ? NotReadyReason : null,
        NotReady = state is TaskState.Starting or TaskState.Running && NotReadyReason is not null,
        IsPaused = state == TaskState.Running && health.IsPaused,
        OomKills = Math.Max(status.OomKills, health.OomKills),
        RunsHooks = state == TaskState.Starting && hookState != HookState.Done,
        AwaitsListener = state == TaskState.Starting && hookState == HookState.Done && listening is not null,
        Listens = listens,
        PortMismatch = state.IsTerminal() ? null : mismatch,
        PortStatus = state.IsTerminal() ? null : status.PortStatus,
    };

    private ValueTask<bool> ReportAsync(TaskState state, string message, CancellationToken stop) =>
        ReportAsync(Status(state, message), stop);

    private ValueTask<bool> ReportAsync(ServiceTaskStatus next, CancellationToken stop)
    {
        services.Options.Incidents?.Count(assignment.Task, status, next);
        services.Options.ImageRepairs?.Observe(assignment.Task, next);
        status = next.CleanStart == status.CleanStart ? next : next with { CleanStart = status.CleanStart };
        // The other states last milliseconds and can be read from the container again. Its hooks and a wrong port cannot.
        if (next.State is TaskState.Ready or TaskState.Running || next.State.IsTerminal() || Hooks.PostStart.Count > 0
            || next.PortMismatch is not null || stateAtStop is not null)
            services.Records.Save(Current());
        if (next.Err is { } reason)
            services.Log.TaskEnded(Id, TaskContainerPlan.NameOf(assignment.Task), next.State, reason);
        else
            services.Log.TaskStateChanged(Id, TaskContainerPlan.NameOf(assignment.Task), next.State);
        return next.State == TaskState.Ready && desired == TaskState.Ready // the slot's old task is stopped on this report
            ? services.Reporter.EnqueueAwaitedAsync(Id, next, stop)
            : services.Reporter.EnqueueAsync(Id, Reported, stop);
    }

    private TaskAssignment Current() => assignment with { Task = assignment.Task with { Status = Reported, DesiredState = desired } };
}
