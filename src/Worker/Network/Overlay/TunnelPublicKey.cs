using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>This host's public key for encrypted tunnels, which the other hosts have to learn. Any thread may read it.</summary>
internal sealed class TunnelPublicKey
{
    private volatile string? value;

    /// <summary>Null: the host has no key pair.</summary>
    internal string? Value
    {
        get => value;
        set
        {
            this.value = value;
            Changed.Beat();
        }
    }

    internal Pulse Changed { get; } = new();
}
