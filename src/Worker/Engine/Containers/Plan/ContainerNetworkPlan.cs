using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The networks that a container joins and the ports that it publishes.</summary>
internal sealed record ContainerNetworkPlan
{
    internal const string DefaultNetwork = "bridge";

    /// <summary>A shorter prefix could be the name of a cluster's network that this host does not have yet, such as <c>db</c>.</summary>
    private const int MinIdPrefix = 8;

    private static readonly IPNetwork LinkLocalRange = new(new IPAddress([169, 254, 0, 0]), 16);

    internal static Problem AliasNeedsOwnNetwork { get; } =
        new("NetworkingConfig", "network-scoped alias is supported only for containers in user defined networks");

    /// <summary>The container uses the host's own network and gets no sandbox.</summary>
    public bool HostNetwork { get; init; }

    /// <summary>The container whose network this one uses, so that it gets no sandbox.</summary>
    public string? Joins { get; init; }

    public ImmutableArray<EndpointRequest> Endpoints { get; init; } = [];
    public ImmutableArray<PortRequest> Ports { get; init; } = [];

    /// <summary>Warnings for the user about settings that have no effect.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>The network that a mode or a name in a request means. Stock clients send <c>default</c> when the user names none.</summary>
    internal static string NameOf(string? mode) => string.IsNullOrEmpty(mode) || mode == "default" ? DefaultNetwork : mode;

    /// <summary>
    /// The names by which other containers find this one, except on the default network: its name, the first 12 digits of its id, and its
    /// hostname.
    /// </summary>
    internal static IReadOnlyList<string> NamesOf(string name, string id, string? hostname) =>
        [.. new[] { name, id.Length > 12 ? id[..12] : id, hostname ?? "" }.Where(n => n.Length > 0).Distinct(StringComparer.Ordinal)];

    /// <summary>The networks that a container joins when it is started.</summary>
    internal static ContainerNetworkPlan Build(StoredContainer container, IReadOnlyList<HostNetwork> networks, List<Problem> problems)
    {
        var host = PublishAllPlan.Apply(container.Config, container.HostConfig);
        var names = NamesOf(container.Name, container.Id, container.Config.Hostname);
        return container.LeftMode
            ? Joined(
                Requested(
                    (container.Networking?.EndpointsConfig ?? new Dictionary<string, EndpointSettings?>()).Select(g => (g.Key, g.Value)),
                    names, networks, problems),
                host, networks, problems)
            : Build(host, container.Networking, names, networks, problems);
    }

    /// <param name="networking">The endpoint settings of the request. The network that is also the mode comes first.</param>
    /// <param name="names">The container's <see cref="NamesOf"/>.</param>
    internal static ContainerNetworkPlan Build(
        HostConfig host, NetworkingConfig? networking, IReadOnlyList<string> names, IReadOnlyList<HostNetwork> networks,
        List<Problem> problems)
    {
        var mode = NameOf(host.NetworkMode);
        if (NamespaceModes.ContainerOf(mode) is { } other)
        {
            if (networking?.EndpointsConfig.Count > 0)
                problems.Add(
                    new Problem("NetworkingConfig",
                        $"conflicting options: cannot attach both user-defined and non-user-defined network-modes ({mode})"));
            Published(host.PortBindings, null, problems);
            return new ContainerNetworkPlan { Joins = other };
        }

        if (mode is "host" or "none")
        {
            if (networking?.EndpointsConfig.Keys.Any(k => k != mode) ?? false)
                problems.Add(new Problem("NetworkingConfig", $"conflicting options: cannot attach both user-defined and non-user-defined network-modes ({mode})"));
            return new ContainerNetworkPlan
            {
                HostNetwork = mode == "host",
                Warnings = Published(host.PortBindings, null, problems).IsEmpty
                    ? []
                    : [$"Published ports are discarded when using {mode} network mode"],
            };
        }

        var asked = new List<(string Reference, EndpointSettings? Settings)>();
        var given = networking?.EndpointsConfig ?? new Dictionary<string, EndpointSettings?>();
        var firstKey = KeyOf(mode, given.Keys, networks);
        var settings = firstKey is null ? null : given[firstKey];
        // SDKs name the links of a container in its host config also on networks where the endpoint has them.
        if (mode != DefaultNetwork && host.Links.Count > 0 && settings is not { Links.Count: > 0 })
            settings = (settings ?? new EndpointSettings()) with { Links = host.Links };
        asked.Add((mode, settings));
        asked.AddRange(given.Where(g => g.Key != firstKey).Select(g => (g.Key, g.Value)));

        return Joined(Requested(asked, names, networks, problems), host, networks, problems);
    }

