using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>Builds the DNS settings of containers: their resolvers, <c>/etc/resolv.conf</c>, and the names that they can look up.</summary>
internal static class ResolverPlan
{
    private static readonly IPAddress Resolver = new([127, 0, 0, 11]);

    /// <summary>The resolver of one container.</summary>
    /// <param name="port">The port to which the container's queries are redirected.</param>
    /// <param name="networks">The host's networks.</param>
    internal static DnsListen Listen(
        SandboxRequest request, string netnsPath, int port, IReadOnlyDictionary<string, NetworkState> networks) => new()
    {
        SandboxId = request.Id,
        NetnsPath = netnsPath,
        Port = port,
        Networks =
        [
            .. request.Endpoints.Where(endpoint => !endpoint.Links.IsEmpty).Select(endpoint => LinkTable(request, endpoint)),
            .. request.Endpoints.Select(endpoint => endpoint.NetworkId),
        ],
        Upstreams = [.. request.DnsServers.Select(server => AddressText.TryRead(server, out var address)
            ? address
            : throw new NetworkException($"container {request.Hostname}: DNS server '{server}' is not an address"))],
        Forward = request.Endpoints.IsEmpty || request.Endpoints.Any(
            endpoint => networks.TryGetValue(endpoint.NetworkId, out var network) && !network.Network.Internal),
    };

    /// <summary>The text of a container's <c>/etc/resolv.conf</c>.</summary>
    /// <param name="host">The host's own. Its search domains and options apply where the container asks for none.</param>
    internal static string ResolvConf(SandboxRequest request, ResolverFile host) =>
        host.With([], request.DnsSearch, request.DnsOptions).WithResolver(Resolver).ToString();

    /// <summary>The names of the services, and the aliases of this host's own containers.</summary>
    internal static DnsTable Names(
        ServiceTable services, IReadOnlyCollection<SandboxFile> containers, IReadOnlyDictionary<string, NetworkState> hosts)
    {
        var all = services.Names.Select(name => (name.NetworkId, name.Name, name.Addresses)).ToList();
        foreach (var file in containers)
        {
            foreach (var (wanted, endpoint) in file.Request.Endpoints.Zip(file.Sandbox.Endpoints))
                all.AddRange(wanted.Aliases.Select(alias => (endpoint.NetworkId, alias, ImmutableArray.Create(endpoint.Address))));
        }

        List<DnsNetwork> networks =
        [
            .. all.GroupBy(name => name.NetworkId, StringComparer.Ordinal).Select(network => new DnsNetwork(
                network.Key,
                [.. network.GroupBy(name => name.Name, StringComparer.OrdinalIgnoreCase)
                    .Select(name => new DnsName(name.Key, [.. name.SelectMany(entry => entry.Addresses).Distinct()]))])
            {
                Name = hosts.TryGetValue(network.Key, out var known) ? known.Network.Name : "",
            }),
        ];
        return new DnsTable([.. networks, .. Links(containers, networks)]);
    }

    /// <summary>The names that only one container can look up are, for the resolver, a network of that container alone.</summary>
    private static IEnumerable<DnsNetwork> Links(IEnumerable<SandboxFile> containers, List<DnsNetwork> networks) =>
        from file in containers
        from endpoint in file.Request.Endpoints
        where !endpoint.Links.IsEmpty
        let known = networks.Find(network => network.Id == endpoint.NetworkId)?.Names ?? []
        select new DnsNetwork(LinkTable(file.Request, endpoint),
        [
            .. from link in endpoint.Links
               from name in known
               where name.Name.Equals(link.Name, StringComparison.OrdinalIgnoreCase)
               select name with { Name = link.Alias },
        ]);

    private static string LinkTable(SandboxRequest container, EndpointRequest endpoint) => $"{endpoint.NetworkId}/{container.Id}";
}
