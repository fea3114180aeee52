using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Finds the faults of a server that concern the cluster. The messages follow the server's name.</summary>
internal static class ServerChecks
{
    /// <summary>Schedules and the expiry of certificates and tokens depend on the clocks.</summary>
    private static readonly TimeSpan MaxClockDifference = TimeSpan.FromMinutes(2);

    internal static IEnumerable<string> Problems(Server server, SetupState state, ClusterPorts ports, IReadOnlyList<FirewallPlan> firewalls)
    {
        var earlier = state.Servers.TakeWhile(other => other != server).ToList();
        if (earlier.Find(other => other.Facts.IsSameMachine(server.Facts)) is { } same)
        {
            yield return $"it is the same machine as {same.Name}: specify each server once";
            yield break;
        }

        if (!server.IsNew)
            yield break;
        if (server is { Facts.HasMembership: true, Host.Active: false })
        {
            yield return "it is a node of a cluster, but its daemon is not running: run 'systemctl start orch' there";
            yield break;
        }

        var hostname = server.Facts.Hostname;
        var rename = "give it a unique name with 'hostnamectl set-hostname NAME'";
        if (earlier.Find(other => other.IsNew && IsSameName(other.Facts.Hostname, hostname)) is { } namesake)
            yield return $"{namesake.Name} has the host name {hostname} too: {rename}";
        if (state.Nodes.FirstOrDefault(node => IsSameName(node.Description?.Hostname, hostname)) is { } node)
        {
            yield return node.Status.State == NodeState.Ready
                ? $"the node {node.Id.Value} has the host name {hostname} too: {rename}"
                : $"the node {node.Id.Value}, which is not ready, has the host name {hostname} too. If this server replaces that node: "
                    + $"orch node replace {node.Id.Value} {ShellQuoting.Quote(server.Name)}";
        }

        if (server.Facts.IsInDockerSwarm)
            yield return "it is a node of Docker's Swarm: move that Swarm with 'orch swarm import', or run 'docker swarm leave' there";
        if (state.First is { } first && (server.ClockOffset - first.ClockOffset).Duration() is var gap && gap > MaxClockDifference)
        {
            yield return $"its clock differs from that of {first.Name} by {(long)gap.TotalMinutes} minutes: "
                + "set both, as with 'timedatectl set-ntp true'";
        }

        foreach (var port in server.Facts.UdpPorts.Where(port => port == ports.Tunnels.Port || port == ports.Tunnels.LastPort))
        {
            if (!server.Host.Busy.Contains($"{port}/udp"))
                yield return $"another program uses port {port}/udp, which the cluster's tunnels need";
        }

        foreach (var firewall in firewalls.Where(firewall => firewall.Denied.Any(IsBetweenNodes)))
            yield return $"a rule in {firewall.Firewall} denies {FirewallRule.Describe(firewall.Denied.Where(IsBetweenNodes))}: remove it";
    }

    /// <summary>Null if the server is new, or a node of the cluster.</summary>
    internal static string? CheckMembership(Server server, SetupState state, ClusterTarget target) => server.Swarm switch
    {
        null => null,
        { LocalNodeState: LocalNodeState.Locked } => server.Url is null
            ? null
            : $"{server.Name}: it is a locked manager: run 'orch -H {server.Url} swarm unlock' first",
        { LocalNodeState: LocalNodeState.Error, NodeId: "", Error: var error } => $"{server.Name}: {error}",
        _ when state.NodeOf(server) is not null => null,
        _ when state.Swarm is null => $"{server.Name}: it is already a node of a cluster. To work on that cluster, also specify one of its "
            + "managers. To remove the server from that cluster, run 'orch swarm leave' there",
        _ => $"{server.Name}: it is a node of a different cluster than {target.ChosenBy ?? state.First?.Name}. To move it, run 'orch swarm "
            + "leave' there. To work on its cluster, specify only servers of that cluster, and use --name",
    };

    internal static IEnumerable<string> Warnings(Server server, ClusterPorts ports, IReadOnlyList<FirewallPlan> firewalls)
    {
        foreach (var firewall in firewalls)
        {
            var denied = firewall.Denied.Where(rule => !server.IsNew || !IsBetweenNodes(rule)).ToList();
            if (denied.Count > 0)
                yield return $"a rule in {firewall.Firewall} denies {FirewallRule.Describe(denied)}, and stays in effect";
        }

        if (server is { IsNew: true, Facts.Addresses: var addresses } && firewalls.Count > 0
            && addresses.All(own => own.Address.AddressFamily == AddressFamily.InterNetworkV6))
            yield return "it has only IPv6, where a port that a service publishes needs a rule in the firewall: add it with --open-port";
        foreach (var rule in ports.Routes.Where(rule => server.IsNew && server.Facts.TcpPorts.Contains(rule.Port)))
            yield return $"another program uses port {rule.Traffic}, so this server serves no routes there until you stop that program";
    }

    /// <summary>The cluster works without ESP, as long as no network is encrypted.</summary>
    private static bool IsBetweenNodes(FirewallRule rule) => rule is { Source: not null, Port: > 0 };

    private static bool IsSameName(string? one, string other) => string.Equals(one, other, StringComparison.OrdinalIgnoreCase);
}
