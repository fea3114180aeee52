using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Waits for something to stop, and logs what is still running after five seconds: a daemon that does not end must be able to say why.
/// </summary>
public static class ShutdownWatchdog
{
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(5);

    /// <param name="what">Called when it takes long. Returns the names of what has not ended.</param>
    public static async Task WatchAsync(Task ending, Func<string> what, TimeProvider time, ILogger log)
    {
        using var ended = new CancellationTokenSource();
        var late = Task.Delay(WarnAfter, time, ended.Token);
        if (await Task.WhenAny(ending, late) == late)
            log.ShutdownIsSlow(what(), WarnAfter);
        ended.Cancel();
        await ending;
    }
}
