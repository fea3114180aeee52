using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>
/// <c>orch node replace</c>: sets a server up with the role and the labels of a node, and takes that node out of the cluster. The old node
/// goes last, so that a repeat of an interrupted command still finds it.
/// </summary>
internal sealed class NodeReplaceCommand
{
    private readonly SetupFlags flags = new(Flags.One(SetupFlags.ServerName));
    private readonly Argument<string> name = Flags.One("NODE");

    private readonly Option<bool> force = Flags.Switch(
        "--force", "Remove the old node without waiting, even if services depend on it or it has the only copy of a volume", "-f");

    internal static Command Create(Shell shell)
    {
        var own = new NodeReplaceCommand();
        return new Command("replace", "Replace a node with a new server. The old node may be down")
            .WithAction(shell, [own.force, own.name, .. own.flags.ForServers], own.RunAsync);
    }

    private async Task<int> RunAsync(Invocation call, CancellationToken stop)
    {
        using var run = new SetupRun(call, flags);
        var nodes = await NodeJoin.WithLeaderAsync(call.Shell.Time, () => call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop), stop);
        await run.InspectServersAsync(stop);
        var replacement = await PlanAsync(call, nodes, run.Logins.Servers[0], stop);
        var target = ClusterTarget.FromClient(call);
        var plan = await run.PlanAsync(target, replacement.Old, stop);
        await run.PrintAsync([.. SetupText.Plan(plan, target, context: null), "", replacement.Steps, ""]);
        await call.WarnAsync(plan.Warnings.Concat(replacement.Warnings).Select(warning => $"WARNING: {warning}"));
        if (!await run.ConfirmAsync(stop))
            return 0;

        // With the absent manager still voting, the new one would raise the majority before it can take part.
        if (!replacement.IsAlive)
            await new NodeRemoval(call, replacement.Old.Id, replacement.Name).DemoteAsync(stop);
        await run.ApplyAsync(plan, target, context: null, stop);
        var successor = plan.Servers[0];
        var manager = successor.IsManager ? run.Logins.ClientOf(successor.Server) : call.Client;
        var context = MoveContext(call, replacement.Old, successor);
        var oldDaemon = plan.State.ServerOf(replacement.Old) is { } old ? run.Logins.ClientOf(old) : null;
        await RemoveAsync(call.With(manager), replacement, oldDaemon, stop);

        var problems = await run.ProveAsync(manager, context, stop);
        var count = plan.Peers.Count(peer => peer.Node?.Id != replacement.Old.Id);
        await run.PrintAsync(["", $"{successor.Server.Name} has replaced {replacement.Name}. The cluster has {Humanized.Count(count, "node")}."]);
        await run.PrintProblemsAsync(problems);
        await run.PrintAsync([$"Next: in DNS, replace the old server's address with {SetupText.FindPublicAddress(successor.Server)}."]);
        return 0;
    }

    private async Task<NodeReplacePlan> PlanAsync(Invocation call, IReadOnlyList<Node> nodes, Server server, CancellationToken stop)
    {
        List<string> problems = [];
        var old = NodeNames.Find([.. nodes.Where(node => node.Id.Value != server.Swarm?.NodeId)], call.Get(name), problems)
            ?? throw new CommandException(problems[0] + (server.IsNew ? "" : $", apart from {server.Name}, which is already a node"));
        var services = await call.Client.GetAsync<IReadOnlyList<Service>>("/services", stop);
        var volumes = (await call.Client.OwnedVolumesOrFailAsync(stop)).Select(overview => overview.Volume).ToList();
        var plan = NodeReplacePlan.Create(old, server.Facts.Hostname, services, volumes);
        return plan.IsAlive && plan.Warnings.Any() && !call.Get(force)
            ? throw new CommandException($"{string.Join('\n', plan.Warnings)}\nNothing was changed. Use --force to continue anyway.")
            : plan;
    }

    /// <summary>
    /// Returns the name of the command's context, if it has one. A context of the old node gets the new server's address.
    /// </summary>
    private static string? MoveContext(Invocation call, Node old, ServerChanges successor)
    {
        if (call.Client.Address.Context is not { } context)
            return null;
        if (successor.IsManager && context.Cluster?.NodeId == old.Id.Value)
            context.Update(successor.Server.Url!, cluster: null);
        return context.Name;
    }

    private async Task RemoveAsync(Invocation cluster, NodeReplacePlan plan, EngineClient? there, CancellationToken stop)
    {
        var removal = new NodeRemoval(cluster, plan.Old.Id, plan.Name);
        try
        {
            await NodeAddCommand.PrintAsync(cluster.Shell, $"{plan.Name}: {(plan.IsAlive ? "moving its tasks and volumes" : "removing it")}");
            await (plan.IsAlive ? removal.RetireAsync(there, cluster.Get(force), stop) : removal.RemoveAsync(cluster.Get(force), stop));
        }
        catch (Exception failure) when (failure is CommandException or EngineException)
        {
            throw new CommandException(
                $"{failure.Message}\nThe new server is a node, but {plan.Name} is not removed. Run the same command again to resume.");
        }
    }
}
