using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Takeover;

/// <summary>A successor's side: stores the only manager's state, and tells that manager if it was replaced. Thread-safe.</summary>
internal sealed class StateCopyStore(TakeoverFiles files, IdentityHolder identity, ManagerLinks managers)
{
    private readonly Lock guard = new();

    /// <summary>0 after a start, so the manager also replaces a copy that is damaged.</summary>
    private ulong index;

    internal bool HasCopy => files.HasCopy;

    /// <summary>The only manager of this worker; null on a manager, and in a cluster with several.</summary>
    internal ManagerPeer? OnlyManager => identity.Current.Worker && managers.Known is [var only] ? only : null;

    internal void Map(RpcServer server) => TakeoverRpc.Map(server, Describe, Store);

    /// <summary>A node that cannot take over with a copy does not keep the cluster's secrets.</summary>
    internal void DeleteUnusable()
    {
        lock (guard)
        {
            // An address without an id was named by "swarm join", and may be the same manager's.
            var count = managers.Known.Count(manager => manager.NodeId.Value is { Length: > 0 });
            if (identity.Current.Worker && count <= 1)
                return;
            files.WriteCopy(null);
            index = 0;
        }
    }

    /// <summary>The predecessor is stored before the identity, so on a worker it is left from a takeover that was interrupted.</summary>
    private TakeoverStatus Describe(NodeId caller, TakeoverQuery query)
    {
        var former = identity.Current.Worker ? null : files.ReadRecord().Predecessor;
        lock (guard)
            return new(former is not null && former.NodeId == caller && former.Member == query.Member, index);
    }

    private TakeoverStatus Store(NodeId caller, StateCopy? copy)
    {
        lock (guard)
        {
            var isAllowed = copy is null ? managers.Known.Any(manager => manager.NodeId == caller) : OnlyManager?.NodeId == caller;
            if (!isAllowed)
                throw new RpcException(RpcStatus.PermissionDenied, $"node {caller} is not the only manager that this worker knows");
            files.WriteCopy(copy);
            return new(HasTakenOver: false, index = copy?.Index ?? 0);
        }
    }
}
