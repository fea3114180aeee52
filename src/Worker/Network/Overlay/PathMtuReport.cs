using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The MTU of this host's narrowest path, which the managers have to learn. Any thread may read it.</summary>
internal sealed class PathMtuReport
{
    private readonly AsyncSignal signal = new();
    private volatile int current;

    /// <summary>Null: the host has no peers.</summary>
    internal int? Value
    {
        get => current is > 0 and var mtu ? mtu : null;
        set
        {
            if (Interlocked.Exchange(ref current, value ?? 0) != (value ?? 0))
                signal.NotifyAll();
        }
    }

    /// <summary>Calls <paramref name="changed"/> whenever the value is another, until cancelled.</summary>
    internal async Task WatchAsync(int? known, Action changed, CancellationToken stop)
    {
        while (true)
        {
            await signal.UntilAsync(() => Value != known, stop);
            known = Value;
            changed();
        }
    }
}
