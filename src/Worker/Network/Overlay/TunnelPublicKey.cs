using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>This host's public key for encrypted tunnels, which the other hosts have to learn. Any thread may read it.</summary>
internal sealed class TunnelPublicKey
{
    private readonly AsyncSignal signal = new();
    private volatile string? current;

    /// <summary>Null: the host has no key pair.</summary>
    internal string? Value
    {
        get => current;
        set
        {
            current = value;
            signal.NotifyAll();
        }
    }

    /// <summary>Calls <paramref name="changed"/> whenever the host has another key, until cancelled.</summary>
    internal async Task WatchAsync(string? known, Action changed, CancellationToken stop)
    {
        while (true)
        {
            known = await signal.UntilAsync(() => current is var now && now != known ? now : null, stop);
            changed();
        }
    }
}
