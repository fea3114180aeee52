namespace Orchestrator.Worker;

/// <summary>The daemon's questions about the host's network, and its settings for it.</summary>
public sealed partial class WorkerHost
{
    /// <summary>The names of the plugins that are drivers of networks and answer now.</summary>
    public async Task<IReadOnlyList<string>> NetworkPluginsAsync(CancellationToken stop) =>
        [.. (await plugins.ListAsync(Network.Drivers.NetworkPluginClient.Kind, stop)).Select(plugin => plugin.Name)];

    /// <summary>Sets the address and port at which other nodes connect to this one, which the host's firewall has to let pass.</summary>
    /// <param name="bound">The host's address that a router translates the advertised one to; null without NAT.</param>
    public void UseClusterPort(string advertised, string? bound, int port)
    {
        networks.Firewall.UseClusterPort(bound ?? advertised, port);
        networks.PublicAddress.Use(advertised, bound);
    }

    /// <summary>Records whether other nodes cannot connect to this one, as behind NAT.</summary>
    public void SetBehindNat(bool isBehindNat) => networks.WireGuard.SetBehindNat(isBehindNat);
}
