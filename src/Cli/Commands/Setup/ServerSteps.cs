using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>
/// Carries out a plan's changes of the servers. Each can run containers, and has its ports open, before the first one joins.
/// </summary>
internal sealed class ServerSteps(Shell shell, ServerLogins logins)
{
    /// <summary>The uploads share the uplink of this machine.</summary>
    private const int MaxConcurrentServers = 5;

    private const string DeployKey = "~root/.ssh/id_ed25519";

    /// <param name="release">Null if no server needs an installation.</param>
    internal async Task PrepareAsync(SetupPlan plan, ReleaseSource? release, CancellationToken stop)
    {
        // A damaged file has to stop the command before any server is changed.
        var installing = plan.Servers.Where(changes => changes.Install is not null).ToList();
        foreach (var changes in installing)
            await release!.FetchAsync(changes.Install!, stop);
        await ForEachAsync(installing, changes => NodeJoin.DescribeInstall(changes.Server.Host), changes =>
            HostInstaller.InstallAsync(logins.HostOf(changes.Server), release!, changes.Install!, stop));
        await ForEachAsync([.. plan.Servers.Where(changes => changes.Server.IsNew)], _ => null, async changes =>
        {
            await HostInstaller.CheckAsync(logins.HostOf(changes.Server), stop);
            return "can run containers";
        });
        var encrypting = plan.Servers
            .Where(changes => plan.StartsEncryption || (changes.Server.IsNew && plan.Spec.WireGuard is { Enabled: true }));
        await ForEachAsync([.. encrypting], _ => null, async changes =>
            await HostInstaller.ProvideWireGuardAsync(logins.HostOf(changes.Server), stop) ? "installed wireguard-go" : "");
        await ProvidePackagesAsync(plan, stop);
        await ForEachAsync([.. plan.Servers.Where(changes => changes.Group is not null)], _ => null, async changes =>
        {
            await RunAsync(changes.Server, "usermod", [$"usermod -aG {ShellQuoting.Quote(changes.Group!)} \"$SUDO_USER\""], stop);
            return $"the user is in the group {changes.Group}";
        });
        await ForEachAsync(
            [.. plan.Servers.Where(changes => changes.MakesDeployKey)], _ => null, changes => MakeDeployKeyAsync(changes, stop));
        await OpenPortsAsync([.. plan.Servers.Where(changes => changes.Firewalls.Count > 0)], stop);
        await ServerProbes.CheckClusterPortAsync(plan, logins, stop);
    }

    internal Task OpenPortsAsync(List<ServerChanges> servers, CancellationToken stop) => ForEachAsync(servers, _ => "opening ports", async changes =>
    {
        await RunAsync(changes.Server, "opening the ports", changes.Firewalls.SelectMany(firewall => firewall.Commands), stop);
        var opened = changes.Firewalls.SelectMany(firewall => firewall.Opened).ToList();
        return opened.Count == 0 ? "its firewall is on" : $"accepts {FirewallRule.Describe(opened)}";
    });

    /// <summary>Each key is a line of its own, so that it can be copied.</summary>
    internal async Task PrintDeployKeysAsync(SetupPlan plan, CancellationToken stop)
    {
        await NodeAddCommand.PrintAsync(shell, "Add these keys of the managers to your Git repository, as read-only deploy keys:");
        foreach (var changes in plan.Servers.Where(changes => changes.IsManager))
        {
            var key = await logins.HostOf(changes.Server).RunScriptAsync("reading the deploy key", $"cat {DeployKey}.pub", stop);
            await NodeAddCommand.PrintAsync(shell, key.Trim());
        }
    }

    private async Task ProvidePackagesAsync(SetupPlan plan, CancellationToken stop)
    {
        foreach (var asked in plan.Servers.SelectMany(changes => changes.Packages).Distinct())
            await ForEachAsync([.. plan.Servers], _ => null, changes => asked.ProvideAsync(logins.HostOf(changes.Server), true, stop));
        await ForEachAsync(
            [.. plan.Servers.Where(changes => changes.Server.IsNew && plan.Spec.Floating is not null)], _ => null,
            changes => OptionalPackage.Keepalived.ProvideAsync(logins.HostOf(changes.Server), isAsked: false, stop));
    }

    private async Task<string> MakeDeployKeyAsync(ServerChanges changes, CancellationToken stop)
    {
        await RunAsync(changes.Server, "making the deploy key",
        [
            "need_program git git git", "need_program ssh-keygen openssh-client openssh-clients", "mkdir -p -m 700 ~root/.ssh",
            $"{{ [ -e {DeployKey} ] || ssh-keygen -q -t ed25519 -N '' -f {DeployKey}; }}",
            $"{{ [ -e {DeployKey}.pub ] || ssh-keygen -y -P '' -f {DeployKey} >{DeployKey}.pub; }}",
        ], stop);
        return "has git and a deploy key";
    }

    /// <summary>
    /// ufw writes its file and the kernel's rule one after the other, so a lost connection must not end it: the commands ignore the signal,
    /// and do not write to the connection.
    /// </summary>
    private Task<string> RunAsync(Server server, string what, IEnumerable<string> commands, CancellationToken stop) =>
        logins.HostOf(server).RunScriptAsync(what, $$"""
            trap '' HUP
            note() { echo "$*"; }
            fail() { echo "$*"; exit 1; }
            {{HostScripts.Read("dependencies.sh")}}
            output=$({ {{string.Join(" &&\n", commands)}}; } 2>&1 </dev/null) || { echo "$output"; exit 1; }
            """, stop);

    /// <summary>Works on several servers at once, prints the results in their order, and reports all failures.</summary>
    private async Task ForEachAsync(
        List<ServerChanges> servers, Func<ServerChanges, string?> announce, Func<ServerChanges, Task<string>> work)
    {
        List<string> failures = [];
        foreach (var batch in servers.Chunk(MaxConcurrentServers))
        {
            foreach (var changes in batch)
            {
                if (announce(changes) is { } line)
                    await PrintAsync(changes.Server.Name, line);
            }

            var running = batch.Select(work).ToList();
            for (var i = 0; i < batch.Length; i++)
            {
                try
                {
                    if (await running[i] is { Length: > 0 } result)
                        await PrintAsync(batch[i].Server.Name, result);
                }
                catch (CommandException failure)
                {
                    failures.Add(failure.Message);
                }
            }
        }

        if (failures.Count > 0)
            throw new CommandException(string.Join('\n', failures) + "\nRun the same command again to resume.");
    }

    private Task PrintAsync(string server, string line) => NodeAddCommand.PrintAsync(shell, $"{server}: {line}");
}
