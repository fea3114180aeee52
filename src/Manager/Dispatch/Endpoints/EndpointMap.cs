using Orchestrator.Manager.Routes.Dispatch;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// The endpoints of the cluster by network and by service. It is edited object by object. <see cref="Publish"/> ends the edits of one
/// state, and marks the nodes whose tables they may have changed.
/// </summary>
internal sealed class EndpointMap
{
    private readonly Dictionary<NetworkId, NetworkEndpoints> networks = [];
    private readonly Dictionary<ServiceId, ServiceBackends> services = [];
    private readonly HashSet<NetworkEndpoints> editedNetworks = [];
    private readonly HashSet<ServiceBackends> editedServices = [];
    private readonly HashSet<ServiceBackends> redefined = [];
    private readonly List<NodeEntry> moved = [];

    /// <summary>By service: the tasks that no table lists, because another task of their slot has their address.</summary>
    private readonly Dictionary<ServiceId, HashSet<TaskId>> hidden = [];
    private readonly PoolUpdater pools;
    private bool hasNewPath;
    private int maxBits;
    private int maxProxyBits;

    internal EndpointMap(NodeDirectory nodes, DeferredStops stops) => (Nodes, Proxies, pools) = (nodes, new(nodes), new(this, stops));

    internal NodeDirectory Nodes { get; }

    internal ProxyDirectory Proxies { get; }

    internal ListeningPorts Listening { get; } = new();

    /// <summary>The state as of the last <see cref="Publish"/>.</summary>
    internal ClusterState State { get; private set; } = ClusterState.Empty;

    /// <summary>The MTU of the narrowest path between the nodes, as last published.</summary>
    internal int? Mtu { get; private set; }

    /// <summary>The pools of published ports and routes, which all nodes get.</summary>
    internal HashSet<BackendPool> PortPools { get; } = [];

    internal PeerLists PeerLists { get; } = new();

    internal NetworkEndpoints? FindEndpoints(NetworkId id) => networks.GetValueOrDefault(id);

    internal ServiceBackends? FindEndpoints(ServiceId id) => services.GetValueOrDefault(id);

    internal Network? FindNetwork(NetworkId id) => State.Networks.GetValueOrDefault(id) ?? State.LeavingNetworks.GetValueOrDefault(id);

    /// <summary>
    /// Whether the nodes on the network get each other's locations. The ingress network carries only connections to published ports, for
    /// which the pools have the routes.
    /// </summary>
    internal bool IsMeshed(NetworkId id) =>
        FindNetwork(id) is { } network && !(network.Ingress && Nodes.IsLarge) && !DirectNetworks.Contains(network);

    internal NetworkEndpoints Edit(NetworkId id)
    {
        var network = FindEndpoints(id) ?? (networks[id] = new(id));
        editedNetworks.Add(network);
        return network;
    }

    internal void SetNode(NodeEntry node, NodeLocation location)
    {
        if ((node.Location.Address, node.Location.Key, node.Location.Path) != (location.Address, location.Key, location.Path))
        {
            moved.Add(node);
            hasNewPath |= node.Location.Address is not null && location.Address is not null && node.Location.Path != location.Path;
            PeerLists.Invalidate(Nodes.Members);
            hasNewPath |= node.Location.IsBehindNat || location.IsBehindNat; // it is a peer of all nodes
            PeerLists.Invalidate(Nodes.BehindNat);
            foreach (var network in node.Networks.Keys)
                PeerLists.Invalidate(networks[network].Members);
        }

        Nodes.Set(node, location);
    }

    internal void SetService(ClusterState state, ServiceId id)
    {
        var service = state.Services.GetValueOrDefault(id);
        var isListed = service is { PendingDelete: false } && (state.RouteIndex.Forwards(id)
            || service.Spec.TaskTemplate.Networks.Count + service.Endpoint.Ports.Count + service.Endpoint.VirtualIps.Count > 0);
        if (!isListed && !services.ContainsKey(id))
            return;
        var endpoints = Edit(id);
        endpoints.SetService(service is { PendingDelete: false } ? service : null);
        endpoints.IsInternal = service?.Spec.TaskTemplate.Networks is [_, ..] attached
            && attached.All(network => state.Networks.GetValueOrDefault(new(network.Target))?.Internal == true);
        redefined.Add(endpoints);
    }

    /// <param name="task">Null if the task was deleted.</param>
    internal void SetTask(ClusterState state, ServiceId service, TaskId id, ServiceTask? task)
    {
        hidden.Remove(service, out var concerned);
        foreach (var other in task is null ? [] : SharedAddresses.Others(state, task))
            (concerned ??= []).Add(other.Id);
        Place(state, service, id, task);
        if (concerned is null)
            return;
        foreach (var other in concerned.Where(other => other != id).Order())
            Place(state, service, other, state.Tasks.Find(other));
    }