    /// <summary>
    /// A request without a network mode that names its networks gets only those, as in Docker. The default network would give a container
    /// on an internal network a way out.
    /// </summary>
    internal static bool SkipsDefaultNetwork(HostConfig host, NetworkingConfig? networking, IReadOnlyList<HostNetwork> networks) =>
        host is { NetworkMode: null or "" or "default", Links.Count: 0 } && networking is { EndpointsConfig.Count: > 0 }
        && KeyOf(DefaultNetwork, networking.EndpointsConfig.Keys, networks) is null;

    /// <summary>Asks for the ports that the host chose for the container's last run, so that others find it there again.</summary>
    internal static ImmutableArray<PortRequest> PreferPreviousPorts(ImmutableArray<PortRequest> wanted, IReadOnlyList<StoredPort> had)
    {
        var left = had.GroupBy(p => (p.ContainerPort, p.HostIp, p.Protocol), p => p.HostPort)
            .ToDictionary(g => g.Key, g => new Queue<int>(g));
        return [.. wanted.Select(port =>
        {
            var key = (port.ContainerPort, port.HostIp?.ToString(), port.Protocol == PortProtocol.Udp ? "udp" : "tcp");
            return port.HostPort <= 0 && left.TryGetValue(key, out var ports) && ports.TryDequeue(out var former)
                ? port with { Former = former }
                : port;
        })];
    }

    /// <summary>The endpoint that a container asks for on a network.</summary>
    internal static EndpointRequest Endpoint(
        HostNetwork network, EndpointSettings? settings, IReadOnlyList<string> names, List<Problem> problems)
    {
        if (network.Name == DefaultNetwork && settings is { Aliases.Count: > 0 })
            problems.Add(AliasNeedsOwnNetwork);
        if (network.Name == DefaultNetwork && settings is { Links.Count: > 0 })
            problems.Add(
                new Problem("NetworkingConfig", "links on the default network are set when the container is created, in HostConfig.Links"));
        var (interfaceName, sysctls) = EndpointOptions.Read((settings ?? new()).DriverOpts, allowsOthers: network.IsOfPlugin, problems);
        problems.AddRange(ResolverValidation.Check("NetworkingConfig.Aliases", settings?.Aliases ?? []));
        return new EndpointRequest
        {
            NetworkId = network.Id,
            Address = Address(settings?.IpamConfig?.Ipv4Address, AddressFamily.InterNetwork, network, problems),
            Address6 = Address(settings?.IpamConfig?.Ipv6Address, AddressFamily.InterNetworkV6, network, problems),
            Mac = Mac(settings, problems),
            Links = Links(settings, problems),
            LinkLocal = LinkLocal(settings, problems),
            // The container's own name comes first: a reverse DNS query for the address returns it.
            Aliases = network.Name == DefaultNetwork
                ? []
                : [.. names.Take(1).Concat(settings?.Aliases ?? []).Concat(names).Distinct(StringComparer.Ordinal)],
            InterfaceName = interfaceName,
            Sysctls = sysctls,
            SkipsIpv6 = EndpointOptions.DisablesIpv6(sysctls),
            GatewayPriority = settings?.GwPriority ?? 0,
            DriverOptions = network.IsOfPlugin ? settings?.DriverOpts : null,
        };
    }

    internal static bool DisablesIpv6(HostConfig host) => host.Sysctls.GetValueOrDefault("net.ipv6.conf.all.disable_ipv6") == "1";

    internal static EndpointRequest WithHostSettings(EndpointRequest endpoint, HostConfig host) =>
        DisablesIpv6(host) ? endpoint with { SkipsIpv6 = true } : endpoint;

