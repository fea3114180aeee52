using System.Collections.Immutable;
using Orchestrator.Manager.Roles;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager;

/// <summary>What a manager knows of the other managers.</summary>
public sealed partial class ManagerHost
{
    private ImmutableArray<MemberStatus> MemberStatuses() => gossip?.MemberStatuses ?? MemberStatus.None;

    /// <summary>Managers that are unreachable or leaving are asked last.</summary>
    private bool IsAway(ManagerPeer peer) => MemberStatuses().Any(s => s.Node == peer.NodeId && s.State != MemberState.Reachable);

    /// <summary>The leader's address; null if it is not known here.</summary>
    private string? LeaderAddress() => raft.Current.Leader is { } leads ? peers.Find(leads)?.Address : null;

    private void Heard(PeerId peer, RpcServerCall call)
    {
        if (call.Peer is not { } by)
            return;
        if (peers.IsAnothers(peer, by.NodeId))
            throw new RpcException(RpcStatus.PermissionDenied, $"node {by.NodeId} claims to be manager {peer}, which is another node");
        if (call.Metadata[RaftMethods.AddressHeader] is { Length: > 0 } address)
            peers.Heard(peer, new() { NodeId = by.NodeId, Address = address });
        outdated.Heard(peer, by.NodeId, call.Metadata[RaftMethods.ReleaseHeader]);
        if (outdated.Refuse(peer) is { } reason)
            log.OnlyFollows(reason);
    }
}