    /// <summary>Counts a task or container of the node on a network.</summary>
    /// <param name="sign">1 to add it, -1 to take it out.</param>
    internal void CountMember(NodeEntry node, NetworkId id, int sign)
    {
        var before = node.Networks.GetValueOrDefault(id);
        if (before + sign == 0)
            node.Networks.Remove(id);
        else
            node.Networks[id] = before + sign;
        if (before != 0 && before + sign != 0)
            return;
        var network = Edit(id);
        network.Members.Set(node.Id.Value, before == 0 ? node : null);
        PeerLists.Invalidate(network.Members);
        network.Changed |= Nodes.IsLarge ? FeedParts.Peers : FeedParts.None;
        node.Mark(FeedParts.Networks);
    }

    /// <summary>A container keeps its names while it runs or is started again by its policy: its node reports when it is gone.</summary>
    internal void CountContainer(Attachment attachment, NodeLocation location, int sign)
    {
        var addresses = attachment.Given.ToList();
        foreach (var address in addresses)
        {
            var network = Edit(attachment.Container.NetworkId);
            if (location.Address is { } peer)
                network.CountLocation(EndpointLocations.Key(addresses, address), peer, sign);
            foreach (var name in attachment.Container.Aliases)
            {
                if (location.IsUp)
                    network.CountName(name, address, sign);
                else if (location.IsSilent)
                    network.CountStandbyName(name, address, sign);
            }
        }
    }

    internal void Publish(ClusterState state)
    {
        if (state.NodeIndex.NarrowestMtu != Mtu)
        {
            Mtu = state.NodeIndex.NarrowestMtu;
            Nodes.MarkAll(FeedParts.Peers);
        }

        (State, var bits) = (state, HashRange.MaxBitsFor(Nodes.Members.Count));
        if (bits != maxBits)
        {
            // Rare: the cluster has doubled or halved.
            maxBits = bits;
            Nodes.MarkAll(FeedParts.Networks | FeedParts.Peers);
            foreach (var pool in PortPools)
            {
                pool.Divide(pool.Bits);
                editedServices.Add(pool.Service);
            }
        }

        (var formerProxyBits, maxProxyBits) = (maxProxyBits, HashRange.MaxBitsFor(Proxies.Nodes.Count));
        if (formerProxyBits != maxProxyBits)
            editedServices.UnionWith(PortPools.Select(pool => pool.Service));

        foreach (var network in editedNetworks.Where(n => n.MaxBits != HashRange.MaxBitsFor(n.Members.Count)))
        {
            network.MaxBits = HashRange.MaxBitsFor(network.Members.Count);
            editedServices.UnionWith(network.Pools.Select(pool => pool.Service));
        }

        foreach (var service in editedServices)
        {
            service.ChooseBackends();
            pools.SetRule(service, BackendRule.For(state, service.Id, Listening.For(service.Id)));
            if (redefined.Remove(service))
                pools.Replace(service);
            pools.Update(service);
            if (service.IsEmpty)
                services.Remove(service.Id);
        }

        PeerPlan.MarkPeersOf(this, moved, hasNewPath);
        foreach (var network in editedNetworks)
            PublishNetwork(network);
        moved.Clear();
        hasNewPath = false;
        editedServices.Clear();
        editedNetworks.Clear();
    }

    private void Place(ClusterState state, ServiceId service, TaskId id, ServiceTask? task)
    {
        var placed = PlacedTask.From(state, task, Nodes, FindEndpoints(service)?.Tasks.Find(id.Value));
        if (placed is not null && SharedAddresses.IsHidden(state, task!))
        {
            hidden.TryAdd(service, []);
            hidden[service].Add(id);
            placed = null;
        }

        if (!services.ContainsKey(service))
        {
            if (placed is null)
                return;
            Edit(service);
            SetService(state, service);
        }

        Edit(service).SetTask(id, placed);
    }

    private void PublishNetwork(NetworkEndpoints network)
    {
        var hadNames = network.Rows.Names.Count > 0;
        var parts = network.Publish();
        if (!IsMeshed(network.Id))
            parts &= hadNames || network.Rows.Names.Count > 0 ? ~FeedParts.Peers : FeedParts.Networks;
        foreach (var node in parts == FeedParts.None ? [] : network.Members.All)
            node.Mark(parts);
        if (network.IsEmpty)
            networks.Remove(network.Id);
    }

    private ServiceBackends Edit(ServiceId id)
    {
        var service = FindEndpoints(id) ?? (services[id] = new(id, Edit));
        editedServices.Add(service);
        return service;
    }
}
