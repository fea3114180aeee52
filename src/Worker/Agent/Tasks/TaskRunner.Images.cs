using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>
/// The download of a task's image. It can take long, so it holds none of the agent's slots, and the task can be stopped during it.
/// </summary>
internal sealed partial class TaskRunner
{
    private ImageWait? imageWait;

    /// <summary>Returns whether this host has the image; if not, the task was rejected or has to stop.</summary>
    private async Task<bool> FetchImageAsync(CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var fetching = services.Executor.FetchImageAsync(assignment, NotifyAsync, ends.Token);
        try
        {
            while (!fetching.IsCompleted)
            {
                await Task.WhenAny(fetching, NextMessageAsync(ends.Token));
                var reported = imageWait;
                Drain();
                if (desired >= TaskState.Shutdown)
                    return false;
                if (imageWait != reported)
                    await ReportAsync(
                        Status(TaskState.Preparing, "preparing") with { Err = imageWait?.Reason, NextAttempt = imageWait?.Until }, stop);
            }

            await fetching;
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
            await fetching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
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
