using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>
/// Builds the views of networks: small tables with the names that some containers see differently. A resolver asks a container's own views
/// first, then those of its service and of its stack, then the networks.
/// </summary>
internal sealed class NameViewPlan
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    private readonly Dictionary<string, Dictionary<string, DnsName>> networks;
    private readonly IReadOnlyDictionary<string, NetworkState> hosts;
    private readonly Dictionary<string, List<string>> withStarting = new(StringComparer.Ordinal);

    private NameViewPlan(Dictionary<string, Dictionary<string, DnsName>> networks, IReadOnlyDictionary<string, NetworkState> hosts) =>
        (this.networks, this.hosts) = (networks, hosts);

    /// <summary>The ids of the views that the container may have, in the order in which they are asked.</summary>
    internal static IEnumerable<string> Ids(SandboxRequest container) =>
        container.Endpoints.Where(endpoint => !endpoint.Links.IsEmpty).Select(endpoint => OwnId(endpoint.NetworkId, container))
            .Concat(container.OwnNames.Select(name => OwnNamesId(name.NetworkId, container)).Distinct(StringComparer.Ordinal))
            .Concat(container.IsTask ? container.Endpoints.Select(endpoint => ServiceId(endpoint.NetworkId, container)) : [])
            .Concat(container.Stack is { } stack ? container.Endpoints.Select(endpoint => StackId(endpoint.NetworkId, stack)) : []);

    /// <summary>The views that have names.</summary>
    /// <param name="networks">The names of each network, without regard to case.</param>
    internal static List<DnsNetwork> Build(
        Dictionary<string, Dictionary<string, DnsName>> networks, IReadOnlyDictionary<string, NetworkState> hosts,
        IEnumerable<SandboxFile> containers)
    {
        var (plan, views) = (new NameViewPlan(networks, hosts), new List<DnsNetwork>());
        var ownNames = networks.ToDictionary(network => network.Key, network => new OwnNamePlan(network.Value), StringComparer.Ordinal);
        foreach (var stack in containers.GroupBy(file => file.Request.Stack, StringComparer.Ordinal))
        {
            var used = stack.SelectMany(file => file.Request.Endpoints, (_, endpoint) => endpoint.NetworkId)
                .Where(plan.networks.ContainsKey).Distinct(StringComparer.Ordinal).ToList();
            var own = used.ToDictionary(id => id, id => plan.NamesOfStack(id, stack.Key), StringComparer.Ordinal);
            var peers = used.ToDictionary(id => id, id => plan.Peers(id, own[id]), StringComparer.Ordinal);
            if (stack.Key is { } name)
                views.AddRange(used.Select(id => plan.View(StackId(id, name), id, own[id].Values.Where(n => IsContested(n.Name)))));
            views.AddRange(
                from file in stack
                from endpoint in file.Request.Endpoints
                where own.ContainsKey(endpoint.NetworkId) && !endpoint.Links.IsEmpty
                select plan.View(OwnId(endpoint.NetworkId, file.Request), endpoint.NetworkId, plan.Links(endpoint)));
            views.AddRange(
                from file in stack
                from endpoint in file.Sandbox.Endpoints
                let id = endpoint.NetworkId
                where file.Request is { IsTask: true, OwnNames.IsEmpty: false } && own.ContainsKey(id)
                let names = ownNames[id].List(file.Request, endpoint, own[id])
                select plan.View(OwnNamesId(id, file.Request), id, names) with { IsOrdered = true });
            views.AddRange(
                from file in stack
                from endpoint in file.Sandbox.Endpoints
                where file.Request.IsTask && own.ContainsKey(endpoint.NetworkId)
                group endpoint by ServiceId(endpoint.NetworkId, file.Request) into tasks
                let id = tasks.First().NetworkId
                let names = tasks.SelectMany(task => task.Addresses.Take(1)).SelectMany(address => peers[id][address])
                select plan.View(tasks.Key, id, names.DistinctBy(peer => peer.Name, StringComparer.Ordinal)));

            bool IsContested(string name) => used.Exists(id => plan.networks[id].TryGetValue(name, out var all)
                && all.Addresses.Length != own[id].GetValueOrDefault(name)?.Addresses.Length);
        }

        return views.FindAll(view => !view.Names.IsEmpty);
    }

    private static string OwnId(string network, SandboxRequest container) => $"{network}/{container.Id}";

    private static string OwnNamesId(string network, SandboxRequest task) => $"{network}/self/{task.Id}";

    private static string ServiceId(string network, SandboxRequest task) => $"{network}/service/{task.Stack}/{task.Service ?? task.Id}";

    private static string StackId(string network, string stack) => $"{network}/stack/{stack}";

    private static string? After(string prefix, string name) =>
        name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase) ? name[prefix.Length..] : null;

    private DnsNetwork View(string id, string network, IEnumerable<DnsName> names) =>
        new(id, [.. names]) { Name = ResolverPlan.NameOf(network, hosts), IsView = true };

    /// <summary>The names on the network that lead to the stack's services, without the addresses of others that share them.</summary>
    /// <remarks>
    /// The service <c>db</c> of the stack <c>shop</c> is named <c>shop_db</c> and has the alias <c>db</c>. The alias tells it from a
    /// service of another stack whose name begins with <c>shop_</c>.
    /// </remarks>
    private Dictionary<string, DnsName> NamesOfStack(string network, string? stack)
    {
        var (names, own, addresses) = (networks[network], new Dictionary<string, DnsName>(AnyCase), new HashSet<IPAddress>());
        if (stack is null)
            return own;
        var stackPrefix = stack + "_";
        foreach (var service in names.Values.Where(name => name.Name.StartsWith(stackPrefix, StringComparison.Ordinal)))
        {
            var alias = service.Name[stackPrefix.Length..];
            if (!names.TryGetValue(alias, out var shared) || service.Addresses.Except(shared.Addresses).Any())
                continue;

            // Also without addresses: while the stack's own service is down, another stack's must not take its place.
            foreach (var prefix in (ReadOnlySpan<string>)["", TaskNames.Prefix, TaskNames.StartingPrefix])
            {
                own[prefix + alias] = new(prefix + alias, names.GetValueOrDefault(prefix + service.Name)?.Addresses ?? []);
                addresses.UnionWith(own[prefix + alias].Addresses);
            }
        }

        // Further aliases, and hostnames.
        Func<IPAddress, bool> isOwn = addresses.Contains;
        foreach (var name in addresses.Count == 0 ? [] : names.Values.Where(name => name.Addresses.Any(isOwn)))
            own.TryAdd(name.Name, name with { Addresses = [.. name.Addresses.Where(isOwn)] });
        return own;
    }

    private IEnumerable<DnsName> Links(EndpointRequest endpoint) =>
        from link in endpoint.Links
        let name = networks[endpoint.NetworkId].GetValueOrDefault(link.Name)
        where name is not null
        select name with { Name = link.Alias };

    /// <summary>
    /// For a service's own tasks, <c>tasks.NAME</c> has the starting ones too: they may need each other to get healthy. Returns these names
    /// by the addresses in them.
    /// </summary>
    /// <param name="own">The names of the container's stack.</param>
    private ILookup<IPAddress, DnsName> Peers(string network, Dictionary<string, DnsName> own)
    {
        if (!withStarting.TryGetValue(network, out var services))
            withStarting[network] = services = [.. networks[network].Keys.Select(n => After(TaskNames.StartingPrefix, n)).OfType<string>()];
        var names = from service in services
                    let serving = TaskNames.Prefix + service
                    select new DnsName(serving, [.. Find(serving).Union(Find(TaskNames.StartingPrefix + service))]);
        return names.SelectMany(name => name.Addresses, (name, address) => (name, address)).ToLookup(one => one.address, one => one.name);

        ImmutableArray<IPAddress> Find(string name) =>
            (own.GetValueOrDefault(name) ?? networks[network].GetValueOrDefault(name))?.Addresses ?? [];
    }
}
