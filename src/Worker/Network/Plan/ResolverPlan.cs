using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>Builds the DNS settings of containers: their resolvers, <c>/etc/resolv.conf</c>, and the names that they can look up.</summary>
internal static class ResolverPlan
{
    /// <summary>The resolver of one container.</summary>
    /// <param name="port">The port to which the container's queries are redirected.</param>
    /// <param name="networks">The host's networks.</param>
    internal static DnsListen Listen(
        SandboxRequest request, string netnsPath, int port, IReadOnlyDictionary<string, NetworkState> networks) => new()
    {
        SandboxId = request.Id,
        NetnsPath = netnsPath,
        Port = port,
        Networks = [.. NameViewPlan.Ids(request), .. request.Endpoints.Select(endpoint => endpoint.NetworkId)],
        Upstreams = [.. request.DnsServers.Select(server => AddressText.TryRead(server, out var address)
            ? address
            : throw new NetworkException($"container {request.Hostname}: DNS server '{server}' is not an address"))],
        Forward = request.Endpoints.IsEmpty || request.Endpoints.Any(
            endpoint => networks.TryGetValue(endpoint.NetworkId, out var network) && !network.Network.Internal),
    };

    /// <summary>The text of a container's <c>/etc/resolv.conf</c>.</summary>
    /// <param name="host">The host's own. Its search domains and options apply where the container asks for none.</param>
    internal static string ResolvConf(SandboxRequest request, ResolverFile host) =>
        host.With([], request.DnsSearch, request.DnsOptions).WithResolver(DnsRules.Address).ToString();

    /// <summary>The names of the services, and the aliases of this host's own containers.</summary>
    internal static DnsTable Names(
        ServiceTable services, IReadOnlyCollection<SandboxFile> containers, IReadOnlyDictionary<string, NetworkState> hosts)
    {
        var merged = Merge(services.Names, containers);
        var byName = merged.ToDictionary(
            network => network.Key, network => network.ToDictionary(name => name.Name, StringComparer.OrdinalIgnoreCase),
            StringComparer.Ordinal);
        return new(
        [
            .. merged.Select(network => new DnsNetwork(network.Key, [.. network]) { Name = NameOf(network.Key, hosts) }),
            .. NameViewPlan.Build(byName, hosts, containers),
        ]);
    }

    internal static string NameOf(string networkId, IReadOnlyDictionary<string, NetworkState> hosts) =>
        hosts.TryGetValue(networkId, out var known) ? known.Network.Name : "";

    /// <summary>Joins the services' names and the containers' aliases to one entry for each name, by network.</summary>
    internal static ILookup<string, DnsName> Merge(IEnumerable<ServiceName> services, IEnumerable<SandboxFile> containers)
    {
        // A reverse query gets the first name that an address has for itself. That is the task's name, not its hostname.
        var all = services.OrderBy(name => !TaskNames.IsOwn(name.Name)).Select(name => (name.NetworkId, name.Name, name.Addresses))
            .ToList();
        var listed = all.Select(name => (name.NetworkId, name.Name)).ToHashSet();
        foreach (var file in containers)
        {
            foreach (var (wanted, endpoint) in file.Request.Endpoints.Zip(file.Sandbox.Endpoints))
            {
                all.AddRange(wanted.Aliases.Where(alias => !IsListedHostname(file.Request, endpoint.NetworkId, alias))
                    .Select(alias => (endpoint.NetworkId, alias, endpoint.Addresses)));
            }
        }

        return all.GroupBy(name => name.NetworkId, StringComparer.Ordinal)
            .SelectMany(network => network.GroupBy(name => name.Name, StringComparer.OrdinalIgnoreCase), (network, name) => (network, name))
            .ToLookup(
                one => one.network.Key, one => new DnsName(one.name.Key, [.. one.name.SelectMany(entry => entry.Addresses).Distinct()]),
                StringComparer.Ordinal);

        // The managers know whether a task serves, and so which of the tasks with one hostname it should lead to.
        bool IsListedHostname(SandboxRequest container, string network, string alias) =>
            container.IsTask && alias == container.Hostname && listed.Contains((network, alias));
    }
}
