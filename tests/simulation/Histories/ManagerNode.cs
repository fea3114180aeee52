using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The leader as the API sees it. A history reads no log, and changes neither the members nor a host's networks.</summary>
internal sealed class ManagerNode(SimulatedLeader leader) : ISwarmNode, IManagers, IHostNetworks
{
    public RunningManager Manager => new(leader.Self, Cluster, Logs!, ArchivedLogs!) { Managers = this, Problems = leader.Finder };

    internal ICluster Cluster { get; init; } = leader.Cluster;

    internal ITaskLogs? Logs { get; init; }

    internal IArchivedLogs? ArchivedLogs { get; init; }

    public string NoManagerReason => ClusterAccess.NoManager;

    public ManagersView View =>
        new(leader.Self, leader.Self, [new(new(1), leader.Self, Votes: true, Reachable: true)]);

    public Task<IReadOnlyList<Network>> ListAsync(CancellationToken stop) => Task.FromResult<IReadOnlyList<Network>>([]);

    public Task<IReadOnlyList<Network>> ListExistingAsync(CancellationToken stop) => ListAsync(stop);

    public Ipam? FindRequestedIpam(NetworkId id) => null;

    public Task<int?> TunnelMtuAsync(CancellationToken stop) => Task.FromResult<int?>(null);

    public Task<IReadOnlyDictionary<string, NetworkContainer>> ContainersAsync(NetworkId id, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task<NetworkId> CreateAsync(NetworkCreateRequest request, CancellationToken stop) => throw new NotSupportedException();

    public Task RemoveAsync(NetworkId id, CancellationToken stop) => throw new NotSupportedException();

    public Task ConnectAsync(string network, NetworkConnectRequest request, CancellationToken stop) => throw new NotSupportedException();

    public Task DisconnectAsync(string network, NetworkDisconnectRequest request, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task<NodeId> InitAsync(SwarmInitRequest request, CancellationToken stop) => throw new NotSupportedException();

    public Task<SwarmRestoreReply> RestoreAsync(SwarmRestoreRequest request, CancellationToken stop) => throw new NotSupportedException();

    public Task<TakeoverReply> TakeOverAsync(TakeoverRequest request, CancellationToken stop)
    {
        var reply = new TakeoverReply { Addr = "successor:2377", Replaces = leader.Self.Value, CopiedAt = leader.Now };
        if (!request.DryRun)
            leader.TakeOver();
        return Task.FromResult(reply);
    }

    public Task JoinAsync(SwarmJoinRequest request, CancellationToken stop) => throw new NotSupportedException();

    public Task UnlockAsync(string key, CancellationToken stop) => throw new NotSupportedException();

    public Task LeaveAsync(bool force, CancellationToken stop) => throw new NotSupportedException();

    public Task WaitForUserPortAsync(ulong index, CancellationToken stop) => Task.CompletedTask;

    public Task AddAsync(MemberKey member, CancellationToken stop) => throw new NotSupportedException();

    public Task RemoveAsync(MemberKey member, CancellationToken stop) => throw new NotSupportedException();

    public Task HandOverAsync(CancellationToken stop) => throw new NotSupportedException();
}
