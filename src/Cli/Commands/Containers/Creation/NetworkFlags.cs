using System.CommandLine;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>The container's networks, published ports, host names and DNS settings.</summary>
internal sealed class NetworkFlags
{
    private readonly Option<string[]> publish = Flags.List("--publish", "Publish a container's port(s) to the host", "list", "-p");
    private readonly Option<bool> publishAll = Flags.Switch("--publish-all", "Publish all exposed ports to random ports", "-P");
    private readonly Option<string[]> expose = Flags.List("--expose", "Expose a port or a range of ports", "list");
    private readonly Option<string?> hostname = Flags.Text("--hostname", "Container host name", "string", "-h");
    private readonly Option<string?> domainname = Flags.Text("--domainname", "Container NIS domain name");
    private readonly Option<string[]> network = Flags.List("--network", "Connect a container to a network", "network", "--net");
    private readonly Option<string[]> alias = Flags.List(
        "--network-alias", "Add network-scoped alias for the container", "list", "--net-alias");
    private readonly Option<string?> ip = Flags.Text("--ip", "IPv4 address (e.g., 172.30.100.104)");
    private readonly Option<string?> ip6 = Flags.Text("--ip6", "IPv6 address (e.g., 2001:db8::33)");
    private readonly Option<string[]> linkLocal = Flags.List("--link-local-ip", "Container IPv4/IPv6 link-local addresses", "list");
    private readonly Option<string[]> link = Flags.List("--link", "Add link to another container", "CONTAINER[:ALIAS]");
    private readonly Option<string?> mac = Flags.Text("--mac-address", "Container MAC address (e.g., 92:d0:c6:0a:29:33)");
    private readonly Option<string[]> addHost = Flags.List("--add-host", "Add a custom host-to-IP mapping (host:ip)", "list");
    private readonly Option<string[]> dns = Flags.List("--dns", "Set custom DNS servers", "list");
    private readonly Option<string[]> dnsOption = Flags.List("--dns-option", "Set DNS options", "list", "--dns-opt");
    private readonly Option<string[]> dnsSearch = Flags.List("--dns-search", "Set custom DNS search domains", "list");

    internal IEnumerable<Option> All =>
        [publish, publishAll, expose, hostname, domainname, network, alias, ip, ip6, linkLocal, link, mac, addHost, dns, dnsOption,
            dnsSearch];

    internal ContainerCreateRequest Apply(Invocation call, ContainerCreateRequest request)
    {
        var (mode, endpoints) = Endpoints(call);
        var ports = new PublishedPorts(call.Get(publish), call.Get(expose));
        return request with
        {
            Hostname = call.Get(hostname),
            Domainname = call.Get(domainname),
            ExposedPorts = ports.Exposed,
            // A network without settings is named by the mode alone.
            NetworkingConfig = endpoints.Count <= 1 && endpoints.Values.All(s => s is null)
                ? null
                : new NetworkingConfig { EndpointsConfig = endpoints },
            HostConfig = (request.HostConfig ?? new HostConfig()) with
            {
                NetworkMode = mode,
                Links = call.Get(link) ?? [],
                PortBindings = ports.Bindings,
                PublishAllPorts = call.Get(publishAll),
                ExtraHosts = [.. (call.Get(addHost) ?? []).Select(HostEntry)],
                Dns = call.Get(dns) ?? [],
                DnsOptions = call.Get(dnsOption) ?? [],
                DnsSearch = call.Get(dnsSearch) ?? [],
            },
        };
    }

    /// <summary>The network mode, which is the first network's name, and the settings of every network.</summary>
    private (string Mode, IReadOnlyDictionary<string, EndpointSettings?> Endpoints) Endpoints(Invocation call)
    {
        var endpoints = new Dictionary<string, EndpointSettings?>(StringComparer.Ordinal);
        string? mode = null;
        foreach (var text in call.Get(network) ?? [])
        {
            var (name, settings) = EndpointFlag.Parse(text);
            if (!endpoints.TryAdd(name, mode is null ? FirstNetwork(call, settings, text) : settings))
                throw new CommandException($"network \"{name}\" is specified multiple times");
            mode ??= name;
        }

        mode ??= "default";
        if (endpoints.Count == 0 && FirstNetwork(call, null, null) is { } wanted)
            endpoints[mode] = wanted;
        return (mode, endpoints);
    }

    /// <summary>Adds <c>--network-alias</c>, <c>--ip</c>, <c>--mac-address</c> and the like, which apply to the first network.</summary>
    /// <param name="text">The value of the first <c>--network</c>, or null if the flag is not given.</param>
    private EndpointSettings? FirstNetwork(Invocation call, EndpointSettings? settings, string? text)
    {
        // Links on the default network are not the endpoint's: the daemon writes them into /etc/hosts and the environment.
        var links = text is null || EndpointFlag.Parse(text).Name is "default" or "bridge" ? [] : call.Get(link) ?? [];
        if (links.Length == 0 && !new Option[] { alias, ip, ip6, linkLocal, mac }.Any(call.Has))
            return settings;
        settings ??= new EndpointSettings();
        var address = settings.IpamConfig ?? new EndpointIpamConfig();
        (Option Flag, bool IsSet)[] both =
        [
            (alias, settings.Aliases.Count > 0), (ip, address.Ipv4Address is not null), (ip6, address.Ipv6Address is not null),
            (linkLocal, address.LinkLocalIps.Count > 0), (mac, settings.MacAddress.Length > 0),
        ];
        if (both.Where(b => b.IsSet && call.Has(b.Flag)).Select(b => b.Flag.Name).ToList() is { Count: > 0 } twice)
            throw new CommandException($"conflicting options: --network {text} already sets what {string.Join(" and ", twice)} sets");
        return settings with
        {
            Links = links,
            Aliases = call.Get(alias) ?? settings.Aliases,
            IpamConfig = settings.IpamConfig is null && !call.Has(ip) && !call.Has(ip6) && !call.Has(linkLocal) ? null : address with
            {
                Ipv4Address = call.Get(ip) ?? address.Ipv4Address,
                Ipv6Address = call.Get(ip6) ?? address.Ipv6Address,
                LinkLocalIps = call.Get(linkLocal) ?? address.LinkLocalIps,
            },
            MacAddress = call.Get(mac) ?? settings.MacAddress,
        };
    }

    /// <summary>The API's form, <c>host:ip</c>; docker's flag also takes <c>host=ip</c>.</summary>
    private static string HostEntry(string text)
    {
        var at = text.IndexOfAny([':', '=']);
        return at > 0 && at < text.Length - 1
            ? $"{text[..at]}:{text[(at + 1)..].Trim('[', ']')}"
            : throw new CommandException($"bad format for add-host: '{text}': write HOST:IP");
    }
}
