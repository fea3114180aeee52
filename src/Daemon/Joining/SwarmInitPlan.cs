using System.Net;
using System.Net.Sockets;
using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Daemon.Joining;

/// <summary>The host that bootstraps a cluster.</summary>
/// <param name="NodeId">A new id.</param>
/// <param name="Addresses">Its addresses by interface. The first one is the default.</param>
/// <param name="Member">A new member number.</param>
internal sealed record BootstrapHost(
    NodeId NodeId, NodeDescription Description, IReadOnlyList<(string Interface, IPAddress Address)> Addresses, ulong Member);

/// <summary>The cluster and the first node that <c>swarm init</c> creates.</summary>
internal sealed record SwarmInitPlan(Swarm Swarm, Node FirstNode, ClusterEndpoints Endpoints)
{
    /// <summary>The first node's identity.</summary>
    internal NodeIdentity Identity => new()
    {
        NodeId = FirstNode.Id,
        ClusterId = Swarm.Id,
        Address = Endpoints.Address,
        ListenAddr = Endpoints.Listen.ToString(),
        ClusterAddr = Endpoints.Advertised,
        DataPathAddr = Endpoints.DataPath,
        IsAddressNamed = Endpoints.IsNamed,
        Member = FirstNode.ManagerStatus!.Member,
        Managers = [new() { NodeId = FirstNode.Id, Address = Endpoints.Advertised, Member = FirstNode.ManagerStatus.Member }],
    };

    /// <param name="clusterId">A new id.</param>
    /// <param name="defaultPools">The address ranges for a request without any.</param>
    /// <exception cref="ApiException">Every problem of the request.</exception>
    internal static SwarmInitPlan Make(
        SwarmInitRequest request, string clusterId, BootstrapHost bootstrapHost, IReadOnlyList<AddressRange> defaultPools,
        DateTimeOffset now)
    {
        var (nodeId, description, addresses, member) = bootstrapHost;
        var problems = new List<Problem>();
        if (request.ForceNewCluster)
            problems.Add(new Problem("ForceNewCluster", "this node is not a manager, so it has no swarm to recover"));
        if (request.DataPathPort is not 0 and (< 1024 or > 49151))
            problems.Add(new Problem("DataPathPort", $"{request.DataPathPort} is not a port from 1024 to 49151"));
        var availability = ReadAvailability(request.Availability, problems);
        var pools = request.DefaultAddrPool.Count > 0 ? request.DefaultAddrPool : [.. defaultPools.Select(p => p.Base)];
        foreach (var pool in pools)
        {
            if (!AddressText.TryReadNetwork(pool, out var prefix) || prefix.BaseAddress.AddressFamily != AddressFamily.InterNetwork)
                problems.Add(new Problem("DefaultAddrPool", $"'{pool}' is not an IPv4 range such as 10.0.0.0/8"));
        }

        var subnet = request.SubnetSize != 0
            ? request.SubnetSize
            : request.DefaultAddrPool.Count == 0 && defaultPools.Count > 0 ? defaultPools[0].Size : 24;
        if (subnet is < 8 or > 29)
            problems.Add(new Problem("SubnetSize", $"{subnet} is not a prefix length from 8 to 29"));
        var endpoints = ClusterEndpoints.Read(request.ListenAddr, request.AdvertiseAddr, addresses, usual: null, problems);
        var dataPath = ClusterEndpoints.ReadDataPath(request.DataPathAddr, addresses, problems);
        if (problems.Count > 0 || endpoints is null)
            throw new ApiException(400, string.Join("; ", problems), problems);
        return new(
            new Swarm
            {
                Id = clusterId,
                CreatedAt = now,
                UpdatedAt = now,
                Spec = WithDefaults(request.Spec ?? new SwarmSpec()) is var spec && request.AutoLockManagers
                    ? spec with { EncryptionConfig = new() { AutoLockManagers = true } }
                    : spec,
                DataPathPort = request.DataPathPort == 0 ? 4789 : request.DataPathPort,
                DefaultAddrPool = pools.Count > 0 ? pools : ["10.0.0.0/8"],
                SubnetSize = subnet,
            },
            new Node
            {
                Id = nodeId,
                CreatedAt = now,
                UpdatedAt = now,
                Spec = new NodeSpec { Role = NodeRole.Manager, Availability = availability },
                Description = description,
                Status = new NodeStatus { State = NodeState.Unknown, Addr = endpoints.Address },
                ManagerStatus = new ManagerStatus { Addr = endpoints.Advertised, Member = member },
                ClusterAddr = endpoints.Advertised,
                DataPathAddr = dataPath.Length == 0 ? null : dataPath,
            },
            endpoints with { DataPath = dataPath });
    }

    /// <summary>Reads a node's availability; null or empty means active.</summary>
    internal static NodeAvailability ReadAvailability(string? text, List<Problem> problems)
    {
        switch (text)
        {
            case null or "" or "active": return NodeAvailability.Active;
            case "pause": return NodeAvailability.Pause;
            case "drain": return NodeAvailability.Drain;
            default:
                problems.Add(new Problem("Availability", $"'{text}' is not one of active, pause, drain"));
                return NodeAvailability.Active;
        }
    }

    /// <summary>Puts in the defaults: Docker's clients send zero for them.</summary>
    private static SwarmSpec WithDefaults(SwarmSpec spec)
    {
        var usual = new SwarmSpec();
        return spec with
        {
            Name = spec.Name is "" ? usual.Name : spec.Name,
            Dispatcher = spec.Dispatcher.HeartbeatPeriod == TimeSpan.Zero ? usual.Dispatcher : spec.Dispatcher,
            Orchestration = spec.Orchestration with { VolumeData = spec.Orchestration.VolumeData ?? VolumeDataMode.Follow },
            Raft = spec.Raft with
            {
                SnapshotInterval = spec.Raft.SnapshotInterval == 0 ? usual.Raft.SnapshotInterval : spec.Raft.SnapshotInterval,
                ElectionTick = spec.Raft.ElectionTick == 0 ? usual.Raft.ElectionTick : spec.Raft.ElectionTick,
                HeartbeatTick = spec.Raft.HeartbeatTick == 0 ? usual.Raft.HeartbeatTick : spec.Raft.HeartbeatTick,
            },
        };
    }
}
