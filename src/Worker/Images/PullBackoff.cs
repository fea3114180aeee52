using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images;

/// <summary>
/// Applies a backoff to the image pulls of tasks, which a restart policy repeats. One pull serves all tasks of an image. After a failure
/// the registry is not asked again for a delay that grows with each further failure. The delay ends early when the service is updated or
/// the image arrives in another way.
/// </summary>
internal sealed class PullBackoff(TimeProvider time, Func<double> jitter)
{
    /// <summary>A failure is forgotten if there is no further attempt in this time.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private readonly Lock guard = new();
    private readonly Dictionary<(string Image, RegistryAuth Credentials), Attempts> known = [];
    private readonly AsyncSignal changed = new();

    private enum Decision
    {
        /// <summary>Ask the registry.</summary>
        Ask,

        /// <summary>Wait for the pull that is running.</summary>
        Join,

        /// <summary>Wait until the delay is over.</summary>
        Wait,

        /// <summary>Fail with the last failure.</summary>
        Fail,
    }

    /// <summary>Returns when this host has the image.</summary>
    /// <param name="request">Returns the needed image and its credentials; called again after every change.</param>
    /// <param name="report">Called with the last failure when there is a delay to wait for, and with null when it is over.</param>
    /// <param name="stop">Cancels this call and its pull; another task that needs the image then pulls it.</param>
    /// <exception cref="PullFailedException">The pull failed: this task's own, another task's that it waited for, or one a short time
    /// ago.</exception>
    internal async Task PullAsync(
        Func<TaskPullRequest> request, ImageSource source, Func<PullFailure?, ValueTask> report, CancellationToken stop)
    {
        PullFailure? reported = null;
        var hasWaited = false;
        while (true)
        {
            using var due = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
            using var awake = CancellationTokenSource.CreateLinkedTokenSource(stop, due.Token);
            var nextChange = changed.NextAsync(awake.Token);
            try
            {
                var current = request();
                if (source.IsHere(current.Image))
                    return;
                var (decision, failure) = Decide(current);
                if (decision == Decision.Fail || (decision == Decision.Wait && hasWaited && failure != reported))
                    throw new PullFailedException(failure!, null);
                if (decision == Decision.Ask)
                {
                    await AskAsync(current, async () =>
                    {
                        if (reported is not null)
                            await report(null);
                        await source.Pull(current, stop);
                    }, stop);
                    return;
                }

                if (decision == Decision.Wait)
                {
                    if (failure != reported)
                        await report(reported = failure);
                    due.CancelAfter(Until(failure!));
                }

                hasWaited = true;
                await nextChange.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                stop.ThrowIfCancellationRequested();
            }
            finally
            {
                awake.Cancel();
            }
        }
    }

    /// <summary>Called when the image has arrived in another way: forgets past failures, and waiting tasks check again.</summary>
    internal void Forget(string image)
    {
        lock (guard)
        {
            foreach (var key in known.Where(k => !k.Value.IsRunning && Canonical(k.Key.Image) == Canonical(image)).Select(k => k.Key)
                .ToList())
                known.Remove(key);
        }

        changed.NotifyAll();
    }

    /// <summary>Makes waiting tasks check again, because their credentials may have changed.</summary>
    internal void WakeWaiters() => changed.NotifyAll();

    private async Task AskAsync(TaskPullRequest request, Func<Task> pull, CancellationToken stop)
    {
        try
        {
            await pull();
            End(request, null);
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            // For every kind of failure: without a delay the pull would be repeated at once.
            throw new PullFailedException(End(request, e)!, e);
        }
        finally
        {
            Leave(request);
        }
    }

    private (Decision, PullFailure?) Decide(TaskPullRequest request)
    {
        lock (guard)
        {
            var key = (request.Image, request.Credentials);
            if (!known.TryGetValue(key, out var attempts))
                known[key] = attempts = new();
            var isUpdated = !request.IsRepeated
                && !(attempts.Versions.TryGetValue(request.Service, out var version) && version == request.Version);
            if (isUpdated)
                attempts.Versions[request.Service] = request.Version;
            if (attempts.IsRunning)
                return (Decision.Join, null);
            if (isUpdated)
                attempts.Failure = null;
            if (attempts.Failure is { } failure && failure.NextAttempt > time.GetUtcNow())
                return (request.IsRepeated ? Decision.Wait : Decision.Fail, failure);
            attempts.IsRunning = true;
            return (Decision.Ask, null);
        }
    }

    /// <summary>Records the result of a pull. Returns the failure, or null if the pull succeeded.</summary>
    private PullFailure? End(TaskPullRequest request, Exception? failure)
    {
        lock (guard)
        {
            var (key, now) = ((request.Image, request.Credentials), time.GetUtcNow());
            foreach (var old in known.Where(k => !k.Value.IsRunning && !(k.Value.Failure?.NextAttempt + Retention > now)).Select(k => k.Key)
                .ToList())
                known.Remove(old);
            var attempts = known[key];
            if (failure is null)
            {
                known.Remove(key);
                return null;
            }

            var number = (attempts.Failure?.Number ?? 0) + 1;
            return attempts.Failure = new(failure.Message, now + PullDelayPlan.After(failure, number, jitter()), number)
            {
                Fault = (failure as ImageException)?.Fault, IsRateLimit = failure is ImageException { IsRateLimit: true },
                HasLogin = request.Credentials != RegistryAuth.Anonymous,
            };
        }
    }

    private void Leave(TaskPullRequest request)
    {
        lock (guard)
        {
            if (known.TryGetValue((request.Image, request.Credentials), out var attempts))
                attempts.IsRunning = false;
        }

        changed.NotifyAll();
    }

    private TimeSpan Until(PullFailure failure) =>
        failure.NextAttempt - time.GetUtcNow() is { Ticks: > 0 } wait ? wait.RoundedUp() : TimeSpan.Zero;

    private static string Canonical(string image) =>
        ImageReference.TryParse(image, out var reference, out _) ? reference!.Canonical : image;

    private sealed class Attempts
    {
        internal bool IsRunning { get; set; }
        internal PullFailure? Failure { get; set; }

        /// <summary>The newest version of each service for which the registry was asked.</summary>
        internal Dictionary<string, ulong> Versions { get; } = new(StringComparer.Ordinal);
    }
}