    private static ContainerNetworkPlan Joined(
        ImmutableArray<EndpointRequest> endpoints, HostConfig host, IReadOnlyList<HostNetwork> networks, List<Problem> problems)
    {
        // Replies to published ports and routes have to leave by a network that the host or the cluster reaches.
        endpoints = [.. endpoints.Select(one => one.GatewayPriority == 0 && IsUnreached(one) ? one with { GatewayPriority = -1 } : one)];
        var first = DefaultRoutePlan.Choose(endpoints.Select(e => (e, e, networks.FirstOrDefault(n => n.Id == e.NetworkId))));
        var address = networks.FirstOrDefault(n => n.Id == first?.NetworkId)?.Bridge.HostAddress;
        var ports = Published(host.PortBindings, address, problems);
        var discardsPorts = !ports.IsEmpty && !endpoints.IsEmpty && endpoints.All(one => NetworkOf(one)?.Macvlan is not null);
        return new ContainerNetworkPlan
        {
            Endpoints = [.. endpoints.Select(endpoint => WithHostSettings(endpoint, host))],
            Ports = discardsPorts ? [] : ports,
            Warnings = discardsPorts ? ["Published ports are discarded on macvlan networks: connect to the container's own address"] : [],
        };

        HostNetwork? NetworkOf(EndpointRequest endpoint) => networks.FirstOrDefault(network => network.Id == endpoint.NetworkId);

        bool IsUnreached(EndpointRequest endpoint) => NetworkOf(endpoint) is { } network
            && (network.ConfigFrom is not null || (network.Macvlan is not null && (network.IsOfCluster || host.PortBindings.Count > 0)));
    }

    private static ImmutableArray<EndpointRequest> Requested(
        IEnumerable<(string Reference, EndpointSettings? Settings)> asked, IReadOnlyList<string> names, IReadOnlyList<HostNetwork> networks,
        List<Problem> problems)
    {
        var endpoints = ImmutableArray.CreateBuilder<EndpointRequest>();
        foreach (var (reference, settings) in asked)
        {
            if (Find(reference, networks) is { } network)
                endpoints.Add(Endpoint(network, settings, names, problems));
            else
                problems.Add(NotFound(reference));
        }

        return endpoints.ToImmutable();
    }

    internal static HostNetwork? Find(string reference, IReadOnlyList<HostNetwork> networks) =>
        networks.FirstOrDefault(n => n.Id == reference)
        ?? networks.FirstOrDefault(n => n.Name == reference)
        ?? (reference.Length < MinIdPrefix ? null : networks.FirstOrDefault(n => n.Id.StartsWith(reference, StringComparison.Ordinal)));

    /// <summary>The key of a request's endpoints that names the network of the mode; null if no key does.</summary>
    internal static string? KeyOf(string mode, IEnumerable<string> keys, IReadOnlyList<HostNetwork> networks) =>
        keys.FirstOrDefault(key => NameOf(key) == mode || (Find(mode, networks) is { } first && Find(key, networks)?.Id == first.Id));

    internal static Problem NotFound(string reference) => new("NetworkingConfig", $"network {reference} not found");

    private static IPAddress? Address(string? text, AddressFamily family, HostNetwork network, List<Problem> problems)
    {
        if (string.IsNullOrEmpty(text))
            return null;
        var name = NetworkFamilies.Name(family);
        var address = InetAddress.Parse(text)?.ToIPAddress();
        var subnets = network.SubnetsOf(family).Select(subnet => subnet.Prefix).ToList();
        var problem = address is null || address.AddressFamily != family ? $"invalid {name} address: {text}"
            : network.Subnets.IsEmpty || subnets.Exists(subnet => subnet.Contains(address)) ? null
            : subnets.Count == 0 ? $"{name} address {address}: network {network.Name} has no {name} subnet"
            : $"address {address} is not in {string.Join(" or ", subnets)}, the subnet of network {network.Name}";
        if (problem is not null)
            problems.Add(new Problem("NetworkingConfig", problem));
        return address;
    }

    private static ImmutableArray<LinkName> Links(EndpointSettings? settings, List<Problem> problems)
    {
        var links = ImmutableArray.CreateBuilder<LinkName>();
        foreach (var text in settings?.Links ?? [])
        {
            if (LinkPlan.Parse(text) is var (name, alias))
                links.Add(new LinkName(name, alias));
            else
                problems.Add(new Problem("NetworkingConfig", LinkPlan.Malformed(text)));
        }

        return links.ToImmutable();
    }

