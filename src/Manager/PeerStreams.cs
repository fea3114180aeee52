using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Manager.Roles;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager;

/// <summary>Checks the stream that another manager opens for Raft, and records what that manager says of itself.</summary>
internal sealed class PeerStreams(PeerDirectory peers, OutdatedManagers outdated, ILogger log)
{
    internal void Accept(PeerId peer, RpcServerCall call)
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
