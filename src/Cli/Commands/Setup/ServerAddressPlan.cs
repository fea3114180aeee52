using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Chooses the address at which the other nodes reach each new server.</summary>
/// <param name="Addresses">By the servers' names. Also has the only node of a cluster, if that node needs another address.</param>
/// <param name="IsPrivate">The addresses are in a private network that the servers share.</param>
internal sealed record ServerAddressPlan(IReadOnlyDictionary<string, IPAddress> Addresses, bool IsPrivate, IReadOnlyList<string> Problems)
{
    internal static ServerAddressPlan Create(SetupState state, IReadOnlyDictionary<string, IPAddress> given)
    {
        var present = state.ManagerAddress;
        var addresses = new Dictionary<string, IPAddress>(StringComparer.Ordinal);
        if (!state.NewServers.Any())
            return new(addresses, present is not null && AddressScope.IsPrivate(present), []);

        // Nobody depends on the address of a cluster's only node, so the address is chosen again when the first other servers arrive.
        var free = state.Swarm is null || state.Nodes is [{ DataPathAddr: null }] ? state.First : null;
        var joining = state.NewServers.Where(server => server != free).ToList();
        List<IPAddress> choices = free is null ? [.. new[] { present }.OfType<IPAddress>()]
            : given.TryGetValue(free.Name, out var chosen) ? [chosen]
            : joining.Count == 0 ? [.. ForOnlyServer(free).Take(1)]
            : [.. ListLinks(free, present).OrderByDescending(own => own.Address.Equals(present)).ThenBy(own => own.Mac is null)
                .ThenBy(own => own.Address.AddressFamily == AddressFamily.InterNetworkV6).Select(own => own.Address)];
        var shared = choices.Find(choice => AddressScope.IsPrivate(choice)
            && joining.TrueForAll(server => InPrivateNetwork(server, choice) is not null));
        var first = shared ?? (free is null || choices.Count == 1 && (joining.Count == 0 || given.ContainsKey(free.Name))
            ? choices.FirstOrDefault()
            : present is not null && !AddressScope.IsPrivate(present) ? present
            : Outer(free, present?.AddressFamily ?? CommonFamily([free, .. joining])));
        if (first is null)
        {
            var lacking = free ?? joining[0];
            return new(addresses, IsPrivate: false, [$"{lacking.Name}: no address was found for the cluster: {Override(lacking)}"]);
        }

        List<string> problems = [];
        if (free is not null && !first.Equals(present))
            addresses[free.Name] = first;
        if (present is { AddressFamily: AddressFamily.InterNetwork } && first.AddressFamily != present.AddressFamily)
            problems.Add($"{free!.Name}: the cluster cannot move from {present} to the IPv6 address {first}");
        foreach (var server in joining)
        {
            var address = given.GetValueOrDefault(server.Name)
                ?? (shared is null ? Outer(server, first.AddressFamily) : InPrivateNetwork(server, shared));
            if (Check(server, address, first, given.ContainsKey(server.Name)) is { } problem)
                problems.Add($"{server.Name}: {problem}");
            else
                addresses[server.Name] = address!;
        }

        problems.AddRange(Duplicates(state, addresses));
        return new(addresses, shared is not null, problems);

        IPAddress? InPrivateNetwork(Server server, IPAddress other) => given.TryGetValue(server.Name, out var address)
            ? (AddressScope.IsPrivate(address) ? address : null)
            : Confirmed(server, state.First, other);
    }

    /// <summary>
    /// The server's address in the network of <paramref name="address"/>, if each of the two servers has found the other there. Equal
    /// ranges prove nothing: every provider uses 10.0.0.0/8. Unequal ranges prove nothing either: some providers give out /32.
    /// </summary>
    private static IPAddress? Confirmed(Server server, Server? first, IPAddress address) =>
        first is not null && server.Probes.FirstOrDefault(probe => probe.Target.Equals(address)) is { } there
        && there.HasFound(first.Facts) && AddressScope.IsPrivate(there.Source)
        && first.Probes.Any(back => back.Target.Equals(there.Source) && back.Source.Equals(address) && back.HasFound(server.Facts))
            ? there.Source
            : null;

