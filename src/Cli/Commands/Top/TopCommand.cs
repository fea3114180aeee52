using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Containers;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>
/// <c>orch top</c> shows an overview of the cluster. With a container it is docker's command, which lists the processes there.
/// </summary>
internal static class TopCommand
{
    internal static Command Create(Shell shell)
    {
        var name = new Argument<string?>("CONTAINER") { Arity = ArgumentArity.ZeroOrOne };
        var options = LimitCommands.PsOptions();
        return new Command("top", "Show a live overview of the cluster, or the running processes of a container").WithAction(
            shell, [name, options], async (call, stop) =>
        {
            if (call.Get(name) is { } container)
                return await LimitCommands.TopAsync(call, container, call.Get(options), stop);
            await using var watch = new ClusterWatch(
                call.Client, new Dictionary<string, IReadOnlyList<string>>(), new Dictionary<string, IReadOnlyList<string>>())
            {
                WithNodes = true, WithProblems = true,
            };
            await watch.WaitForChangeAsync(Timeout.InfiniteTimeSpan, shell.Time, stop);
            var snapshot = Snapshot(watch);
            if (shell is { Redraws: true, InputIsTerminal: true })
            {
                await new TopLoop(call, watch, snapshot).RunAsync(stop);
                return 0;
            }

            var loads = await new TaskUsage(call.Client).MeasureAsync(snapshot, stop);
            snapshot = snapshot with { Routes = await new RouteUsage(call.Client, shell.Time).MeasureAsync(snapshot, stop) };
            await shell.Out.WriteAsync(
                TopScreenPlan.Print(OverviewPlan.Build(snapshot, loads, call.Now, shell.Screen), call.Now, shell.Screen));
            return 0;
        });
    }

    internal static ClusterSnapshot Snapshot(ClusterWatch watch) =>
        new([.. watch.Nodes], [.. watch.Services], [.. watch.Tasks]) { Problems = watch.Problems ?? [] };
}
