using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images;

/// <summary>Decides how long to wait after a failed pull.</summary>
internal static class PullDelayPlan
{
    /// <summary>For an unknown image or refused credentials, which a person has to correct.</summary>
    private static readonly Backoff Permanent = new() { First = TimeSpan.FromSeconds(10), Max = TimeSpan.FromMinutes(5) };

    /// <summary>For a registry that is busy or cannot be reached.</summary>
    private static readonly Backoff Transient = new() { First = TimeSpan.FromSeconds(5), Max = TimeSpan.FromMinutes(2) };

    /// <summary>The longest <c>Retry-After</c> that is respected.</summary>
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    /// <param name="number">The number of consecutive failures, this one included.</param>
    /// <param name="jitter">A random number in [0, 1).</param>
    internal static TimeSpan After(Exception failure, int number, double jitter)
    {
        var refusal = failure as ImageException;
        var delay = (refusal?.Fault is null or ImageFault.Unreachable or ImageFault.Busy ? Transient : Permanent).Delay(number, jitter);
        if (refusal?.RetryAfter is not { } retryAfter)
            return delay;

        // The registry may have sent every node the same time. The jitter keeps them from returning together.
        var back = (retryAfter < MaxRetryAfter ? retryAfter : MaxRetryAfter) + Transient.Delay(1, jitter);
        return back > delay ? back : delay;
    }
}