    /// <summary>
    /// A VPN's link carries the cluster only if the user has logged in through it, because its own program may stop or change it.
    /// </summary>
    private static IEnumerable<LinkAddress> ListLinks(Server server, IPAddress? present) => server.Facts.Addresses
        .Where(own => own.Mac is not null || own.Address.Equals(server.Facts.LoginAddress) || own.Address.Equals(present));

    /// <summary>A card with only private addresses is there for the servers that follow, so its address comes first.</summary>
    private static IEnumerable<IPAddress> ForOnlyServer(Server server) => server.Facts.Addresses
        .OrderBy(own => own.Address.AddressFamily == AddressFamily.InterNetworkV6)
        .ThenByDescending(own => own.Mac is not null
            && server.Facts.Addresses.All(other => other.Link != own.Link || AddressScope.IsPrivate(other.Address)))
        .ThenByDescending(own => own.Address.Equals(server.Facts.LoginAddress))
        .ThenBy(own => AddressScope.IsPrivate(own.Address)).ThenBy(own => own.Mac is null)
        .Select(own => own.Address);

    /// <summary>The address for servers outside of its private networks: a public address, or else the address of the login.</summary>
    private static IPAddress? Outer(Server server, AddressFamily family) => server.PublicAddresses
        .Concat(server.Facts.Addresses.Where(own => own.Address.Equals(server.Facts.LoginAddress) || own.Link == server.Facts.Uplink)
            .OrderByDescending(own => own.Address.Equals(server.Facts.LoginAddress)).Select(own => own.Address))
        .FirstOrDefault(address => address.AddressFamily == family);

    private static AddressFamily CommonFamily(List<Server> servers)
    {
        return !AllArePublic(AddressFamily.InterNetwork) && AllArePublic(AddressFamily.InterNetworkV6)
            || Outer(servers[0], AddressFamily.InterNetwork) is null
            ? AddressFamily.InterNetworkV6
            : AddressFamily.InterNetwork;

        bool AllArePublic(AddressFamily family) =>
            servers.TrueForAll(server => server.PublicAddresses.Any(address => address.AddressFamily == family));
    }

    private static string? Check(Server server, IPAddress? address, IPAddress first, bool isGiven)
    {
        if (address?.AddressFamily != first.AddressFamily)
        {
            var family = first.AddressFamily == AddressFamily.InterNetwork ? "IPv4" : "IPv6";
            return $"it needs an {family} address, as {first} is one, and all nodes use one family: {Override(server)}";
        }

        if (isGiven || AddressScope.IsPrivate(address) == AddressScope.IsPrivate(first))
            return null;
        return AddressScope.IsPrivate(first)
            ? $"it cannot find the cluster's private address {first}: attach it to that network. If it is attached, {Override(server)}"
            : $"it has no public address, and shares no private network with {first}: {Override(server)}. A host that can only make "
              + "outgoing connections joins with 'orch swarm join'";
    }

    private static IEnumerable<string> Duplicates(SetupState state, Dictionary<string, IPAddress> addresses)
    {
        var owners = new Dictionary<IPAddress, string>();
        foreach (var node in state.Nodes.Where(node => !addresses.ContainsKey(state.NameOf(node))))
        {
            if (SetupState.AddressOf(node) is { } address)
                owners[address] = $"the node {state.NameOf(node)}";
        }

        foreach (var server in state.Servers.Where(server => addresses.ContainsKey(server.Name)))
        {
            var address = addresses[server.Name];
            if (!owners.TryAdd(address, server.Name))
                yield return $"{server.Name}: {owners[address]} has the address {address} too: {Override(server)}";
        }
    }

    private static string Override(Server server) =>
        $"specify its address with --advertise-addr {ShellQuoting.Quote(server.Name)}=ADDRESS";
}
