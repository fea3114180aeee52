namespace Orchestrator.Worker.Network.Host;

/// <summary>Tells the host's network how other nodes reach this one.</summary>
public sealed class ClusterPortAccess
{
    private readonly HostNetworks networks;

    internal ClusterPortAccess(HostNetworks networks) => this.networks = networks;

    /// <summary>Sets the address and port at which other nodes connect to this one, which the host's firewall has to let pass.</summary>
    /// <param name="bound">The host's address that a router translates the advertised one to; null without NAT.</param>
    public void Use(string advertised, string? bound, int port)
    {
        networks.Firewall.UseClusterPort(bound ?? advertised, port);
        networks.PublicAddress.Use(advertised, bound);
    }

    /// <summary>Records whether other nodes cannot connect to this one, as behind NAT.</summary>
    public void SetBehindNat(bool isBehindNat) => networks.WireGuard.SetBehindNat(isBehindNat);
}
