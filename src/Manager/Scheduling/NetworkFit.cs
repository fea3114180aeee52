using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Scheduling;

/// <summary>Decides which hosts can have a network whose addresses some of them use themselves. Used for one plan.</summary>
/// <param name="isCounted">Selects the tasks that keep a network on their host.</param>
internal sealed class NetworkFit(ClusterState state, Func<ServiceTask, bool> isCounted)
{
    private HashSet<(NodeId, NetworkId)> Attached =>
        field ??= [.. state.Attachments.Values.Where(a => a.HasAddress).Select(a => (a.NodeId, a.Container.NetworkId))];

    /// <summary>The network's subnets that overlap a range of any host. The list is usually empty.</summary>
    internal List<IpSubnet> FindContested(Network network) => DirectNetworks.Contains(network) ? [] :
    [
        .. network.Ipam.Config.Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>()
            .Where(subnet => state.NodeIndex.UsedRanges.FindOverlap(subnet) is not null),
    ];

    /// <summary>A network that a host already has stays there, even if the host gets a route that overlaps it.</summary>
    internal bool CanHave(Node node, NetworkId network, List<IpSubnet> contested) =>
        contested.TrueForAll(subnet => HostRanges.Against(node, subnet, state.Networks[network].Name) is null)
        || Attached.Contains((node.Id, network))
        || state.Tasks.OnNode(node.Id).Any(task => isCounted(task) && HostRanges.HasRunOn(task, network));
}
