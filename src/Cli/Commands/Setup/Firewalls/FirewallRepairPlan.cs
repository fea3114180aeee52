using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup.Firewalls;

/// <summary>Finds the rules that the cluster port lacks, from the addresses that the daemons know without a leader.</summary>
internal static class FirewallRepairPlan
{
    internal static List<ServerChanges> Create(IReadOnlyList<Server> servers) =>
    [
        .. from server in servers
           let firewalls = Plan(server).Where(firewall => firewall.Commands.Count > 0).ToList()
           where firewalls.Count > 0
           select new ServerChanges(server) { Firewalls = firewalls },
    ];

    /// <summary>Only managers elect a leader, and each knows the others.</summary>
    private static IEnumerable<FirewallPlan> Plan(Server server)
    {
        var managers = (server.Swarm?.RemoteManagers ?? []).Where(peer => AddressText.TryReadEndPoint(peer.Addr, out _))
            .ToLookup(peer => peer.NodeId == server.Swarm!.NodeId, peer => IPEndPoint.Parse(peer.Addr));
        if (managers[true].FirstOrDefault() is not { } own)
            return [];
        List<FirewallRule> wanted = [.. managers[false].Select(other => new FirewallRule("tcp", own.Port) { Source = other.Address })];
        var link = server.Facts.Find(own.Address)?.Link ?? server.Facts.Uplink;
        return server.Facts.Firewalls.Select(firewall => FirewallPlan.Create(firewall, wanted, link, link));
    }
}
