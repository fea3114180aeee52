using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Scheduling;

/// <summary>Decides which hosts can have which of the cluster's networks. Used for one plan.</summary>
internal sealed class NetworkFit(ClusterState state, Func<ServiceTask, bool> counts)
{
    private readonly Dictionary<(NodeId, NetworkId), bool> judged = [];
    private HashSet<(NodeId, NetworkId)>? inUse;

    internal bool Has(Node node, NetworkId network) =>
        judged.TryGetValue((node.Id, network), out var known) ? known : judged[(node.Id, network)] = Judge(node, network);

    /// <summary>Whether the host's release supports the network: older ones do not know networks with several ranges.</summary>
    internal bool Knows(Node node, NetworkId network) =>
        state.Networks.GetValueOrDefault(network)?.Ipam.Config.Count is not > 1 || ClusterCapabilities.MultipleRanges.IsSupportedBy(node);

    internal bool CanEncrypt(Node node, NetworkId network) =>
        !state.Networks.TryGetValue(network, out var known) || EncryptedNetworks.CanHave(state, node, known);

    /// <summary>A network that a host already has stays there, even if the host gets a route that overlaps it.</summary>
    private bool Judge(Node node, NetworkId id)
    {
        if (!state.Networks.TryGetValue(id, out var network))
            return true; // one of the host's own networks
        var isFree = network.Ipam.Config.Select(c => Ipv4Subnet.Parse(c.Subnet)).OfType<Ipv4Subnet>()
            .All(subnet => HostRanges.Against(node, subnet) is null);
        return isFree || (inUse ??= NetworksInUse()).Contains((node.Id, id));
    }

    private HashSet<(NodeId, NetworkId)> NetworksInUse() =>
    [
        .. state.Tasks.Scan().Where(t => t.RunningSince is not null && counts(t))
            .SelectMany(t => t.NetworksAttachments, (t, a) => (t.NodeId, a.NetworkId)),
        .. state.Attachments.Values.Where(a => a.Given.Address.Length > 0).Select(a => (a.NodeId, a.Container.NetworkId)),
    ];
}
