using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Host;

/// <summary>
/// Notifies the service manager regularly that the daemon works, if its unit asks for that (<c>WatchdogSec=</c>, sd_watchdog_enabled(3)).
/// Before each notification the daemon calls itself over a socket, so a daemon that hangs sends none and is restarted. Containers keep
/// running then.
/// </summary>
internal static class ServiceWatchdog
{
    /// <summary>
    /// The interval between notifications: a quarter of the time after which the service manager gives up, so that one failed
    /// probe ends nothing. Null if it expects none from this process.
    /// </summary>
    internal static TimeSpan? Interval(string? microseconds, string? processId, int self) =>
        long.TryParse(microseconds, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) && limit > 0
        && (string.IsNullOrEmpty(processId) || processId == self.ToString(CultureInfo.InvariantCulture))
            ? TimeSpan.FromMicroseconds(limit / 4.0)
            : null;

    /// <summary>The <see cref="Interval"/> that this process's environment asks for.</summary>
    internal static TimeSpan? ReadInterval() => Interval(
        Environment.GetEnvironmentVariable("WATCHDOG_USEC"), Environment.GetEnvironmentVariable("WATCHDOG_PID"), Environment.ProcessId);

    /// <param name="probe">Checks whether the daemon responds now. Each call may take until the next one is due.</param>
    /// <param name="notify">Sends the notification.</param>
    internal static async Task RunAsync(TimeSpan interval, Func<CancellationToken, Task<string?>> probe, Action notify, TimeProvider time,
        ILogger log, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval, time);
        try
        {
            do
            {
                using var deadline = new Deadline(interval, time, stop);
                var problem = await probe(deadline.Token);
                if (problem is null)
                    notify();
                else if (!stop.IsCancellationRequested)
                    log.NotAlive(problem);
            }
            while (await timer.WaitForNextTickAsync(stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // the daemon stops
        }
    }

    /// <summary>
    /// Asks the daemon's socket for its own node, which every daemon has. Any response will do. Returns why there was none, or null.
    /// </summary>
    internal static async Task<string?> AskAsync(string socket, CancellationToken limit)
    {
        // A new connection each time, so that the listener is tested too.
        using var http = new HttpClient(HttpHandlers.Over((_, stop) => RpcConnects.Unix(socket)(stop)));
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://orch/")
        {
            Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        try
        {
            using var response = await http.SendAsync(request, limit);
            return null;
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or OperationCanceledException)
        {
            return e.Message;
        }
    }
}
