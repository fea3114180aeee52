using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Decides whether and when a container is restarted, by Docker's rules (moby, <c>restartmanager</c>).</summary>
internal static class ContainerRestartPlan
{
    /// <summary>The run time after which the delays before restarts begin again with the first one.</summary>
    internal static readonly TimeSpan BackoffResetTime = TimeSpan.FromSeconds(10);

    // No jitter, because the containers of one host do not overload anything by restarting together.
    private static readonly Backoff Delays = new() { First = TimeSpan.FromMilliseconds(100), Max = TimeSpan.FromMinutes(1) };

    /// <summary>The delay before the next start; null: the container is not restarted.</summary>
    /// <param name="stoppedByUser">Whether a user stopped the container. A policy does not override that.</param>
    /// <param name="restarts">How often the container was restarted since a user last started it.</param>
    /// <param name="quickExits">
    /// How often in a row the container ended before it had run for <see cref="BackoffResetTime"/>; at least 1.
    /// </param>
    internal static TimeSpan? After(ContainerRestartPolicy? policy, int exitCode, bool stoppedByUser, int restarts, int quickExits)
    {
        if (stoppedByUser || policy is null)
            return null;
        var again = policy.Name switch
        {
            "always" or "unless-stopped" => true,
            "on-failure" => exitCode != 0 && (policy.MaximumRetryCount == 0 || restarts < policy.MaximumRetryCount),
            _ => false,
        };
        return again ? Delays.Delay(Math.Min(quickExits, 20), 0) : null;
    }

    /// <summary>
    /// Whether a daemon starts a container that it finds stopped. The policy <c>always</c> does so even if a user stopped it.
    /// </summary>
    internal static bool AtDaemonStart(ContainerRestartPolicy? policy, StoredState state, bool wasRunning) =>
        policy?.Name switch
    {
        "always" => wasRunning || state.StoppedByUser,
        "unless-stopped" => wasRunning && !state.StoppedByUser,
        "on-failure" => wasRunning && !state.StoppedByUser && state.ExitCode != 0,
        _ => false,
    };

    internal static void Check(ContainerRestartPolicy? policy, bool autoRemove, List<Problem> problems)
    {
        const string where = "HostConfig.RestartPolicy";
        if (policy is null)
            return;
        if (policy.Name is not ("" or "no" or "always" or "unless-stopped" or "on-failure"))
            problems.Add(new Problem(where, $"invalid restart policy '{policy.Name}'"));
        if (policy.MaximumRetryCount < 0)
            problems.Add(new Problem(where, "maximum retry count cannot be negative"));
        if (policy.MaximumRetryCount > 0 && policy.Name != "on-failure")
            problems.Add(new Problem(where, "invalid restart policy: maximum retry count can only be used with 'on-failure'"));
        if (autoRemove && policy.Name is not ("" or "no"))
            problems.Add(new Problem(where, "can't create 'AutoRemove' container with restart policy"));
    }
}
