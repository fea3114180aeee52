using Orchestrator.Shared.Model.Networking;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Worker.Network.Host;

/// <summary>The worker's part in floating addresses: its packet rules, and its report to the managers.</summary>
public sealed class FloatingAddressAccess
{
    private readonly HostNetworks networks;

    internal FloatingAddressAccess(HostNetworks networks) => this.networks = networks;

    /// <summary>The agent sends them with the node's description.</summary>
    public IReadOnlyList<NodeFloatingAddress> Reported { get; set; } = [];

    /// <summary>See <see cref="Shared.Model.NodeDescription.NeedsVrrp2"/>.</summary>
    public bool NeedsVrrp2 { get; set; }

    /// <summary>The name for an nf_tables table of this instance.</summary>
    public string Table => networks.Firewall.FloatingTable;

    /// <summary>Lets exactly these groups pass the host's firewall. Until the first call, the rules of the former daemon stay.</summary>
    public void Admit(IReadOnlyList<VrrpGroup> groups) => networks.Firewall.UseVrrpGroups(groups);
}
