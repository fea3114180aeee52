namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The starts by restart policy that follow the daemon's own start.</summary>
public static class PolicyRestarts
{
    /// <summary>A start that waits for a plugin or a manager must not block the API.</summary>
    internal static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Waits until each start has succeeded or failed, at most for <see cref="MaxWait"/>, so that the first client sees these containers
    /// running. Without such containers it returns at once.
    /// </summary>
    public static async Task WaitAsync(ContainerHost containers, TimeProvider time, CancellationToken stop)
    {
        var starts = containers.Snapshots()
            .Where(c => !c.IsRunning && c.RestartPolicy is { Name: "always" or "unless-stopped" or "on-failure" })
            .Select(async c => await containers.SettledAsync(c.Id, stop));

        // A container reports its own failed start, and one that was removed needs no wait.
        await Task.WhenAll(starts).WaitAsync(MaxWait, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
    }
}
