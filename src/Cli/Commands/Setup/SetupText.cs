using System.Net.Sockets;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The lines in which setup shows its plan and the next steps.</summary>
internal static class SetupText
{
    internal static IEnumerable<string> Plan(SetupPlan plan, ClusterTarget target, ContextPlan? context)
    {
        var existing = $"the cluster of {target.ChosenBy ?? plan.State.First?.Name}";
        var added = plan.State.NewServers.Count();
        var servers = Humanized.Count(added, "server");
        yield return plan.State.Swarm is null ? $"Make a new cluster of {servers}."
            : added > 0 ? $"Add {servers} to {existing}, which has {Humanized.Count(plan.State.Nodes.Count, "node")}."
            : $"Complete {existing}.";
        if (added > 0 && target.ChosenBy is not null)
            yield return "For a separate cluster, give --name with a new name instead.";
        if (added > 0 && plan.Peers.Count > 1)
        {
            yield return plan.IsPrivate ? "The servers share a private network."
                : plan.Spec.WireGuard is { Enabled: true } ? "No common private network was found, so the servers encrypt their traffic."
                : "No common private network was found, and the traffic of containers between the servers is NOT encrypted.";
        }

        foreach (var changes in plan.Servers.Where(changes => !changes.IsEmpty))
        {
            var (server, host) = (changes.Server, changes.Server.Host);
            yield return "";
            yield return $"{server.Name}: {server.Facts.Hostname}, Linux {host.Kernel}, {host.Machine}, {host.FreeBytes >> 30} GiB free";
            foreach (var line in Describe(changes, changes.Server == plan.State.First))
                yield return $"  {line}";
        }

        List<string> others = [.. DescribeCluster(plan), .. DescribeContext(context)];
        foreach (var line in others.Count == 0 ? [] : others.Prepend(""))
            yield return line;
    }

    internal static IEnumerable<string> NextSteps(SetupPlan plan)
    {
        var addresses = plan.State.Servers.Select(server =>
            server.PublicAddresses.OrderBy(address => address.AddressFamily == AddressFamily.InterNetworkV6).FirstOrDefault()
            ?? server.Facts.LoginAddress).Where(address => address is not null);
        var routes = string.Join(" and ", plan.Ports.Routes.Select(rule => rule.Traffic));
        yield return "Next:";
        yield return $"  Point your site's name in DNS to {string.Join(", ", addresses)}.";
        yield return $"  If your provider has a firewall, open {routes} there.";
        if (plan.Spec.Acme is not { Directory.Length: > 0 })
            yield return "  orch swarm update --acme-directory letsencrypt     # for certificates; accepts the terms of service";
        yield return "  orch stack deploy -c stack.yml NAME";
    }

    private static IEnumerable<string> Describe(ServerChanges changes, bool isFirst)
    {
        if (changes.Install is { } file)
            yield return $"install {file.Name}{(changes.Server.Host.Version is { } old ? $" over orch {old}" : "")}";
        if (changes.Group is { } group)
            yield return $"add the user to the group {group}, which may use the daemon";
        foreach (var firewall in changes.Firewalls)
            yield return $"open in {firewall.Firewall}: {FirewallRule.Describe(firewall.Opened)}";
        if (changes.Server is { IsNew: true, Facts.Firewalls: [] })
            yield return "leave the firewall alone: neither ufw nor firewalld is active";
        if (changes.Address is { } address)
        {
            yield return !changes.Server.IsNew ? $"change its address in the cluster to {address}; containers keep running"
                : isFirst ? $"start the cluster as a manager at {address}"
                : $"join as a {(changes.IsManager ? "manager" : "worker")} at {address}";
        }

        if (changes is { Login: { } login, Server.IsNew: false })
            yield return $"add the label {SshLabel.Key}={login}";
    }

    private static IEnumerable<string> DescribeCluster(SetupPlan plan)
    {
        foreach (var node in plan.Promoted)
            yield return $"Promote {plan.State.NameOf(node)} to a manager.";
        if (plan.StartsEncryption)
            yield return $"Switch on WireGuard between the nodes, on {plan.Ports.Tunnels.Traffic}.";
        if (plan.ChangesAuthority)
        {
            yield return plan.Spec.Acme is { Directory: { Length: > 0 } directory }
                ? $"Order certificates from {directory}, which accepts its terms of service."
                : "Order no more certificates.";
        }
    }

    private static IEnumerable<string> DescribeContext(ContextPlan? context) => context switch
    {
        { Url: { } url } => [$"Save the context {context.Name} ({url}), and make it current, also for docker."],
        { Selects: true } => [$"Make the context {context.Name} current, also for docker."],
        _ => [],
    };
}
