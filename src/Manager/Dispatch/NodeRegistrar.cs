using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Writes node descriptions to the log: when a session begins, and when a description changes, for example when a host gets or loses a
/// route. The node's conditions are written with it.
/// </summary>
internal sealed class NodeRegistrar(Cluster cluster, SessionTable sessions, TimeProvider time)
{
    private readonly Wakeup descriptionChanges = new();

    private readonly BatchWriter<RegisterNode> writer = new(
        cluster, some => some is [var only] ? only : new Turn([.. some]) { At = some[^1].At },
        register => ModelJson.Write(register.Description).Length + register.Conditions.Sum(c => c.Message.Length), sessions.NotLeading);

    /// <summary>A node's description has changed.</summary>
    internal void Changed() => descriptionChanges.Set();

    /// <summary>Writes the registrations of one term.</summary>
    internal Task WriteAsync(CancellationToken stop) => writer.RunAsync(stop);

    /// <summary>Stores changed descriptions. Runs apart from the heartbeats, which must not wait for the log.</summary>
    internal async Task FollowDescriptionsAsync(CancellationToken stop)
    {
        while (true)
        {
            await descriptionChanges.WaitAsync(stop);
            await Task.WhenAll([.. sessions.TakeChangedDescriptions().Select(StoreAsync)]);
        }

        async Task StoreAsync(Session session)
        {
            try
            {
                await RegisterAsync(session, stop);
            }
            catch (RpcException)
            {
                // The session has ended: the next one starts with the whole description.
            }
        }
    }

    /// <summary>Records that the node is ready, with its description and addresses, unless the state says so already.</summary>
    internal async Task RegisterAsync(Session session, CancellationToken caller)
    {
        var (request, state) = (session.Request, cluster.Current);
        if (IsStored(request, state.Nodes.GetValueOrDefault(request.NodeId)))
            return;
        var offered = request.Description with { TlsInfo = null };
        var register = new RegisterNode(request.NodeId, offered, request.Address, request.DataAddress)
        {
            At = time.GetUtcNow(), Conditions = request.Conditions, BoundAddress = request.BoundAddress, Stop = request.Stop,
        };
        await session.BeginAsync(StoreAsync, caller);

        async Task StoreAsync()
        {
            // The agent tries again after growing delays.
            if ((await writer.WriteAsync([register], session.Ended)).Count > 0)
                throw new RpcException(RpcStatus.Internal, $"the registration of node {request.NodeId} could not be applied");
        }
    }

    private static bool IsStored(SessionRequest request, Node? node) =>
        node is { Status.State: NodeState.Ready, Description: { } known }
        && (request.Address.Length == 0 || request.Address == node.ClusterAddr || request.Address == node.Status.Addr)
        && request.DataAddress == (node.DataPathAddr ?? "") && request.BoundAddress == node.BoundAddr
        && request.Stop == node.Status.Stop && request.Conditions.SequenceEqual(node.Status.Conditions)
        && ModelJson.Write(known with { TlsInfo = null }).AsSpan()
            .SequenceEqual(ModelJson.Write(request.Description with { TlsInfo = null }));
}
