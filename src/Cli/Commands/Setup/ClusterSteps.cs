using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Swarms;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>
/// Carries out a plan's changes of the cluster. Nothing records the progress: the order of the steps lets the next plan find the rest. The
/// cluster encrypts before a server joins over a public network.
/// </summary>
internal sealed class ClusterSteps(Invocation call, SetupPlan plan, ServerLogins logins)
{
    /// <summary>Returns a client of a manager.</summary>
    /// <param name="manager">Null for a new cluster.</param>
    internal async Task<EngineClient> RunAsync(EngineClient? manager, ContextPlan? context, CancellationToken stop)
    {
        manager = await StartClusterAsync(manager, stop);
        if (context is not null)
            Save(context);
        if (context is { Selects: true })
            call.Config.SetOwnContext(context.Name);
        await CompleteClusterAsync(call.With(manager), stop);
        return manager;
    }

    /// <summary>The context gets the options of ssh, because it would not reach the servers without them.</summary>
    private void Save(ContextPlan context)
    {
        var existing = call.Contexts().Find(context.Name);
        var saved = context.Url is { } url ? new([]) { Name = context.Name, Description = "made by orch setup", Host = url } : existing;
        if (saved is null || (context.Url is null && logins.Options.Count == 0))
            return;
        saved.SshOptions = ContextSshOptions.Merge(existing?.SshOptions ?? [], logins.Options, call.Shell.Folder);
        call.Contexts().Save(saved);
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
            throw new CommandException($"{server.Name}: {CommandLine.Message(refused, call.Typed)}");
        }

        await PrintAsync(server.Name, server.IsNew ? $"started the cluster at {address}" : $"now has the address {address}");
        return manager ?? logins.ClientOf(server);
    }

    /// <summary>Changes the cluster's settings, joins the servers, and waits until all named servers work as nodes.</summary>
    /// <param name="cluster">Has the client of a manager.</param>
    private async Task CompleteClusterAsync(Invocation cluster, CancellationToken stop)
    {
        if (plan.State.Swarm is not null && (plan.StartsEncryption || plan.DeclinesEncryption || plan.ChangesAuthority))
        {
            var swarm = await cluster.Client.GetAsync<Swarm>("/swarm", stop);
            await cluster.Client.SendAsync(HttpMethod.Post, EngineClient.Query("/swarm/update", ("version", $"{swarm.Version.Index}")),
                swarm.Spec with { WireGuard = plan.Spec.WireGuard, Acme = plan.Spec.Acme }, stop);
        }

        if (plan.StartsEncryption || (plan.Spec.WireGuard is { Enabled: true } && plan.State.NewServers.Any()))
            await EncryptFlags.WaitUntilInForceAsync(cluster, stop);
        List<string> nodes = [];
        foreach (var changes in plan.Servers.Where(changes => changes.Server.Url is not null))
        {
            var server = changes.Server;
            var joining = new JoiningHost(server.Name, changes.IsManager, changes.Address?.ToString());
            var id = server.Swarm?.NodeId ?? (server == plan.State.First
                ? (await cluster.Client.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId
                : await NodeJoin.JoinAsync(cluster, logins.ClientOf(server), joining, stop));
            if (changes.Labels.Count > 0)
                await NodeJoin.CompleteAsync(cluster, id, manager: false, changes.Labels, stop);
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

    private Task PrintAsync(string server, string line) => NodeAddCommand.PrintAsync(call.Shell, $"{server}: {line}");
}
