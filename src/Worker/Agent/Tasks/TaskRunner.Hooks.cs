using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Readiness;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>The stops of a task's container, and the hooks that run in it after its start and before its stop.</summary>
internal sealed partial class TaskRunner
{
    private const int Killed = 137;

    /// <summary>The maximum time between the end of a container's programs and the report that the container has ended.</summary>
    private static readonly TimeSpan ExitReportTimeout = TimeSpan.FromSeconds(1);

    private HookState hookState;
    private string? hookFailure;
    private (Task Done, CancellationTokenSource Stop)? hooks;
    private bool preStopped;

    /// <summary>The task's state when a tool last stopped its container; null if none has.</summary>
    private TaskState? stateAtStop;
    private bool isStoppedByTool = first.Task.Status.Cause == nameof(ProblemTypes.TaskStopped);
    private DateTimeOffset? keptFilesSince;

    internal TimeSpan Grace =>
        assignment.StopGracePeriod ?? assignment.Task.Spec.ContainerSpec?.StopGracePeriod ?? TaskContainerPlan.DefaultGrace;

    /// <summary>Other loops may poll this and <see cref="HasEnded"/>: neither ever becomes false again.</summary>
    internal bool IsStopping => desired >= TaskState.Shutdown;

    internal bool HasEnded => status.State.IsTerminal();

    private LifecycleHooks Hooks => assignment.Task.Spec.ContainerSpec?.Hooks ?? new();

    /// <summary>A program may wait for ever for a lock that its last run has left. Only a new task starts clean.</summary>
    private bool HangsOnKeptFiles => services.Time.GetUtcNow() - keptFilesSince > VerdictPlan.SlowStartGrace;

    private ServiceTaskStatus Reported =>
        stateAtStop is { } state ? TaskOutcome.AfterToolStop(status, state, TaskContainerPlan.NameOf(assignment.Task)) : status;

    /// <summary>
    /// Runs until the task is removed from this node, or until cancelled; the container keeps running after a cancellation.
    /// </summary>
    internal async Task RunAsync(bool adopted, CancellationToken stop)
    {
        if (adopted && HasEnded)
            await services.Executor.RetireAsync(Current(), stop);
        while (!finished)
        {
            if (isStoppedByTool)
                await WaitForToolAsync(stop);
            await TakeStepsAsync(adopted, stop);
            if (!isStoppedByTool)
                return;
        }
    }

    /// <summary>Stops the task without the leader's order.</summary>
    internal ValueTask<bool> ShutDownAsync(CancellationToken stop) =>
        AssignAsync(assignment with { Task = assignment.Task with { DesiredState = TaskState.Shutdown } }, drainFirst: true, stop);

    /// <summary>
    /// Waits until the stopped container was started again, or the task has to stop. The task is starting once more, so it gets traffic
    /// on the same conditions as at first.
    /// </summary>
    private async Task WaitForToolAsync(CancellationToken stop)
    {
        Drain(); // the last results of the run that has ended
        if (!HasEnded)
        {
            stateAtStop = Reported.State;
            (started, listening, listenWait, mismatch) = (false, null, null, null);
            readiness = ReadinessVerdict.From(assignment.Task with { Status = new() });
            hookFailure ??= "its container was stopped during its post_start hooks";
            await ReportAsync(Status(TaskState.Starting, "stopped") with { RunsHooks = status.RunsHooks }, stop);
            if (!IsStopping)
                await WaitForAsync((_, ends) => services.Executor.WaitForStartAsync(assignment, ends), stop);
        }

        isStoppedByTool = false;
    }

    /// <summary>The hooks run beside the loop, so that the task can be stopped during them.</summary>
    private void BeginHooks(CancellationToken stop)
    {
        hookState = HookState.Running;
        var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        hooks = (PostStartAsync(Hooks.PostStart, ends.Token), ends);
    }

