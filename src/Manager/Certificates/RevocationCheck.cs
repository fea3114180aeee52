using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.Certificates;

/// <summary>Refuses nodes that were removed or demoted. Their certificates are valid until they expire, so the state decides.</summary>
internal static class RevocationCheck
{
    /// <summary>Returns why the peer is refused, or null. This is the <see cref="RpcServer.Gate"/> of a manager.</summary>
    internal static string? Refuse(ClusterState state, PeerIdentity peer, RpcAccess access)
    {
        if (!state.Revocations.TryGetValue(peer.NodeId, out var revocation))
            return null;
        if (revocation.Removed)
            return Removed(peer.NodeId);
        return access == RpcAccess.Manager && peer.Issued is { } issued && issued <= revocation.At
            ? $"node {peer.NodeId} is no longer a manager: it was demoted after its certificate was issued"
            : null;
    }

    internal static string Removed(NodeId node) =>
        $"node {node} was removed from this cluster: run \"orch swarm leave --force\" on that node, then join again with a token";
}
