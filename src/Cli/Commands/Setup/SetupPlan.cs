using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Decides everything that <c>orch setup</c> changes on servers and in their cluster, from the state that they have now.</summary>
internal sealed record SetupPlan(SetupState State, ClusterPorts Ports)
{
    /// <summary>With a problem, nothing may be changed.</summary>
    internal required IReadOnlyList<string> Problems { get; init; }

    internal required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>In the order of <see cref="SetupState.Servers"/>, in which the managers join before the workers.</summary>
    internal required IReadOnlyList<ServerChanges> Servers { get; init; }

    /// <summary>All nodes of the finished cluster.</summary>
    internal required IReadOnlyList<ClusterPeer> Peers { get; init; }

    internal required IReadOnlyList<Node> Promoted { get; init; }

    /// <summary>The settings of the finished cluster.</summary>
    internal required SwarmSpec Spec { get; init; }

    /// <summary>The nodes share a private network.</summary>
    internal required bool IsPrivate { get; init; }

    internal bool StartsEncryption => Spec.WireGuard is { Enabled: true } && State.Swarm?.Spec.WireGuard is not { Enabled: true };

    /// <summary>Without this record, the managers would encrypt when a node joins over a public address.</summary>
    internal bool DeclinesEncryption => Spec.WireGuard is { Enabled: false } && State.Swarm is { Spec.WireGuard: null };

    internal bool ChangesAuthority => Spec.Acme != State.Swarm?.Spec.Acme;

    internal bool IsEmpty => Servers.All(server => server.IsEmpty) && Promoted.Count == 0 && !StartsEncryption && !ChangesAuthority;

    /// <param name="files">The release; empty if no server needs it, or if it cannot be read.</param>
    internal static SetupPlan Create(SetupState state, SetupRequest request, IReadOnlyList<ReleaseFile> files)
    {
        var network = ServerAddressPlan.Create(state, request.Addresses);
        var roles = request.Replaced is { } old ? ServerRolePlan.Replace(state, old) : ServerRolePlan.Create(state, request.Managers);
        var peers = ListPeers(state, network);
        var spec = (request.Encrypt ?? (state.NewServers.Any() && peers.Count > 1 && !network.IsPrivate))
            ? Encrypted(request.Spec, state.Servers)
            : request.Spec with { WireGuard = request.Spec.WireGuard ?? (request.Encrypt is null ? null : new()) };
        var ports = ClusterPorts.Create(spec, state.Swarm);
        List<string> problems = [], warnings = [];
        List<ServerChanges> changes = [];
        foreach (var server in state.Servers)
        {
            var package = NeedsRelease(server) && files.Count > 0
                ? PackagePlan.Create(files, server.Host)
                : new(null, null, IsRunning: true);
            var host = HostPlan.Create(server.Host, package);
            var firewalls = ServerFirewallPlan.Create(server, peers, ports, request);
            var isManager = roles.Managers.Contains(server)
                || (state.NodeOf(server) is { } node && (node.Spec.Role == NodeRole.Manager || roles.Promoted.Contains(node)));
            problems.AddRange((server.IsNew ? host.Problems : []).Concat(ServerChecks.Problems(server, state, ports, firewalls))
                .Concat(ServerFirewallPlan.Check(server, request)).Select(problem => $"{server.Name}: {problem}"));
            warnings.AddRange(ServerChecks.Warnings(server, ports, firewalls).Select(warning => $"{server.Name}: {warning}"));
            changes.Add(new(server)
            {
                Install = server.IsNew && host.Installs ? package.File : null,
                Group = server.Url is not null && isManager ? server.Facts.MissingGroup : null,
                Firewalls = firewalls.FindAll(firewall => firewall.Commands.Count > 0),
                Address = network.Addresses.GetValueOrDefault(server.Name),
                IsManager = isManager,
                Labels = ListMissingLabels(
                    server, state.NodeOf(server), request.Replaced, PublicAddressPlan.Find(state, server, network)),
                Packages = request.Packages,
                MakesDeployKey = request.MakesDeployKeys && isManager && !server.Facts.HasDeployKey,
            });
        }

        problems.AddRange([.. network.Problems, .. CheckRequest(state, request, network), .. new[] { roles.Problem }.OfType<string>()]);
        var plan = new SetupPlan(state, ports)
        {
            Problems = problems, Warnings = warnings, Servers = changes, Peers = peers, Promoted = roles.Promoted, Spec = spec,
            IsPrivate = network.IsPrivate,
        };
        warnings.AddRange(plan.DescribeMissingLogins());
        return plan;
    }

