using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon.Host;

/// <summary>The parts that the daemon has started. They are stopped in reverse order, each one even if another failed to stop.</summary>
internal sealed class StartedParts(TimeProvider time, ILogger log)
{
    private readonly Stack<(string What, Func<ValueTask> Stop)> parts = new();

    internal void Add(string what, Func<ValueTask> stop) => parts.Push((what, stop));

    internal void Add(string what, IDisposable part) => Add(what, () =>
    {
        part.Dispose();
        return ValueTask.CompletedTask;
    });

    internal async Task StopAsync()
    {
        while (parts.TryPop(out var part))
        {
            try
            {
                await ShutdownWatchdog.WatchAsync(part.Stop().AsTask(), () => part.What, time, log);
            }
            catch (Exception failure)
            {
                log.StopFailed(failure, part.What); // the rest still has to stop
            }
        }
    }
}
