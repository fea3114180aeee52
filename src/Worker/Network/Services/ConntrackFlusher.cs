using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Services;

/// <summary>
/// Deletes the conntrack entries of backends that are known to be gone. A client whose connection attempt was sent to a host that died
/// retries every second, and conntrack sends each attempt to the same dead backend. After the deletion the next attempt finds a living one.
/// </summary>
/// <param name="thread">The network thread.</param>
/// <param name="forget">Deletes the entries. Runs on the network thread and returns the work that remains for other threads.</param>
internal sealed class ConntrackFlusher(NamespaceThread thread, Func<Func<CancellationToken, Task>> forget, TimeProvider time, ILogger log)
    : IAsyncDisposable
{
    /// <summary>
    /// A former backend that has not responded within this time is dead, not slow. The delay also collects changes: the kernel searches all
    /// of the machine's connections, which takes 15 ms.
    /// </summary>
    internal static readonly TimeSpan ResponseTimeout = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource closing = new();
    private bool waiting; // used by the network thread only, as is the next field
    private Task last = Task.CompletedTask;

    /// <summary>Only the network thread calls it.</summary>
    internal void ScheduleFlush()
    {
        if (waiting)
            return;
        waiting = true;
        last = FlushAsync(last);
    }

    public async ValueTask DisposeAsync()
    {
        await closing.CancelAsync();
        await last;
        closing.Dispose();
    }

    private async Task FlushAsync(Task before)
    {
        try
        {
            await Task.Delay(ResponseTimeout, time, closing.Token);
            var rest = await thread.RunAsync(() =>
            {
                waiting = false;
                return forget();
            });
            await rest(closing.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The daemon is stopping. Clients without a response time out by themselves.
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            log.ConnectionsNotForgotten(error.Message);
        }

        await before;
    }
}
