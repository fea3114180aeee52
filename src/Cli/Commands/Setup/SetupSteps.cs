using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Cli.Commands.Swarms;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>
/// Carries out a plan. Nothing records the progress: the order of the steps lets the next plan find the rest. All firewalls are open before
/// a server joins, and the cluster encrypts before a server joins over a public network.
/// </summary>
internal sealed class SetupSteps(Invocation call, SetupPlan plan, ServerLogins logins)
{
    /// <summary>The uploads share the uplink of this machine.</summary>
    private const int MaxConcurrentServers = 5;

    /// <param name="release">Null if no server needs an installation.</param>
    /// <param name="manager">A client of one of the cluster's managers; null for a new cluster.</param>
    internal async Task RunAsync(ReleaseSource? release, EngineClient? manager, ContextPlan? context, CancellationToken stop)
    {
        await PrepareServersAsync(release, stop);
        manager = await StartClusterAsync(manager, stop);
        if (context?.Url is { } url)
            call.Contexts().Save(new([]) { Name = context.Name, Description = "made by orch setup", Host = url });
        if (context is { Selects: true })
            call.Config.SetCurrentContext(context.Name);
        await CompleteClusterAsync(call.With(manager), stop);
    }

    private async Task PrepareServersAsync(ReleaseSource? release, CancellationToken stop)
    {
        // A damaged file has to stop the command before any server is changed.
        var installing = plan.Servers.Where(changes => changes.Install is not null).ToList();
        foreach (var changes in installing)
            await release!.FetchAsync(changes.Install!, stop);
        await ForEachAsync(installing, changes => NodeJoin.DescribeInstall(changes.Server.Host), changes =>
            HostInstaller.InstallAsync(logins.HostOf(changes.Server), changes.Server.Host, release!, changes.Install!, stop));
        await ForEachAsync([.. plan.Servers.Where(changes => changes.Group is not null)], _ => null, async changes =>
        {
            await RunAsRootAsync(changes.Server, "usermod", [$"usermod -aG {ShellQuoting.Quote(changes.Group!)} \"$SUDO_USER\""], stop);
            return $"the user is in the group {changes.Group}";
        });
        await ForEachAsync([.. plan.Servers.Where(changes => changes.Firewalls.Count > 0)], _ => "opening ports", async changes =>
        {
            await RunAsRootAsync(changes.Server, "opening the ports", changes.Firewalls.SelectMany(firewall => firewall.Commands), stop);
            return $"accepts {FirewallRule.Describe(changes.Firewalls.SelectMany(firewall => firewall.Opened))}";
        });
        await ServerProbes.CheckClusterPortAsync(plan, logins, stop);
    }

    /// <summary>Starts the cluster, or gives its only node the new address. Returns a client of a manager.</summary>
    private async Task<EngineClient> StartClusterAsync(EngineClient? manager, CancellationToken stop)
    {
        if (plan.Servers.FirstOrDefault(changes => changes.Server == plan.State.First) is not { Address: { } address, Server: var server })
            return manager!;
        var request = new SwarmInitRequest
        {
            ListenAddr = NodeJoin.ListenAddress,
            AdvertiseAddr = address.ToString(),
            ForceNewCluster = !server.IsNew,
            Spec = server.IsNew ? plan.Spec : null,
        };
        try
        {
            await logins.ClientOf(server).SendAsync(HttpMethod.Post, "/swarm/init", request, stop);
        }
        catch (EngineException refused)
        {
            throw new CommandException($"{server.Name}: {CommandLine.Message(refused)}");
        }

        await PrintAsync(server.Name, server.IsNew ? $"started the cluster at {address}" : $"has the address {address} now");
        return manager ?? logins.ClientOf(server);
    }

    /// <summary>Changes the cluster's settings, joins the servers, and waits until all named servers work as nodes.</summary>
    /// <param name="cluster">Has the client of a manager.</param>
    private async Task CompleteClusterAsync(Invocation cluster, CancellationToken stop)
    {
        if (plan.State.Swarm is not null && (plan.StartsEncryption || plan.ChangesAuthority))
        {
            var swarm = await cluster.Client.GetAsync<Swarm>("/swarm", stop);
            await cluster.Client.SendAsync(HttpMethod.Post, EngineClient.Query("/swarm/update", ("version", $"{swarm.Version.Index}")),
                swarm.Spec with { WireGuard = plan.Spec.WireGuard, Acme = plan.Spec.Acme }, stop);
        }

        if (plan.StartsEncryption || (plan.Spec.WireGuard is { Enabled: true } && plan.State.NewServers.Any()))
            await EncryptFlags.WaitUntilInForceAsync(cluster, mayBeUnset: false, stop);
        List<string> nodes = [];
        foreach (var changes in plan.Servers.Where(changes => changes.Server.Url is not null))
        {
            var server = changes.Server;
            var joining = new JoiningHost(server.Name, changes.IsManager, changes.Address?.ToString());
            var id = server.Swarm?.NodeId ?? (server == plan.State.First
                ? (await cluster.Client.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId
                : await NodeJoin.JoinAsync(cluster, logins.ClientOf(server), joining, stop));
            if (changes.Login is { } login)
                await NodeJoin.CompleteAsync(cluster, id, manager: false, SshLabel.With(login), stop);
            var ready = await NodeJoin.WaitUntilReadyAsync(cluster, server.Name, id, stop);
            if (server.IsNew)
                await PrintAsync(server.Name, ready);
            nodes.Add(id);
        }

        foreach (var worker in plan.Promoted)
        {
            var (name, id) = (plan.State.NameOf(worker), worker.Id.Value);
            await NodeJoin.CompleteAsync(cluster, id, manager: true, SshLabel.With(login: null), stop);
            await PrintAsync(name, await NodeJoin.WaitUntilReadyAsync(cluster, name, id, stop));
        }

        if (plan.Peers.Count > 1)
            await ServerProbes.CheckTunnelsAsync(cluster, plan, nodes, stop);
    }

    /// <summary>
    /// ufw writes its file and the kernel's rule one after the other, so a lost connection must not end it: the commands ignore the signal,
    /// and do not write to the connection.
    /// </summary>
    private Task<string> RunAsRootAsync(Server server, string what, IEnumerable<string> commands, CancellationToken stop) =>
        logins.HostOf(server).RunScriptAsync(what, $$"""
            trap '' HUP
            export PATH="$PATH:/usr/sbin:/sbin"
            output=$({ {{string.Join(" &&\n", commands)}}; } 2>&1 </dev/null) || { echo "$output" >&2; exit 1; }
            """, stop, server.Host.Sudo);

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
                    await PrintAsync(batch[i].Server.Name, await running[i]);
                }
                catch (CommandException failure)
                {
                    failures.Add(failure.Message);
                }
            }
        }

        if (failures.Count > 0)
            throw new CommandException(string.Join('\n', failures) + "\nThe same command continues from here.");
    }

    private Task PrintAsync(string server, string line) => NodeAddCommand.PrintAsync(call.Shell, $"{server}: {line}");
}
