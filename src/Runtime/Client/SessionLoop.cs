using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Consoles;

namespace Orchestrator.Runtime.Client;

/// <summary>
/// The event loop that waits for the output of all sessions. It is created on first use, so that a daemon without sessions does not have
/// the thread.
/// </summary>
public sealed class SessionLoop(ILogger? log) : IDisposable
{
    private readonly Lock guard = new();
    private EventLoop? loop;

    public EventLoop Current
    {
        get
        {
            lock (guard)
                return loop ??= new EventLoop(TimeProvider.System, error => log?.SessionEventFailed(error), Died);
        }
    }

    /// <summary>Open sessions fail.</summary>
    public void Dispose()
    {
        EventLoop? open;
        lock (guard)
            open = loop;
        open?.Dispose();
    }

    /// <summary>Called when the event loop has failed, with all its sessions. The next session gets a new loop.</summary>
    private void Died(Exception error)
    {
        log?.SessionLoopDied(error);
        lock (guard)
            loop = null;
    }
}
