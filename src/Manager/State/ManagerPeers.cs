using System.Collections.Immutable;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State;

/// <summary>The list of managers that nodes receive.</summary>
internal static class ManagerPeers
{
    internal static ImmutableArray<ManagerPeer> From(ClusterState state) =>
    [
        .. state.NodeIndex.Managers.Values.Where(n => n.ManagerStatus is { Addr.Length: > 0 })
            .Select(n => new ManagerPeer
            {
                NodeId = n.Id, Address = n.ManagerStatus!.Addr, Member = n.ManagerStatus.Member, Hostname = n.Description?.Hostname,
            }),
    ];
}