    private async Task PostStartAsync(IReadOnlyList<LifecycleHook> all, CancellationToken stop)
    {
        string? failure = null;
        try
        {
            foreach (var hook in all)
            {
                // A container that ends kills its hook. Then the container's end is reported, not the hook's.
                if (await services.Executor.RunHookAsync(assignment, hook, stop) is not { } end
                    || (end.ExitCode == Killed && await HasEndedAsync(stop)))
                    return;
                if (end.ExitCode == 0)
                    continue;
                failure = TaskHookPlan.Failure("post_start", hook, end);
                break;
            }
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            failure = $"post_start hooks: {e.Message}";
        }

        await inbox.SendAsync(new() { Hooks = new HooksResult(failure) }, stop);
    }

    private async Task<bool> HasEndedAsync(CancellationToken stop)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var ended = services.Executor.WaitAsync(assignment, cancellation.Token);
        await Task.WhenAny(ended, Task.Delay(ExitReportTimeout, services.Time, cancellation.Token));
        cancellation.Cancel();
        await ((Task)ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return ended.IsCompletedSuccessfully;
    }

    private async Task EndHooksAsync()
    {
        if (hooks is not { } running)
            return;
        hooks = null;
        running.Stop.Cancel();
        await running.Done.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        running.Stop.Dispose();
    }

    private async Task StopAsync(CancellationToken stop)
    {
        if (drains && status.State == TaskState.Running)
            await ConnectionDrain.RunAsync(services, assignment, Addresses, stop);
        drains = false;
        var container = await StopContainerAsync(stop);
        var stopped = Status(TaskState.Shutdown, "shutdown") with { ContainerStatus = container ?? status.ContainerStatus };

        // After a rollback, nothing else says why the update has failed.
        var hasFailedUpdate = status.Cause == ProblemTypes.TaskNeverListens.Code;
        await ReportAsync(hasFailedUpdate ? stopped.With(status.Err, ProblemTypes.TaskNeverListens) : stopped, stop);
    }

    /// <summary>
    /// Runs the pre_stop hooks, then stops the container with its signal or by a kill, all within the task's grace period.
    /// </summary>
    private async Task<TaskContainerStatus?> StopContainerAsync(CancellationToken stop)
    {
        await EndHooksAsync();
        var grace = Grace;
        if (Hooks.PreStop.Count > 0 && !preStopped)
        {
            preStopped = true; // once, even if the stop fails and is tried again; only a restarted daemon runs the hooks again
            var began = services.Time.GetTimestamp();
            await PreStopAsync(TaskHookPlan.PreStopTimeout(grace), stop);
            grace -= services.Time.GetElapsedTime(began);
        }

        return await services.Executor.StopAsync(assignment, grace > TimeSpan.Zero ? grace : TimeSpan.Zero, stop);
    }

    private async Task PreStopAsync(TimeSpan timeout, CancellationToken stop)
    {
        using var deadline = new Deadline(timeout.Clamp(), services.Time, stop);
        foreach (var hook in Hooks.PreStop)
        {
            try
            {
                if (await services.Executor.RunHookAsync(assignment, hook, deadline.Token) is not { } end)
                    return;
                if (end.ExitCode != 0)
                    services.Log.HookFailed(Id, TaskContainerPlan.NameOf(assignment.Task), TaskHookPlan.Failure("pre_stop", hook, end));
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                services.Log.HookFailed(Id, TaskContainerPlan.NameOf(assignment.Task), TaskHookPlan.TookTooLong("pre_stop", hook, timeout));
                return;
            }
        }
    }

    /// <summary>Stops the task after ports and names no longer lead to it. The manager replaces it when it has ended.</summary>
    private async Task FailAsync(CancellationToken stop)
    {
        var why = hookState == HookState.Failed
            ? hookFailure ?? TaskHookPlan.InterruptedMessage
            : TaskOutcome.Unhealthy(health, status.State);
        var cause = hookState == HookState.Failed ? ProblemTypes.TaskFailed : ProblemTypes.TaskUnhealthy;
        if (status.State == TaskState.Running)
        {
            await ReportAsync(Status(TaskState.Running, "started").With(why, cause), stop);
            if (await services.Backends.UntilUnusedAsync(Addresses, DeregistrationTimeout, stop))
                await ConnectionDrain.RunAsync(services, assignment, Addresses, stop);
        }

        var container = await StopContainerAsync(stop);
        await ReportAsync(
            Status(TaskState.Failed, "started").With(why, cause) with { ContainerStatus = container ?? status.ContainerStatus }, stop);
    }
}
