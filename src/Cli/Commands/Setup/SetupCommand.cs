using System.CommandLine;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary><c>orch setup</c>: turns servers into a cluster, or adds them to one. Repeated, it completes what is missing.</summary>
internal static class SetupCommand
{
    internal static Command Create(Shell shell)
    {
        var flags = new SetupFlags(Flags.Several(SetupFlags.ServerName));
        return new Command("setup", "Create a cluster from servers over ssh, or add servers to a cluster")
            .WithAction(shell, flags.All, (call, stop) => RunAsync(call, flags, stop));
    }

    private static async Task<int> RunAsync(Invocation call, SetupFlags flags, CancellationToken stop)
    {
        using var run = new SetupRun(call, flags);
        await run.InspectServersAsync(stop);
        var search = new ClusterSearch(call, run.Logins) { NewClusterFlag = call.Get(flags.Yes) ? flags.FindNewClusterFlag(call) : null };
        var target = await run.RequireAsync(() => search.FindAsync(call.Get(flags.Name), stop));
        if (!await run.RepairFirewallsAsync(target, stop))
            return 0;
        var plan = await run.PlanAsync(target, replaced: null, stop);
        var context = ContextPlan.Create(plan, target, call.Contexts().List(), call.Config.OwnContext);
        var isDone = plan.IsEmpty && context is not { IsEmpty: false };
        await run.PrintAsync(isDone ? [] : SetupText.Plan(plan, target, context).Append(""));
        await call.WarnAsync(plan.Warnings.Append(target.Warning).OfType<string>().Select(warning => $"WARNING: {warning}"));
        if (!isDone && !await run.ConfirmAsync(stop))
            return 0;
        var manager = await run.ApplyAsync(plan, target, context, stop);
        var problems = await run.ProveAsync(manager, context?.Name, stop);

        var summary = $"{Humanized.Count(plan.Peers.Count, "node")}{(context is null ? "" : $", and its context is {context.Name}")}";
        await run.PrintAsync(isDone ? [$"Nothing to change: the cluster has {summary}."] : ["", $"The cluster is ready. It has {summary}."]);
        await run.PrintProblemsAsync(problems);
        await run.PrintAsync(plan.State.NewServers.Any() ? SetupText.NextSteps(plan) : []);
        if (context is { IsEmpty: false, Name: var name } && call.Context.Name != name)
            await call.WarnAsync([$"WARNING: {call.Context.ChosenBy} overrides the current context: unset it, or use --context {name}"]);
        return 0;
    }
}
