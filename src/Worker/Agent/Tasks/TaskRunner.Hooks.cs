using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>The hooks that run in a service's containers after their start and before their stop.</summary>
internal sealed partial class TaskRunner
{
    private const int Killed = 137;

    /// <summary>The maximum time between the end of a container's programs and the report that the container has ended.</summary>
    private static readonly TimeSpan ExitReportTimeout = TimeSpan.FromSeconds(1);

    private HookState hookState;
    private string? hookFailure;
    private (Task Done, CancellationTokenSource Stop)? hooks;
    private bool preStopped;

    internal TimeSpan Grace =>
        assignment.StopGracePeriod ?? assignment.Task.Spec.ContainerSpec?.StopGracePeriod ?? TaskContainerPlan.DefaultGrace;

    /// <summary>Other loops may poll this and <see cref="HasEnded"/>: neither ever becomes false again.</summary>
    internal bool IsStopping => desired >= TaskState.Shutdown;

    internal bool HasEnded => status.State.IsTerminal();

    private LifecycleHooks Hooks => assignment.Task.Spec.ContainerSpec?.Hooks ?? new();

    /// <summary>Stops the task without the leader's order.</summary>
    internal ValueTask<bool> ShutDownAsync(CancellationToken stop) =>
        AssignAsync(assignment with { Task = assignment.Task with { DesiredState = TaskState.Shutdown } }, drainFirst: true, stop);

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
        await ReportAsync(Status(TaskState.Shutdown, "shutdown") with { ContainerStatus = container ?? status.ContainerStatus }, stop);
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
