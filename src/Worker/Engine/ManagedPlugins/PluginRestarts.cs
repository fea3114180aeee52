using Orchestrator.Runtime;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>Restarts plugins that have ended, with backoff: one that ends soon after each start waits longer each time.</summary>
/// <param name="restart">Starts the plugin with this ID, if it is enabled and does not run.</param>
internal sealed class PluginRestarts(ContainerServices services, Func<string, Task> restart)
{
    /// <summary>A plugin that ran this long worked, so its next end counts as the first one.</summary>
    private static readonly TimeSpan BackoffResetTime = TimeSpan.FromSeconds(30);

    private static readonly Backoff again = new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromMinutes(1) };

    private readonly Dictionary<string, (int Ends, long At)> last = new(StringComparer.Ordinal);

    /// <summary>Runs until cancelled, or until the shim has ended.</summary>
    internal async Task WatchAsync(CancellationToken stop)
    {
        var waiting = new List<Task>();
        await foreach (var exit in services.Runtime.WatchExitsAsync(stop))
        {
            foreach (var done in waiting.Where(task => task.IsCompleted).ToList())
            {
                waiting.Remove(done);
                await done;
            }

            if (exit.Id.StartsWith(PluginLocation.ProgramPrefix, StringComparison.Ordinal))
                waiting.Add(RestartAsync(exit.Id[PluginLocation.ProgramPrefix.Length..], stop));
        }

        throw new RuntimeException("exit events stopped, because the shim has ended");
    }

    private async Task RestartAsync(string id, CancellationToken stop)
    {
        var pause = again.Delay(CountEnd(id), jitter: 0);
        await Task.Delay(pause, services.Time, stop);
        await restart(id);
    }

    /// <returns>How many times in a row the plugin has ended soon after its start.</returns>
    private int CountEnd(string id)
    {
        var now = services.Time.GetTimestamp();
        var ends = last.TryGetValue(id, out var before)
            && services.Time.GetElapsedTime(before.At, now) < again.Delay(before.Ends, 0) + BackoffResetTime
            ? before.Ends + 1
            : 1;
        last[id] = (ends, now);
        return ends;
    }
}