    private static ImmutableArray<IPAddress> LinkLocal(EndpointSettings? settings, List<Problem> problems)
    {
        var addresses = ImmutableArray.CreateBuilder<IPAddress>();
        foreach (var text in settings?.IpamConfig?.LinkLocalIps ?? [])
        {
            if (InetAddress.Parse(text)?.ToIPAddress() is { } address && (address.IsIPv6LinkLocal || LinkLocalRange.Contains(address)))
                addresses.Add(address);
            else
                problems.Add(
                    new Problem("NetworkingConfig", $"invalid link-local address: '{text}': it must be in {LinkLocalRange} or fe80::/10"));
        }

        return addresses.ToImmutable();
    }

    private static PhysicalAddress? Mac(EndpointSettings? settings, List<Problem> problems)
    {
        if (string.IsNullOrEmpty(settings?.MacAddress))
            return null;
        if (PhysicalAddress.TryParse(settings.MacAddress, out var mac))
            return mac;
        problems.Add(new Problem("NetworkingConfig", $"invalid MAC address: {settings.MacAddress}"));
        return null;
    }

    /// <param name="usual">The host's address for ports that name none; null: every address.</param>
    private static ImmutableArray<PortRequest> Published(
        IReadOnlyDictionary<string, IReadOnlyList<PortBinding>> bindings, IPAddress? usual, List<Problem> problems)
    {
        var ports = ImmutableArray.CreateBuilder<PortRequest>();
        foreach (var (key, hosts) in bindings)
        {
            var parts = key.Split('/');
            var protocol = parts.Length == 1 ? "tcp" : parts[1].ToLowerInvariant();
            if (parts.Length > 2 || !TryPort(parts[0], out var inside) || inside == 0)
            {
                problems.Add(new Problem("HostConfig.PortBindings", $"invalid port specification: \"{key}\""));
                continue;
            }

            if (protocol is not ("tcp" or "udp"))
            {
                problems.Add(new Problem("HostConfig.PortBindings", $"port {key}: only tcp and udp can be published"));
                continue;
            }

            var transport = protocol == "tcp" ? PortProtocol.Tcp : PortProtocol.Udp;
            foreach (var binding in hosts is { Count: > 0 } ? hosts : [new PortBinding()])
            {
                var given = InetAddress.Parse(binding.HostIp);
                var address = given is { } named ? named.ToIPAddress() : usual;
                var wildcard = address is not null && InetAddress.From(address).IsAny ? address : null;
                if (given is null && !string.IsNullOrEmpty(binding.HostIp))
                    problems.Add(new Problem("HostConfig.PortBindings", $"invalid IP address: {binding.HostIp}"));
                else if (address is { IsIPv6LinkLocal: true } or { IsIPv6Multicast: true })
                    problems.Add(new Problem("HostConfig.PortBindings", $"{address} is link-local or multicast: no port can be on it"));
                else if (!TryRange(binding.HostPort, out var outside, out var last))
                    problems.Add(new Problem("HostConfig.PortBindings", $"invalid port specification: \"{binding.HostPort}\""));
                else
                    ports.Add(new PortRequest(transport, wildcard is null ? address : null, outside, inside, last) { Wildcard = wildcard });
            }
        }

        if (ports.Count > PortSet.MaxPorts)
            problems.Add(new Problem("HostConfig.PortBindings", $"{ports.Count} ports are more than the {PortSet.MaxPorts} that a container can have"));
        return ports.ToImmutable();
    }

    /// <summary>
    /// Reads a port, a range <c>FIRST-LAST</c> from which a free port is taken, or an empty text. <paramref name="last"/> is 0 except for a
    /// range.
    /// </summary>
    private static bool TryRange(string? text, out int first, out int last)
    {
        (first, last) = (0, 0);
        if (string.IsNullOrEmpty(text))
            return true;
        var dash = text.IndexOf('-');
        return dash < 0
            ? TryPort(text, out first)
            : TryPort(text[..dash], out first) && TryPort(text[(dash + 1)..], out last) && first > 0 && first <= last;
    }

    private static bool TryPort(string text, out int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port <= 65535;
}
