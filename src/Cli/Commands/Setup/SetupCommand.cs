using System.CommandLine;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary><c>orch setup</c>: turns servers into a cluster, or adds them to one. Repeated, it completes what is missing.</summary>
internal static class SetupCommand
{
    internal static Command Create(Shell shell)
    {
        var flags = new SetupFlags();
        return new Command("setup", "Turn servers into a cluster through ssh, or add servers to it")
            .WithAction(shell, flags.All, (call, stop) => RunAsync(call, flags, stop));
    }

    private static async Task<int> RunAsync(Invocation call, SetupFlags flags, CancellationToken stop)
    {
        var request = flags.Read(call);
        using var logins = new ServerLogins(call.Shell, call.Get(flags.Ssh) ?? []);
        await call.WarnAsync([$"Checking {Humanized.Count(call.Get(flags.Servers).Length, "server")}"]);
        var problems = await logins.AddNamedAsync(call.Get(flags.Servers), stop);
        if (logins.Servers.Count == 0)
            throw Refuse(problems);
        var target = await TryAsync(() => ClusterTarget.FindAsync(call, call.Get(flags.Name), logins, stop), problems)
            ?? throw Refuse(problems);
        var state = await ReadStateAsync(call.Shell.Time, target, logins, request, stop);
        problems.AddRange(state.Servers.Select(server => CheckMembership(server, state, target)).OfType<string>());
        using var release = state.Servers.Any(SetupPlan.NeedsRelease)
            ? await TryAsync(() => flags.Release.OpenAsync(call, stop), problems)
            : null;
        var plan = SetupPlan.Create(state, request with { Spec = flags.Apply(call, state.Swarm?.Spec ?? new()) }, release?.Files ?? []);
        problems.AddRange(plan.Problems);
        if (problems.Count > 0)
            throw Refuse(problems);

        var context = ContextPlan.Create(plan, target, call.Contexts().List(), call.Config.CurrentContext);
        var isDone = plan.IsEmpty && context is not { IsEmpty: false };
        await PrintAsync(call, isDone ? [] : SetupText.Plan(plan, target, context).Append(""));
        await call.WarnAsync(plan.Warnings.Append(target.Warning).OfType<string>().Select(warning => $"WARNING: {warning}"));
        if (!isDone && call.Get(flags.DryRun))
            return 0;
        if (!isDone && !call.Get(flags.Yes))
            await ConfirmAsync(call, stop);
        await new SetupSteps(call, plan, logins).RunAsync(release, target.Client, context, stop);

        var summary = $"{Humanized.Count(plan.Peers.Count, "node")}{(context is null ? "" : $", and its context is {context.Name}")}";
        await PrintAsync(call, isDone
            ? [$"Nothing to change: the cluster has {summary}."]
            : ["", $"The cluster is ready. It has {summary}.", .. state.NewServers.Any() ? SetupText.NextSteps(plan) : []]);
        if (context is { IsEmpty: false })
            await call.WarnAsync(WarnOfContext(call, flags, context));
        return 0;
    }

    private static async Task<SetupState> ReadStateAsync(
        TimeProvider time, ClusterTarget target, ServerLogins logins, SetupRequest request, CancellationToken stop)
    {
        if (target.Client is not { } manager)
            return await ServerProbes.IdentifyAsync(new(logins.Servers, null, []), logins, stop);
        var swarm = await NodeJoin.WithLeaderAsync(time, () => manager.GetAsync<Swarm>("/swarm", stop), stop);
        var nodes = await NodeJoin.WithLeaderAsync(time, () => manager.GetAsync<IReadOnlyList<Node>>("/nodes", stop), stop);
        if (logins.Servers.Any(server => server.IsNew) || (request.Encrypt == true && swarm.Spec.WireGuard is not { Enabled: true }))
            await logins.AddNodesAsync(manager, nodes, stop);
        return await ServerProbes.IdentifyAsync(new(logins.Servers, swarm, nodes), logins, stop);
    }

    private static string? CheckMembership(Server server, SetupState state, ClusterTarget target) => server.Swarm switch
    {
        null => null,
        { LocalNodeState: LocalNodeState.Locked } => server.Url is null
            ? null
            : $"{server.Name}: it is a locked manager: run 'orch -H {server.Url} swarm unlock' first",
        { LocalNodeState: LocalNodeState.Error, NodeId: "", Error: var error } => $"{server.Name}: {error}",
        _ when state.NodeOf(server) is not null => null,
        _ when state.Swarm is null => $"{server.Name}: it is a node of a cluster already. To work on that cluster, name a manager of it "
            + "too. To take the server out of that cluster, run 'orch swarm leave' there",
        _ => $"{server.Name}: it is a node of another cluster than that of {target.ChosenBy ?? state.First?.Name}. To move it, run "
            + "'orch swarm leave' there. To work on its cluster, name only servers of that cluster, and give --name",
    };

    private static async Task ConfirmAsync(Invocation call, CancellationToken stop)
    {
        if (!call.Shell.InputIsTerminal)
            throw new CommandException("Nothing was changed: without a terminal, confirm the plan with --yes");
        if (!await Confirmation.AskAsync(call, "Continue?", stop))
            throw new CommandException("Nothing was changed.");
    }

    private static IEnumerable<string> WarnOfContext(Invocation call, SetupFlags flags, ContextPlan context)
    {
        if (call.Context.Name != context.Name)
            yield return $"WARNING: {call.Context.ChosenBy} overrides the current context: unset it, or give --context {context.Name}";
        if (context.Url is not null && call.Has(flags.Ssh))
            yield return $"WARNING: a context keeps no --ssh-option: write the options for {context.Url} into ssh's file 'config'";
    }

    /// <summary>Null if the step fails; its message is then added to the problems.</summary>
    private static async Task<T?> TryAsync<T>(Func<Task<T>> step, List<string> problems) where T : class
    {
        try
        {
            return await step();
        }
        catch (CommandException failure)
        {
            problems.Add(failure.Message);
            return null;
        }
    }

    private static CommandException Refuse(List<string> problems) => new(string.Join('\n', problems) + "\nNothing was changed.");

    private static async Task PrintAsync(Invocation call, IEnumerable<string> lines)
    {
        foreach (var line in lines)
            await NodeAddCommand.PrintAsync(call.Shell, line);
    }
}
