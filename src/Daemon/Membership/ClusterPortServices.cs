using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Registry;
using Orchestrator.Daemon.Roles;
using Orchestrator.Manager.Gossip;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Daemon.Membership;

/// <summary>The gRPC services on a member's cluster port. A caller's certificate and the cluster's state decide what it may call.</summary>
internal sealed class ClusterPortServices
{
    private readonly LocalManager manager;
    private readonly ManagerLinks managers;
    private readonly ApiForwardingServer forwardingServer;
    private readonly NodeRegistry registry;
    private readonly VolumeAgent volumes;

    internal ClusterPortServices(SwarmParts parts, LocalManager manager, ManagerLinks managers, NodeRegistry registry, RemovedNodes removed)
    {
        (this.manager, this.managers, forwardingServer, this.registry) = (manager, managers, parts.ApiForwardingServer, registry);
        volumes = parts.Worker.OwnedVolumes;
        Rpc = new(parts.Time, parts.Logs.CreateLogger("Orchestrator.Shared.Rpc"))
        {
            Gate = (peer, access) => manager.Host is { } host ? host.Refuse(peer, access) : removed.Refuse(peer.NodeId),
        };
        DispatcherRpc.Map(Rpc, () => manager.Host?.Dispatcher);
        CertificatesRpc.Map(Rpc, () => manager.Host?.Certificates);
        OnlyCopiesRpc.Map(Rpc, caller => manager.Host is { } host ? OnlyCopyClient.Serve(host, caller) : null);
        RegistryRpc.Map(Rpc, () => manager.Host?.Registry);
        ServiceImagesRpc.Map(Rpc, () => manager.Host is { } host ? ClusterImageSource.Serve(host) : null);
        NodeImagesRpc.Map(
            Rpc, manager.Images, call => call.Peer is { } peer ? RefuseProxyCall(peer) : null,
            () => manager.Host is { } host ? ImageLocator.Serve(host) : null);
        ControlRpc.Map(Rpc, call => call.Peer is { } peer ? manager.Host?.ControlFor(peer.NodeId) : null);
        RpcPeerNetwork.Map(Rpc, () => manager.Host?.Peers);
        manager.Health.Map(Rpc);
        GossipCalls.Map(Rpc, () => manager.Host?.GossipCalls);
        TaskLogsRpc.Map(Rpc, parts.Worker.TaskLogs, call => call.Peer is { } peer ? RefuseProxyCall(peer) : null);
        ArchivedLogsRpc.Map(Rpc, parts.Worker.ArchivedLogs, call => call.Peer is { } peer ? RefuseProxyCall(peer) : null);
    }

    internal RpcServer Rpc { get; }

    /// <summary>
    /// Handles calls that are not gRPC: of managers to this host's Engine API, for images that this node shares, for layers, and of other
    /// nodes' registries and volume agents.
    /// </summary>
    internal Task HandleAsync(HttpContext http) =>
        http.Request.Path.StartsWithSegments("/registry", StringComparison.Ordinal)
            ? forwardingServer.RegistryAsync(http, Rpc, registry.Refuse, registry.ServeAsync)
        : VolumeLinks.Handles(http.Request) ? forwardingServer.VolumePeerAsync(http, Rpc, volumes)
        : PeerImagePaths.ParseImage(http.Request.Path.Value) is { } image
            ? forwardingServer.ShareAsync(
                http, Rpc, image, caller => new ImageLocator(manager, managers).RefuseAsync(image, caller, http.RequestAborted))
        : SharedLayers.Handles(http.Request)
            ? forwardingServer.SendLayerAsync(http, Rpc, manager.Host is { } host ? id => AddressOf(host.Cluster.Current, new(id)) : null)
        : manager.Host is not null && SharedImages.Handles(http.Request)
            ? forwardingServer.ShareAsync(http, Rpc)
            : forwardingServer.HandleAsync(http, Rpc, RefuseProxyCall);

    private static string? AddressOf(ClusterState state, NodeId node) =>
        state.Nodes.TryGetValue(node, out var known) && known.Status.State != NodeState.Down ? WireGuardNodes.DialAddress(known) : null;

    /// <summary>
    /// The reason why a caller with a manager's certificate may not access this host's containers; null: it may. A manager checks the
    /// cluster's state. A worker has no state, and checks the list of managers from its session, which no longer names a manager that was
    /// demoted or removed.
    /// </summary>
    private string? RefuseProxyCall(PeerIdentity peer) => this.manager.Host is { } manager ? manager.Refuse(peer, RpcAccess.Manager)
        : managers.Known.Any(m => m.NodeId == peer.NodeId) ? null
        : $"node {peer.NodeId} is not one of the managers that this node knows";
}
