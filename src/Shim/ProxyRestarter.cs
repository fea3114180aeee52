using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Launch;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim;

/// <summary>Starts the node's proxy again if it ends while no daemon is connected. The new process serves the table on its disk.</summary>
internal sealed class ProxyRestarter(string execRoot, Func<bool> hasDaemon, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(30);
    private static readonly Backoff Restarts = new() { First = PollInterval, Max = TimeSpan.FromSeconds(10) };

    /// <summary>Set when a connection has ended.</summary>
    internal Wakeup Wakeup { get; } = new();

    internal async Task RunAsync(CancellationToken stop)
    {
        for (var (starts, startedAt) = (0, 0L); ;)
        {
            Wakeup.Reset();
            await Task.Delay(PollInterval, time, stop);
            try
            {
                if (hasDaemon() || ProxyLaunch.Read(execRoot) is not { } launch)
                {
                    await Wakeup.WaitAsync(null, time, stop);
                    continue;
                }

                if (launch.IsRunning())
                    continue;
                (starts, startedAt) = (time.GetElapsedTime(startedAt) < StableAfter ? starts + 1 : 1, time.GetTimestamp());
                var started = launch.Start(time);
                started.PidFd.Dispose(); // its status is collected with the orphans'
                launch.Save(execRoot, started.Pid);
                log.ProxyRestarted(started.Pid);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
            {
                log.ProxyNotRestarted(failure.Message);
                starts++;
            }

            await Task.Delay(Restarts.Delay(starts, 0), time, stop);
        }
    }
}
