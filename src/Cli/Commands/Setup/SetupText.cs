using System.Net;
using Orchestrator.Cli.Client;
using System.Net.Sockets;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The lines in which setup shows its plan and the next steps.</summary>
internal static class SetupText
{
    internal static IEnumerable<string> Plan(SetupPlan plan, ClusterTarget target, ContextPlan? context)
    {
        var existing = $"the cluster of {target.ChosenBy ?? plan.State.First?.Name}";
        var added = plan.State.NewServers.Count();
        var servers = Humanized.Count(added, "server");
        yield return plan.State.Swarm is null ? $"Create a new cluster of {servers}."
            : added > 0 ? $"Add {servers} to {existing}, which has {Humanized.Count(plan.State.Nodes.Count, "node")}."
            : $"Complete {existing}.";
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
        foreach (var line in AdviseNative(plan))
            yield return line;
    }

    internal static IEnumerable<string> Repair(IEnumerable<ServerChanges> repairs) => repairs
        .SelectMany(changes => Describe(changes, isFirst: false).Select(line => $"{changes.Server.Name}: {line}"))
        .Prepend("The managers have no leader, and firewalls close their port. This is fixed first, before the rest of the plan:");

    internal static IEnumerable<string> NextSteps(SetupPlan plan)
    {
        var addresses = plan.State.Servers.Select(FindPublicAddress).Where(address => address is not null);
        var routes = string.Join(" and ", plan.Ports.Routes.Select(rule => rule.Traffic));
        yield return "Next:";
        yield return $"  Point your site's name in DNS to {string.Join(", ", addresses)}.";
        yield return $"  If your provider has a firewall, open {routes} there.";
        if (plan.Spec.Acme is not { Directory.Length: > 0 })
            yield return "  orch swarm update --acme-directory letsencrypt     # for certificates; accepts the terms of service";
        yield return "  orch stack deploy -c stack.yml NAME";
    }

    internal static IPAddress? FindPublicAddress(Server server) =>
        server.PublicAddresses.OrderBy(address => address.AddressFamily == AddressFamily.InterNetworkV6).FirstOrDefault()
        ?? server.Facts.LoginAddress;

    private static IEnumerable<string> Describe(ServerChanges changes, bool isFirst)
    {
        if (changes.Install is { } file)
            yield return $"install {DescribeFile(file)}{(changes.Server.Host.Version is { } old ? $" over orch {old}" : "")}";
        if (changes.Group is { } group)
            yield return $"add the user to the group {group}, which may use the daemon";
        foreach (var package in changes.Packages)
            yield return $"install {package.Name} if it is missing";
        if (changes.MakesDeployKey)
            yield return "install git, and give root an ssh key";
        if (changes.Firewalls.Any(firewall => firewall.Enables))
            yield return "enable ufw, which blocks all incoming traffic that no rule allows";
        foreach (var firewall in changes.Firewalls.Where(firewall => firewall.Opened.Count > 0))
            yield return $"open in {firewall.Firewall}: {FirewallRule.Describe(firewall.Opened)}";
        if (changes is { Server: { IsNew: true, Facts.Firewalls: [] }, Firewalls: [] })
            yield return "leave the firewall alone: neither ufw nor firewalld is active (--firewall enables ufw)";
        if (changes.Address is { } address)
            yield return DescribeJoin(changes, isFirst, $"{address}, {DescribeLink(changes.Server.Facts.Find(address))}");
        foreach (var (key, value) in changes.Labels.Where(label => !changes.Server.IsNew || label.Key != SshLabel.Key))
            yield return $"add the label {key}={value}";
    }

    private static string DescribeFile(ReleaseFile file) => file.Form switch
    {
        ProgramForm.Native => $"the native program {file.Name}",
        ProgramForm.Portable => $"the portable program {file.Name}",
        _ => file.Name,
    };

    /// <summary>The command builds for the CPUs of all planned servers, so that none of them is left without a program.</summary>
    private static IEnumerable<string> AdviseNative(SetupPlan plan)
    {
        var files = plan.Servers.Select(changes => changes.Install).OfType<ReleaseFile>().ToList();
        if (!files.Exists(file => file.Form == ProgramForm.Portable))
            yield break;
        var cpus = files.Select(file => file.Machine == "aarch64" ? "arm64" : "x64").Distinct(StringComparer.Ordinal);
        yield return "";
        yield return "The native program is faster and needs less memory. A clone on Linux builds it with";
        yield return $"  dotnet publish src/Client -o build/bin -p:Native=true -p:Servers={ShellQuoting.Quote(string.Join(' ', cpus))}";
        yield return "You can also switch to it later: build it, and run 'orch node upgrade --all'.";
    }

    private static string DescribeJoin(ServerChanges changes, bool isFirst, string place) => changes switch
    {
        { Server.IsNew: false } => $"change its address in the cluster to {place}; containers keep running",
        _ when isFirst => $"start the cluster as a manager at {place}",
        _ => $"join as a {(changes.IsManager ? "manager" : "worker")} at {place}",
    };

    private static string DescribeLink(LinkAddress? own) => own switch
    {
        null => "behind NAT",
        { Mac: null } => $"on the tunnel {own.Link}",
        _ => $"on the link {own.Link}",
    };

    private static IEnumerable<string> DescribeCluster(SetupPlan plan)
    {
        foreach (var node in plan.Promoted)
            yield return $"Promote {plan.State.NameOf(node)} to a manager.";
        if (plan.StartsEncryption)
            yield return $"Enable WireGuard between the nodes, on {plan.Ports.Tunnels.Traffic}.";
        if (plan.ChangesAuthority)
        {
            yield return plan.Spec.Acme is { Directory: { Length: > 0 } directory }
                ? $"Order certificates from {directory}, which accepts its terms of service."
                : "Stop ordering certificates.";
        }
    }

    private static IEnumerable<string> DescribeContext(ContextPlan? context) => context switch
    {
        { Url: { } url } => [$"Save the context {context.Name} ({url}), and make it current for orch."],
        { Selects: true } => [$"Make the context {context.Name} current for orch."],
        _ => [],
    };
}
