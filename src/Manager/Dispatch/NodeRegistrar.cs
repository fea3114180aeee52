using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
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
        if (request.Conditions.Count > 0 && !StoresConditions(state))
            request = request with { Conditions = [] };
        if (!ClusterCapabilities.NodeBoots.IsAvailable(state.NodeIndex.Managers.Values))
            request = request with { Description = request.Description with { Boot = null } };
        if (IsStored(request, state.Nodes.GetValueOrDefault(request.NodeId)) && !LacksPath(state, request) && !HasOtherStop(state, request))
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

    /// <summary>Whether all managers know conditions.</summary>
    internal static bool StoresConditions(ClusterState state) =>
        ClusterCapabilities.NodeConditions.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>Whether the node's CSI plugins can be stored and are not. Apply leaves them out while a manager is older.</summary>
    internal static bool LacksCsiPlugins(ClusterState state, SessionRequest request) => request.Description.CsiInfo.Count > 0
        && state.Nodes.GetValueOrDefault(request.NodeId) is { Description.CsiInfo.Count: 0 }
        && ClusterCapabilities.ClusterVolumes.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>The same for the node's volumes.</summary>
    internal static bool LacksVolumes(ClusterState state, SessionRequest request) => request.Description.Volumes is not null
        && state.Nodes.GetValueOrDefault(request.NodeId) is { Description.Volumes: null }
        && ClusterCapabilities.VolumeInventory.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>The same for its volumes with driver options.</summary>
    internal static bool LacksDevices(ClusterState state, SessionRequest request) => request.Description.Volumes?.Devices.Count > 0
        && !state.NodeIndex.WithDeviceVolumes.ContainsKey(request.NodeId)
        && ClusterCapabilities.DeviceInventory.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>The same for its GlusterFS, which an upgrade may install before the last manager is new.</summary>
    internal static bool LacksGlusterFs(ClusterState state, SessionRequest request) => request.Description.HasGlusterFs is not null
        && state.Nodes.GetValueOrDefault(request.NodeId) is { Description.HasGlusterFs: null }
        && ClusterCapabilities.SharedFolders.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>The same for the names of the node's own networks.</summary>
    internal static bool LacksNetworkNames(ClusterState state, SessionRequest request) => HasNetworkNames(request.Description)
        && state.Nodes.GetValueOrDefault(request.NodeId) is { Description: { } stored } && !HasNetworkNames(stored)
        && ClusterCapabilities.ComposeNetworks.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>The same for the node's boot.</summary>
    internal static bool LacksBoot(ClusterState state, SessionRequest request) => request.Description.Boot is not null
        && state.Nodes.GetValueOrDefault(request.NodeId) is { Description.Boot: null }
        && ClusterCapabilities.NodeBoots.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>The same for the node's number and the other facts about its paths.</summary>
    internal static bool LacksPath(ClusterState state, SessionRequest request) => state.Nodes.GetValueOrDefault(request.NodeId) is { } node
        && (request.BoundAddress != node.BoundAddr || NodeNumberPlan.IsMissing(node)
            || (request.Description.TunnelMtu is not null && node.Description?.TunnelMtu is null))
        && ClusterCapabilities.NodeNumbers.IsAvailable(state.NodeIndex.Managers.Values);

    /// <summary>The same for the announcement of a planned stop, or its end.</summary>
    internal static bool HasOtherStop(ClusterState state, SessionRequest request) =>
        state.Nodes.GetValueOrDefault(request.NodeId) is { } node && node.Status.Stop != request.Stop && StopReplyPlan.IsAvailable(state);

    private static bool HasNetworkNames(NodeDescription description) => description.UsedRanges.Any(range => range?.Network is not null);

    private static bool IsStored(SessionRequest request, Node? node) =>
        node is { Status.State: NodeState.Ready, Description: { } known }
        && (request.Address.Length == 0 || request.Address == node.ClusterAddr || request.Address == node.Status.Addr)
        && request.DataAddress == (node.DataPathAddr ?? "") && request.Conditions.SequenceEqual(node.Status.Conditions)
        && ModelJson.Write(known with { TlsInfo = null }).AsSpan()
            .SequenceEqual(ModelJson.Write(request.Description with { TlsInfo = null }));
}
