using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Cli.Commands.Setup.Firewalls;

/// <summary>Decides which traffic one server has to accept, and in which of its firewalls.</summary>
internal static class ServerFirewallPlan
{
    internal static List<FirewallPlan> Create(Server server, IReadOnlyList<ClusterPeer> peers, ClusterPorts ports, SetupRequest request)
    {
        if (peers.FirstOrDefault(peer => peer.Name == server.Name) is not { } own)
            return [];

        // The operator may have closed the routes' ports on a node that the command does not name.
        List<FirewallRule> wanted =
        [
            .. peers.Where(peer => peer != own).SelectMany(peer => ports.From(peer, own)).Distinct(),
            .. server.Url is null ? [] : ports.Routes.Union(request.OpenPorts),
        ];
        var (uplink, link) = (server.Facts.Uplink, server.Facts.Find(own.Address)?.Link);
        return NeedsFirewall(server, request)
            ? [Enable(server.Facts, UserToken.PortFor(own.Port), wanted)]
            : [.. server.Facts.Firewalls.Select(firewall => FirewallPlan.Create(firewall, wanted, link ?? uplink, uplink ?? link))];
    }

    /// <summary>The reasons why the firewall cannot be switched on.</summary>
    internal static IEnumerable<string> Check(Server server, SetupRequest request)
    {
        if (!NeedsFirewall(server, request))
            yield break;
        if (server.Host.PackageManager != PackageFormat.Deb)
            yield return "--firewall installs ufw with apt, which this server does not have: "
                + "run 'systemctl enable --now firewalld' there instead";
        if (server.Facts.Ufw.Denies(Ssh(server.Facts)))
            yield return $"a rule in ufw denies {Ssh(server.Facts).Traffic}, so --firewall would lock ssh out: remove that rule";
    }

    private static bool NeedsFirewall(Server server, SetupRequest request) =>
        request.EnablesFirewall && server is { Url: not null, Facts.Firewalls.Count: 0 };

    private static FirewallRule Ssh(ServerFacts facts) => new("tcp", facts.SshPort);

    /// <summary>Users who reach the cluster now must not be locked out.</summary>
    private static FirewallPlan Enable(ServerFacts facts, int userPort, List<FirewallRule> wanted)
    {
        FirewallRule[] used = facts.TcpPorts.Contains(userPort) ? [Ssh(facts), new("tcp", userPort)] : [Ssh(facts)];
        var plan = FirewallPlan.Create(facts.Ufw, [.. used.Union(wanted)], clusterLink: null, uplink: null);
        return plan with { Enables = true, Commands = ["need_program ufw ufw ufw", .. plan.Commands, "ufw --force enable"] };
    }
}
