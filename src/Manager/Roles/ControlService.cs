using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Roles;

/// <summary>
/// The leader's control service for one caller. The caller's certificate proves who it is; what it may do depends on its present role in
/// the state.
/// </summary>
internal sealed class ControlService(Cluster cluster, IManagers managers, NodeId caller, TimeProvider time, ILogger log) : IControl
{
    public async Task<ProposeReply> ProposeAsync(ProposeRequest request, CancellationToken stop)
    {
        RequireManager();
        Command command;
        try
        {
            command = ControlLink.Read(request.Command);
        }
        catch (JsonException unknown)
        {
            throw new RpcException(RpcStatus.InvalidArgument, $"this manager does not know the command: {unknown.Message}", unknown);
        }

        if (command is LeaderCommand or InitSwarm or ForceNewCluster || command.RequestId is not { Length: > 0 })
            throw new RpcException(RpcStatus.PermissionDenied, $"the command {command.GetType().Name} cannot be sent by another manager");
        var outcome = await LedAsync(() => cluster.ProposeAsLeaderAsync(request.Command, command, stop));
        return new() { Outcome = StateJson.Outcome.Write(outcome) };
    }

    public async Task<AdmitReply> AdmitAsync(AdmitRequest request, CancellationToken stop)
    {
        RequireSelf(request.NodeId);
        RequireLeading();
        if (request.Member == 0)
            throw new RpcException(RpcStatus.InvalidArgument, "the request lacks the member number of the manager's journal");
        var status = RequireWanted();
        var member = new MemberKey(request.Member);
        await LedAsync(async () =>
        {
            // Two member numbers of one node must never both vote, so the old one is removed first.
            var former = MemberNumber.For(caller, status.Member);
            if (former != member && managers.View.Members.Any(m => m.Key == former))
            {
                log.Replaces(caller.Value, $"{former.Value:x}");
                await managers.RemoveAsync(former, stop);
            }

            var address = request.Address.Length > 0 ? request.Address : status.Addr;
            if (status.Addr != address || former != member)
                await cluster.ProposeAsLeaderAsync(new SetManager(caller, address, request.Member) { At = time.GetUtcNow() }, stop);
            if (MemberNumber.For(caller, RequireWanted().Member) != member)
                throw new ManagersException($"node {caller} asked at the same time to be admitted with another member number: try again");
            await managers.AddAsync(member, stop);
            return true;
        });
        log.Admitted(caller.Value);
        return new();
    }

    public async Task<LeaveReply> LeaveAsync(LeaveRequest request, CancellationToken stop)
    {
        RequireSelf(request.NodeId);
        RequireLeading();
        if (!cluster.Current.Nodes.TryGetValue(caller, out var node))
            return new();
        if (node is not { Status.State: NodeState.Down, Spec.Role: NodeRole.Worker })
        {
            var outcome = await LedAsync(() => cluster.ProposeAsLeaderAsync(new LeaveNode(caller) { At = time.GetUtcNow() }, stop));
            if (outcome.Refusal is { } refusal)
                throw new RpcException(RpcStatus.FailedPrecondition, refusal.Message);
            log.NodeLeaving(caller.Value);
        }

        // Responds to a manager only after it has left the Raft group: from then on the others do not miss its vote.
        while (cluster.Current is var state && state.Nodes.TryGetValue(caller, out var leaving) && leaving.ManagerStatus is not null)
        {
            RequireLeading();
            await cluster.NewerThanAsync(state.Index, stop);
        }

        return new();
    }

    private void RequireSelf(NodeId node)
    {
        if (node != caller)
            throw new RpcException(RpcStatus.PermissionDenied, $"node {caller} cannot make this request for node {node}");
    }

    /// <summary>Checks the state, because a certificate stays valid after a demotion or a removal.</summary>
    private Node RequireManager() =>
        cluster.Current.Nodes.TryGetValue(caller, out var node) && node.ManagerStatus is not null
            ? node
            : throw new RpcException(RpcStatus.PermissionDenied, $"node {caller} is not a manager of this swarm");

    /// <summary>Refuses a manager that is being demoted: it must not be admitted again.</summary>
    private ManagerStatus RequireWanted() => RequireManager() is { Spec.Role: NodeRole.Manager } node
        ? node.ManagerStatus!
        : throw new RpcException(RpcStatus.FailedPrecondition, $"node {caller} is being demoted");

    private void RequireLeading()
    {
        var view = managers.View;
        if (view.Leader != view.Self)
            throw NotLeading("this manager is not the leader", null);
    }

    private async Task<T> LedAsync<T>(Func<Task<T>> act)
    {
        try
        {
            return await act();
        }
        catch (ClusterUnavailableException lost)
        {
            throw NotLeading(lost.Message, lost);
        }
        catch (ManagersException refused)
        {
            throw new RpcException(RpcStatus.FailedPrecondition, refused.Message, refused);
        }
    }

    private RpcException NotLeading(string reason, Exception? inner)
    {
        var address = managers.View.Leader is { } leader && cluster.Current.Nodes.TryGetValue(leader, out var node)
            ? node.ManagerStatus?.Addr
            : null;
        return new(RpcStatus.Unavailable, reason, inner)
        {
            Trailers = address is { Length: > 0 } ? RpcMetadata.Empty.With(ControlRpc.LeaderTrailer, address) : RpcMetadata.Empty,
        };
    }
}
