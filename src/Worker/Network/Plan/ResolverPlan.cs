using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network.State;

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
        // A reverse query gets the first name that an address has for itself. That is the task's name, not its hostname.
        var all = services.Names.OrderBy(name => !IsTaskName(name.Name)).Select(name => (name.NetworkId, name.Name, name.Addresses))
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
        return new DnsTable([.. networks, .. NameViewPlan.Build(networks, containers)]);

        // The managers know whether a task serves, and so which of the tasks with one hostname it should lead to.
        bool IsListedHostname(SandboxRequest container, string network, string alias) =>
            container.IsTask && alias == container.Hostname && listed.Contains((network, alias));
    }

    /// <summary>A task's own name ends with a dot and its id.</summary>
    private static bool IsTaskName(string name) =>
        name.LastIndexOf('.') is > 0 and var dot && name.Length - dot - 1 == IdText.ClusterLength;
}
