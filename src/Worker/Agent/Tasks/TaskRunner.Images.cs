using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>
/// The waits for a task's image and for its owned volumes. They can take long, so they hold none of the agent's slots, and the task can be
/// stopped during them.
/// </summary>
internal sealed partial class TaskRunner
{
    /// <summary>Most waits for a volume are shorter, and are not worth a log entry.</summary>
    private static readonly TimeSpan VolumeWaitReportDelay = TimeSpan.FromSeconds(2);

    private ImageWait? imageWait;

    /// <summary>If an owned volume is not ready, returns without a new state when something has changed.</summary>
    private async Task BeginStartingAsync(CancellationToken stop)
    {
        if (services.Options.Boot is { HasMoved: true } boot)
        {
            await UntilAcceptedAsync(boot, stop);
            return;
        }

        if (services.Options.Volumes?.Agent is not { } volumes || volumes.WaitReason(assignment) is not { } reason)
        {
            await ReportAsync(TaskState.Starting, "starting", stop);
            return;
        }

        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var lasts = DelayAsync(status.Err == reason ? Timeout.InfiniteTimeSpan : VolumeWaitReportDelay);
        var ended = await Task.WhenAny(lasts, volumes.UntilOtherReasonAsync(assignment, reason, ends.Token), NextMessageAsync(ends.Token));
        ends.Cancel();
        await ended;
        if (ended == lasts)
            await ReportAsync(Status(TaskState.Ready, "prepared").With(reason, ProblemTypes.TaskVolumeUnavailable), stop);

        // A bare delay that is cancelled would complete the wait on the thread pool.
        async Task DelayAsync(TimeSpan delay) => await Task.Delay(delay, services.Time, ends.Token);
    }

    /// <summary>A clone has the records of tasks that the node was about to start.</summary>
    private async Task UntilAcceptedAsync(BootRecord boot, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var ended = await Task.WhenAny(boot.Accepted.UntilAsync(() => !boot.HasMoved, ends.Token), NextMessageAsync(ends.Token));
        ends.Cancel();
        await ended;
    }

    /// <summary>Returns whether this host has the image; if not, the task was rejected or has to stop.</summary>
    private Task<bool> FetchImageAsync(CancellationToken stop) =>
        WaitForAsync((notify, ends) => services.Executor.FetchImageAsync(assignment, notify, ends), stop);

    /// <summary>
    /// Mounts the task's cluster volumes and creates its container; false if the task has failed or has to stop. This is not part of its
    /// preparation, because the task that it replaces keeps the volumes until this one is prepared.
    /// </summary>
    private async Task<bool> CreateOnClusterVolumesAsync(CancellationToken stop)
    {
        try
        {
            if (!await WaitForAsync(MountAsync, stop) || !await FetchImageAsync(stop))
                return false;
            await AttemptAsync(() => services.Executor.PrepareAsync(assignment, stop), stop);
            return !status.State.IsTerminal();
        }
        finally
        {
            services.Executor.EndClaim(assignment);
        }

        async Task MountAsync(Func<ImageWait?, ValueTask> notify, CancellationToken ends)
        {
            var volumes = services.Options.ClusterVolumes ?? throw new TaskFailedException("this node cannot mount cluster volumes");
            await volumes.MountAsync(
                assignment.Task, reason => notify(reason is null ? null : new(reason, null) { Cause = ProblemTypes.TaskVolumeUnavailable }),
                ends);
        }
    }

    /// <summary>Runs a long step, and reports why it waits. Returns false if the task has failed or has to stop.</summary>
    private async Task<bool> WaitForAsync(Func<Func<ImageWait?, ValueTask>, CancellationToken, Task> step, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var running = step(NotifyAsync, ends.Token);
        try
        {
            while (!running.IsCompleted)
            {
                await Task.WhenAny(running, NextMessageAsync(ends.Token));
                var reported = imageWait;
                Drain();
                if (desired >= TaskState.Shutdown)
                    return false;
                if (imageWait != reported)
                    await ReportAsync(
                        status.With(imageWait?.Reason, imageWait?.Cause)
                            with { Timestamp = services.Time.GetUtcNow(), NextAttempt = imageWait?.Until },
                        stop);
            }

            await running;
            return true;
        }
        catch (TaskFailedException e)
        {
            await ReportAsync(TaskOutcome.Failure(status.State, e, services.Time.GetUtcNow()), stop);
            return false;
        }
        finally
        {
            ends.Cancel();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        async ValueTask NotifyAsync(ImageWait? wait) =>
            await inbox.SendAsync(new() { Image = new(wait) }, ends.Token);
    }

    private async Task PrepareAsync(CancellationToken stop)
    {
        try
        {
            if (!await FetchImageAsync(stop))
                return;
            await AttemptAsync(async () =>
            {
                if (assignment.Task.Volumes is null)
                    await services.Executor.PrepareAsync(assignment, stop);
                await ReportAsync(TaskState.Ready, "prepared", stop);
            }, stop);
        }
        finally
        {
            services.Executor.EndClaim(assignment);
        }
    }

    /// <summary>A separate method, so that its await resumes in the loop's context, which the simulation needs.</summary>
    private async Task NextMessageAsync(CancellationToken stop) => await inbox.Reader.WaitToReadAsync(stop);
}
