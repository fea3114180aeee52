using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Membership;

/// <summary>This node's current membership in a cluster, shared by all readers. Only <see cref="SwarmNode"/> changes it.</summary>
internal sealed class NodeMembership
{
    private volatile ActiveNode? member;
    private volatile string? damage;

    /// <summary>Null while this node is in no cluster. Already set while the node is still joining or creating one.</summary>
    internal ActiveNode? Node { get => member; set => member = value; }

    /// <summary>The reason why the stored membership cannot be read or used, with the remedy; null if it can.</summary>
    internal string? Damage { get => damage; set => damage = value; }

    /// <summary>The manager on this node, if the API may use it.</summary>
    internal RunningManager? Manager => this.member is { Ready: true } member ? member.Manager.Running : null;

    /// <summary>The reason why the API has no manager here, with the remedy.</summary>
    internal string UnavailableReason => damage ?? member switch
    {
        { Manager.UnavailableReason: { } reason } => reason,
        { Ready: true } member =>
            "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager."
            + (member.Managers.Others is { Count: > 0 } others
                ? $" The managers: {string.Join(", ", others.Select(m => m.Address))}."
                : ""),
        _ => ClusterAccess.NoManager,
    };

    /// <summary>Serves this node's own agent. Also set while init has not finished.</summary>
    internal IDispatcher? Dispatcher => member?.Manager.Host?.Dispatcher;

    /// <summary>The client for other nodes' containers; null while this node is in no cluster.</summary>
    internal RemoteEngineClient? Engines => this.member is { Ready: true } member ? member.Engines : null;

    /// <summary>This node, as the caller on the daemon's own socket.</summary>
    internal PeerIdentity? Self => this.member is { } member
        ? member.Credentials.Current.Self with { Role = member.Identity.Current.Worker ? NodeRole.Worker : NodeRole.Manager }
        : null;

    /// <summary>Returns the state of the scheduled backups; null if the daemon makes none.</summary>
    internal Func<BackupReport>? Backups { get; set; }

    /// <exception cref="ClusterUnavailableException">No manager runs here.</exception>
    internal ICluster RequireCluster() => Manager?.Cluster ?? throw new ClusterUnavailableException(UnavailableReason);

    /// <summary>See <see cref="ClusterMasks.OfUser"/>; null while no manager runs here.</summary>
    internal ValueMask? FindMask(UserSpec? user) => Manager is { } manager ? ClusterMasks.For(manager.Cluster.Current).OfUser(user) : null;

    /// <summary>Warnings about the addresses with which this node takes part.</summary>
    internal IReadOnlyList<string> Warnings() => member?.AddressProblem is { } problem ? [$"WARNING: {problem}"] : [];

    /// <summary>The part of <c>/info</c> about the cluster.</summary>
    internal SwarmInfo Info()
    {
        if (this.damage is { } damage)
            return new SwarmInfo { LocalNodeState = LocalNodeState.Error, Error = damage };
        if (this.member is not { Ready: true } member)
            return new SwarmInfo();
        var own = member.Identity.Current;
        var info = new SwarmInfo
        {
            NodeId = own.NodeId.Value,
            NodeAddr = own.Address,
            Warnings = Warnings(),
            Encryption = member.Encryption,
            LocalNodeState = member.Manager.Locked ? LocalNodeState.Locked : LocalNodeState.Active,
            RemoteManagers = [.. member.Managers.Known.Select(m => new PeerNode { NodeId = m.NodeId.Value, Addr = m.Address })],
        };
        if (member.Manager.Host is not { } manager)
            return info;
        var state = manager.Cluster.Current;
        var view = manager.Managers.View;
        var managers = NodeLookup.Managers(state).ToList();
        return info with
        {
            ControlAvailable = true,
            RemoteManagers = [.. managers.Select(
                n => new PeerNode { NodeId = n.Id.Value, Addr = n.ManagerStatus!.Addr, GossipStatus = view.StatusOf(n.Id)?.Shown })],
            Nodes = state.Nodes.Count,
            Encryption = WireGuardProgress.Describe(state.Swarm?.WireGuard),
            Managers = managers.Count,
            Cluster = state.Security is { } security ? security.Show(state.Swarm) : state.Swarm,
        };
    }
}
