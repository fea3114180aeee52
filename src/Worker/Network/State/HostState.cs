using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.State;

/// <summary>The networks, containers and services that this host knows. Only the network thread uses this object.</summary>
internal sealed class HostState
{
    private readonly PortIndex ports = new();

    internal Dictionary<string, NetworkState> Networks { get; } = new(StringComparer.Ordinal);

    /// <summary>Sandboxes that are complete.</summary>
    internal Dictionary<string, SandboxFile> Sandboxes { get; } = new(StringComparer.Ordinal);

    /// <summary>The IDs of sandboxes that are being created or removed.</summary>
    internal HashSet<string> Busy { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The last sandbox of each released address, with the number of its interface. The kernel keeps a namespace, with its link, until
    /// the last connection is closed, which takes minutes if the other end does not answer. Until then the old link would answer for the
    /// next owner of the address.
    /// </summary>
    internal Dictionary<(string Network, IPAddress Address), (string Sandbox, int Interface)> FormerOwners { get; } = [];

    /// <summary>The last service table. Of its ports, only those that are published on this host.</summary>
    internal ServiceTable Services { get; set; } = new() { Version = 0 };

    /// <summary>The services' backends that get no new connections now, because they did not respond to the last ones.</summary>
    internal ImmutableHashSet<IPAddress> Ejected { get; set; } = [];

    /// <summary>The service table without the ejected backends.</summary>
    internal ServiceTable HealthyServices => EjectionPlan.WithoutEjected(Services, Ejected);

    /// <summary>The running containers whose rules for virtual addresses could not be written, each with the error.</summary>
    internal ImmutableArray<(string Subject, string Message)> ContainerFaults { get; set; } = [];

    internal RoutingSettings Routing { get; init; } = new();

    /// <summary>Other machines can reach the host only over IPv6.</summary>
    internal bool LacksIpv4 { get; set; }

    /// <summary>See <see cref="RoutingSettings.RelaysIpv6"/>.</summary>
    internal bool RelaysIpv6 => Routing.RelaysIpv6 || LacksIpv4;

    /// <summary>The services' ports that are meant for all IPv6 clients. These are relayed on every host.</summary>
    internal ImmutableHashSet<(string? Service, PortProtocol Protocol, int Port)> Ipv6Ports { get; set; } = [];

    /// <summary>Whether the host has to forward IPv6 packets: for its own networks, or to the backends of published ports.</summary>
    internal bool UsesIpv6 => Bridged.Any(network => network.Network.Has(AddressFamily.InterNetworkV6))
        || Services.Ports.Any(port => port.Backends.Any(backend => backend.Address.AddressFamily == AddressFamily.InterNetworkV6));

    internal IReadOnlyList<RuledNetwork> RuledNetworks => [.. Bridged.Select(RulesOf)];

    /// <summary>The bridges whose names the user has chosen.</summary>
    internal ImmutableArray<string> NamedBridges =>
        [.. Networks.Values.Where(network => network.Network.Bridge.Name is not null).Select(network => network.Bridge)];

    /// <summary>The bridges that may get a tunnel, by network ID. Clients reach the ingress network by the hosts' own tunnel.</summary>
    internal IReadOnlyDictionary<string, string> Bridges => Bridged.Where(network => !network.Network.IsIngress)
        .ToDictionary(network => network.Network.Id, network => network.Bridge, StringComparer.Ordinal);

    /// <summary>The networks that have a bridge of orch's own.</summary>
    internal IEnumerable<NetworkState> Bridged => Networks.Values.Where(network => network.Network.HasBridge);

    /// <summary>
    /// The ranges of a container's networks that do not contain its own addresses. Containers in them are on the same links. On a
    /// plugin's network, the plugin names such
    /// ranges.
    /// </summary>
    internal ImmutableArray<LinkRange> Beside(IEnumerable<EndpointInfo> endpoints) =>
    [
        .. from endpoint in endpoints
           from subnet in Networks.GetValueOrDefault(endpoint.NetworkId)?.Network is { IsOfPlugin: false } network ? network.Subnets : []
           where endpoint.AddressOf(subnet.Family) is { } own && !subnet.Prefix.Contains(own)
           select new LinkRange(endpoint.InterfaceName, subnet.Prefix),
        .. from endpoint in endpoints
           from route in endpoint.Routes
           where route.NextHop is null
           select new LinkRange(endpoint.InterfaceName, route.Destination),
    ];

    /// <summary>The ports that the kernel must forward in one family, and the changes that lead there.</summary>
    internal (PortTable Table, PortForwardingPlan Plan) WantedPorts(PortTable actual, AddressFamily family) =>
        actual.After([.. ContainerPorts().SelectMany(published => published.Forwarded)], HealthyServices.Ports, family);

    /// <summary>The ports that are open at the containers' own addresses of one family.</summary>
    internal ImmutableArray<DirectPort> WantedDirectPorts(AddressFamily family) =>
        [.. ContainerPorts().SelectMany(published => published.Direct).Where(port => port.Address.AddressFamily == family).Distinct()];

    internal ImmutableArray<LinkedPort> WantedLinkedPorts() =>
        Bridged.Any(network => network.Network.Bridge.Isolated) ? LinkedPortPlan.Build(Sandboxes, Networks) : [];

    /// <summary>The ports that the shim relays, because the kernel cannot forward them.</summary>
    internal ImmutableArray<RelayedPort> WantedRelays() =>
        PortRelayPlan.Build(ContainerPorts(), HealthyServices.Ports, RelaysIpv6, Ipv6Ports);

    /// <summary>
    /// The endpoint that has the family's default route; null if all networks with the family are internal, or their plugins have named no
    /// gateway.
    /// </summary>
    internal EndpointInfo? DefaultRouteEndpoint(
        IEnumerable<EndpointRequest> requests, IEnumerable<EndpointInfo> endpoints, AddressFamily family = AddressFamily.InterNetwork) =>
        DefaultRoutePlan.Choose(
        requests.Zip(
            endpoints, (wanted, endpoint) => (endpoint, wanted,
                endpoint.GatewayOf(family) is null ? null : Networks.GetValueOrDefault(endpoint.NetworkId)?.Network)));

    /// <summary>A container's default gateways, at most one of each family.</summary>
    internal ImmutableArray<IPAddress> Gateways(ImmutableArray<EndpointRequest> requests, ImmutableArray<EndpointInfo> endpoints) =>
        [.. IpFamilies.Both.Select(family => DefaultRouteEndpoint(requests, endpoints, family)?.GatewayOf(family)).OfType<IPAddress>()];

    /// <summary>
    /// Whether a plugin leaves it to orch to give the container a default gateway, and none of its other networks has one.
    /// </summary>
    internal bool NeedsDefaultGateway(SandboxFile file)
    {
        var asked = file.Request.Endpoints.Zip(file.Sandbox.Endpoints).Where(pair => !pair.Second.IsGatewayOnly).ToList();
        return DefaultRouteEndpoint(asked.Select(pair => pair.First), asked.Select(pair => pair.Second)) is null
            && asked.Any(pair =>
                pair.Second.NeedsDefaultGateway && Networks.GetValueOrDefault(pair.Second.NetworkId)?.Network.Internal == false);
    }

    /// <summary>The error message if this daemon has already published the port; else null.</summary>
    internal string? PublishedBy(PortProtocol protocol, IPAddress? hostIp, int port)
    {
        if (port == 0)
            return null;
        var name = new HostPort(protocol, port);
        foreach (var file in Sandboxes.Values)
        {
            if (ports.Find(file.Sandbox, name).Any(other => ServicePortPlan.Overlaps(other.HostIp, hostIp)))
                return $"port {name} is already published by container {file.Request.Name} ({Sandbox.Short(file.Request.Id)})";
        }

        return ports.Find(Services, name).FirstOrDefault(other => ServicePortPlan.Overlaps(other.HostIp, hostIp)) is { } service
            ? $"port {name} is already published by service {service.ServiceName}"
            : null;
    }

    /// <summary>The network that a container asks for.</summary>
    /// <exception cref="NetworkException">This host does not have it.</exception>
    internal NetworkState NetworkFor(SandboxRequest container, EndpointRequest wanted) =>
        Networks.TryGetValue(wanted.NetworkId, out var network)
        ? network
        : throw new NetworkException($"container {container.Hostname}: network {wanted.NetworkId} does not exist on this host");

    /// <exception cref="NetworkException">The network uses plugins, but the record of their hold is lost.</exception>
    internal static void CheckPlugin(HostNetwork network, EndpointRequest wanted)
    {
        if (network.Plugins is not null && wanted.HoldId is null)
            throw new NetworkException(
                $"network {network.Name}: the record of what its plugins hold for it is lost: remove the network and create it again");
    }

    internal bool HasOnlyIpv6(string sandboxId) =>
        Sandboxes.GetValueOrDefault(sandboxId)?.Sandbox.Endpoints is [_, ..] endpoints
        && endpoints.All(one => one is { Address: null, Address6: not null });

    internal bool HasIpv6(string sandboxId) =>
        Sandboxes.GetValueOrDefault(sandboxId)?.Sandbox.Endpoints.Any(endpoint => endpoint.Address6 is not null) == true;

    internal void RemoveNetwork(string id)
    {
        Networks.Remove(id);
        foreach (var left in FormerOwners.Keys.Where(left => left.Network == id).ToList())
            FormerOwners.Remove(left);
    }

    /// <summary>Forgets the <see cref="FormerOwners"/> whose links the kernel has deleted.</summary>
    internal void PruneFormerOwners(LinkNames names, Func<string, bool> hasLink)
    {
        foreach (var (address, _) in FormerOwners.Where(left => !hasLink(names.Veth(left.Value.Sandbox, left.Value.Interface))).ToList())
            FormerOwners.Remove(address);
    }

    /// <summary>Forgets all networks, containers and services.</summary>
    internal void Clear()
    {
        Networks.Clear();
        Sandboxes.Clear();
        Services = new ServiceTable { Version = 0 };
    }

    /// <summary>Describes the container that has an address, for error messages.</summary>
    internal string Holder(string networkId, IPAddress address)
    {
        var holder = Sandboxes.Values.FirstOrDefault(
            file => file.Sandbox.Endpoints.Any(endpoint => endpoint.NetworkId == networkId && endpoint.Addresses.Contains(address)));
        return holder is null ? "another container" : $"container {holder.Request.Name} ({Sandbox.Short(holder.Request.Id)})";
    }

    private RuledNetwork RulesOf(NetworkState network) => network.Network.IsOfCluster ? network.Rules : network.Rules with
    {
        Settings = Routing.OpensIpv6 ? network.Network.Bridge with { Ipv6Mode = GatewayMode.NatUnprotected } : network.Network.Bridge,
        KeepsIpv6Sources = Routing.OpensIpv6,
        AllowsDirectRouting = Routing.AllowsDirectRouting,
    };

    /// <summary>Ports lead to the addresses that have the default routes, so that replies come back through this host.</summary>
    private IEnumerable<PublishedContainerPort> ContainerPorts()
    {
        foreach (var file in Sandboxes.Values.Where(file => !file.Sandbox.Ports.IsEmpty))
        {
            // The host cannot reach its own macvlan links.
            var reached = file.Request.Endpoints.Zip(file.Sandbox.Endpoints).Where(pair => !pair.Second.IsMacvlan).ToList();
            var (requests, endpoints) = (reached.ConvertAll(pair => pair.First), reached.ConvertAll(pair => pair.Second));
            ImmutableArray<PortDestination> routed =
            [
                .. from family in IpFamilies.Both
                   let endpoint = DefaultRouteEndpoint(requests, endpoints, family)
                   where endpoint?.AddressOf(family) is not null
                   select Destination(Networks[endpoint!.NetworkId].Network.Bridge, endpoint.AddressOf(family)!),
            ];
            ImmutableArray<PortDestination> destinations = routed.IsEmpty
                ? [.. endpoints.Take(1).SelectMany(endpoint => endpoint.Addresses, (_, address) => new PortDestination(address))]
                : routed;
            foreach (var port in file.Sandbox.Ports)
                yield return new(port, destinations, IsInternal: routed.IsEmpty) { Service = file.Request.Service };
        }
    }

    private PortDestination Destination(BridgeSettings settings, IPAddress address)
    {
        var isRouted = settings.ModeOf(address.AddressFamily) == GatewayMode.Routed;
        return new(address, IsDirect: isRouted || settings.TrustedLinks is not null || Routing.AllowsDirectRouting, isRouted);
    }
}
