using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Worker.Network.Host;

/// <summary>The packet rules of this host that concern floating addresses.</summary>
public sealed class FloatingAddressAccess
{
    private readonly HostNetworks networks;

    internal FloatingAddressAccess(HostNetworks networks) => this.networks = networks;

    /// <summary>The name for an nf_tables table of this instance.</summary>
    public string Table => networks.Firewall.FloatingTable;

    /// <summary>Lets exactly these groups pass the host's firewall. Until the first call, the rules of the former daemon stay.</summary>
    public void Admit(IReadOnlyList<VrrpGroup> groups) => networks.Firewall.UseVrrpGroups(groups);
}
