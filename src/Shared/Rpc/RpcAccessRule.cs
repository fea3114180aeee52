using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Rpc;

/// <summary>Decides whether a call may start and whether it may continue. Every refusal has an error message.</summary>
internal sealed record RpcAccessRule(RpcAccess Access, Func<PeerIdentity, RpcAccess, string?> Gate, TimeProvider Time)
{
    /// <param name="presented">The result of the TLS handshake; null on a connection without TLS.</param>
    /// <param name="caller">The caller's identity, from its certificate or from the local socket.</param>
    /// <exception cref="RpcException">The call is refused.</exception>
    internal void Enter(PathString path, IPeerFeature? presented, PeerIdentity? caller)
    {
        if (presented?.Refusal is { } refusal)
            throw new RpcException(RpcStatus.Unauthenticated, refusal);
        if (Access == RpcAccess.Anyone)
            return;
        if (caller is null)
        {
            throw new RpcException(
                RpcStatus.Unauthenticated,
                $"{path} is only for nodes of this cluster, but the caller has no certificate: join the cluster first (\"orch swarm join --token …\")");
        }

        // The certificate may have expired since the connection was opened. A node that renewed it in time makes its next calls over a new
        // connection.
        if (caller.Expires is { } end && Time.GetUtcNow() > end)
        {
            throw new RpcException(
                RpcStatus.Unauthenticated,
                $"the certificate of node {caller.NodeId} expired at {end.UtcDateTime:u} by the clock of the node that it calls");
        }

        if (Access == RpcAccess.Manager && caller.Role != NodeRole.Manager)
            throw new RpcException(
                RpcStatus.PermissionDenied, $"{path} is only for managers, but node {caller.NodeId} has a worker's certificate");
        Recheck(presented);
    }

    /// <summary>
    /// Checks the caller again during a call: a node that has been removed or demoted is refused, even in a call that began before.
    /// </summary>
    internal void Recheck(IPeerFeature? presented)
    {
        if (Access != RpcAccess.Anyone && presented?.Identity is { } peer && Gate(peer, Access) is { } sentence)
            throw new RpcException(RpcStatus.PermissionDenied, sentence);
    }
}
