using Orchestrator.Cli.Commands.Setup.Firewalls;
using System.Net;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The identity of the host that a server has found at an address.</summary>
/// <param name="Source">The server's own address on the way there.</param>
internal sealed record AddressProbe(IPAddress Target, IPAddress Source, string? HostKey, string? Mac)
{
    internal bool HasFound(ServerFacts other) =>
        other.Find(Target) is { } own && ((HostKey is not null && HostKey == other.HostKey) || (Mac is not null && Mac == own.Mac));
}

/// <summary>A host to which setup has logged in: one that the command names, or another node of the cluster.</summary>
/// <param name="Name">The login as the user wrote it, or the host name of a node that the command does not name.</param>
internal sealed record Server(string Name, RemoteHostFacts Host, ServerFacts Facts)
{
    /// <summary>The login as <c>ssh://…</c>; null for a node that the command does not name.</summary>
    internal string? Url { get; init; }

    /// <summary>The membership that its daemon reports; null if no daemon runs or the host is in no cluster.</summary>
    internal SwarmInfo? Swarm { get; init; }

    /// <summary>The addresses of the login's host name, as this machine resolves it. A cloud's router may translate them.</summary>
    internal IReadOnlyList<IPAddress> Resolved { get; init; } = [];

    /// <summary>The server's clock minus the clock of this machine.</summary>
    internal TimeSpan ClockOffset { get; init; }

    internal IReadOnlyList<AddressProbe> Probes { get; init; } = [];

    /// <summary>The command runs on this server.</summary>
    internal bool IsLocal { get; init; }

    internal bool IsNew => Swarm is null;

    internal IEnumerable<IPAddress> PrivateAddresses => Facts.Addresses.Select(own => own.Address).Where(AddressScope.IsPrivate);

    /// <summary>The addresses at which clients on the internet may reach the server.</summary>
    internal IEnumerable<IPAddress> PublicAddresses => Facts.Addresses.Select(own => own.Address)
        .OrderByDescending(address => address.Equals(Facts.LoginAddress)).Concat(Resolved)
        .Where(address => !AddressScope.IsPrivate(address));
}

/// <summary>Everything that setup has found out.</summary>
/// <param name="Servers">The named servers in their order, then the other nodes to which setup could log in.</param>
/// <param name="Swarm">Null: the cluster is new.</param>
internal sealed record SetupState(IReadOnlyList<Server> Servers, Swarm? Swarm, IReadOnlyList<Node> Nodes)
{
    internal IEnumerable<Server> NewServers => Servers.Where(server => server.IsNew);

    /// <summary>
    /// The server against which the addresses of new servers are tried: a manager, or the server that starts the cluster. Null if setup
    /// could log in to no manager.
    /// </summary>
    internal Server? First => Swarm is null ? Servers[0] : Servers.FirstOrDefault(server => NodeOf(server)?.ManagerStatus is not null);

    /// <summary>The address of <see cref="First"/>, or else of another manager; null for a new cluster.</summary>
    internal IPAddress? ManagerAddress =>
        (First is { } first ? NodeOf(first) : Nodes.FirstOrDefault(node => node.ManagerStatus is not null)) is { } manager
            ? AddressOf(manager)
            : null;

    internal Node? NodeOf(Server server) => Nodes.FirstOrDefault(node => node.Id.Value == server.Swarm?.NodeId);

    internal Server? ServerOf(Node node) => Servers.FirstOrDefault(server => server.Swarm?.NodeId == node.Id.Value);

    internal string NameOf(Node node) => ServerOf(node)?.Name ?? node.Description?.Hostname ?? node.Id.Value;

    internal static IPAddress? AddressOf(Node node) => AddressText.TryReadEndPoint(node.ClusterAddr, out var endpoint) ? endpoint.Address
        : AddressText.TryRead(node.Status.Addr, out var address) ? address : null;
}

/// <summary>The choices of the command's flags.</summary>
/// <param name="Spec">The cluster's settings, with the flags for certificates applied.</param>
internal sealed record SetupRequest(SwarmSpec Spec)
{
    internal int? Managers { get; init; }

    /// <summary>Null: the cluster encrypts unless its nodes share a private network.</summary>
    internal bool? Encrypt { get; init; }

    /// <summary>The addresses that the user has chosen, by the servers' names.</summary>
    internal IReadOnlyDictionary<string, IPAddress> Addresses { get; init; } = new Dictionary<string, IPAddress>(StringComparer.Ordinal);

    /// <summary>ufw is switched on where a named server has no active firewall.</summary>
    internal bool EnablesFirewall { get; init; }

    /// <summary>The traffic that the named servers accept from everywhere, beside that of routes.</summary>
    internal IReadOnlyList<FirewallRule> OpenPorts { get; init; } = [];

    /// <summary>The managers get git and an ssh key.</summary>
    internal bool MakesDeployKeys { get; init; }

    /// <summary>Every server gets them.</summary>
    internal IReadOnlyList<OptionalPackage> Packages { get; init; } = [];

    /// <summary>The node whose role and labels the named server gets.</summary>
    internal Node? Replaced { get; init; }
}