    /// <summary>Setup never replaces the program of a node, because an upgrade needs a safe order.</summary>
    internal static bool NeedsRelease(Server server) =>
        server is { IsNew: true, Host: not { Packaged: true, Active: true, IsUnfinished: false } };

    internal static bool IsBehindNat(Node node) => node.Description?.IsBehindNat == true;

    private static List<ClusterPeer> ListPeers(SetupState state, ServerAddressPlan network)
    {
        List<ClusterPeer> peers = [];
        foreach (var node in state.Nodes)
        {
            if ((network.Addresses.GetValueOrDefault(state.NameOf(node)) ?? SetupState.AddressOf(node)) is { } address)
                peers.Add(new(state.NameOf(node), address, node));
        }

        return
        [
            .. peers,
            .. state.NewServers.Where(server => network.Addresses.ContainsKey(server.Name))
                .Select(server => new ClusterPeer(server.Name, network.Addresses[server.Name], null)),
        ];
    }

    /// <summary>A server often has a VPN on WireGuard's usual port, so the cluster takes the first pair that is free everywhere.</summary>
    private static SwarmSpec Encrypted(SwarmSpec spec, IReadOnlyList<Server> servers)
    {
        var config = spec.WireGuard ?? new();
        if (config.Enabled)
            return spec;
        var port = config.Port;
        while (servers.Any(server => server.Facts.UdpPorts.Contains(port) || server.Facts.UdpPorts.Contains(port + 1)))
            port += 2;
        return spec with { WireGuard = config with { Enabled = true, Port = port } };
    }

    /// <summary>Labels that the node has already stay as they are. A successor inherits no label about the old server.</summary>
    private static Dictionary<string, string> ListMissingLabels(Server server, Node? node, Node? replaced, string? publicAddress)
    {
        var wanted = SshLabel.With(SshLabel.For(server.Url));
        if (publicAddress is not null)
            wanted[PublicAddressLabel.Key] = publicAddress;
        foreach (var (key, value) in (server.Url is null ? null : replaced?.Spec.Labels) ?? SshLabel.With(login: null))
        {
            if (key != SshLabel.Key && (key != PublicAddressLabel.Key || value == PublicAddressLabel.None))
                wanted[key] = value;
        }

        return wanted.Where(label => node?.Spec.Labels.ContainsKey(label.Key) != true).ToDictionary(StringComparer.Ordinal);
    }

    private static IEnumerable<string> CheckRequest(SetupState state, SetupRequest request, ServerAddressPlan network)
    {
        if (request is { Encrypt: false, Spec.WireGuard.Enabled: true })
            yield return "--encrypt=false: the cluster is already encrypted; 'orch swarm update --encrypt=false' disables encryption";
        foreach (var server in state.Servers.Where(server => !network.Addresses.ContainsKey(server.Name)))
        {
            if (request.Addresses.TryGetValue(server.Name, out var given) && state.NodeOf(server) is { } node
                && SetupState.AddressOf(node) is { } present && !present.Equals(given))
                yield return $"{server.Name}: --advertise-addr cannot change the address {present} of a node: it has to leave first";
        }
    }

    private IEnumerable<string> DescribeMissingLogins() =>
        from own in Peers
        where own.Node is { } node && State.ServerOf(node) is null && !IsBehindNat(node)
        let rules = Peers.Where(peer => peer != own && (peer.Node is null || StartsEncryption)).SelectMany(peer => Ports.From(peer, own))
        where rules.Any()
        select $"{own.Name}: setup cannot log in to this node, so also specify its login, or let its firewall accept "
            + FirewallRule.Describe(rules);
}
