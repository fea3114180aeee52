using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using static Orchestrator.Cli.Commands.Placements.PlacementOutput;

namespace Orchestrator.Cli.Commands.Placements;

/// <summary><c>orch rebalance</c>: shows the moves, asks, and follows them. The moves go on if this command ends.</summary>
internal static class RebalanceCommand
{
    private const string Route = "/orch/rebalance";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    internal static Command Create(Shell shell)
    {
        var dryRun = Flags.Switch("--dry-run", "Show the planned moves, but change nothing");
        var yes = Flags.Switch("--yes", "Do not ask for confirmation", "-y");
        var withData = Flags.Switch(
            "--with-data", "Also move tasks that have volumes or must not run twice at once. Each one stops before its replacement starts");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the moves to finish", "-d");
        var status = Flags.Switch("--status", "Show the status of the current or last rebalance");
        var cancel = Flags.Switch("--cancel", "Cancel the moves that have not started");
        var format = Format();
        var names = new Argument<string[]>("SERVICE") { Arity = ArgumentArity.ZeroOrMore };
        return new Command("rebalance", "Move tasks to less loaded nodes, after showing a preview").WithAction(
            shell, [dryRun, yes, withData, detach, status, cancel, format, names], async (call, stop) =>
        {
            var (services, isJson) = (call.Get(names) ?? [], WantsJson(call, format));
            if (call.Get(status) || call.Get(cancel))
            {
                if (services.Length > 0 || new[] { dryRun, yes, withData, detach, status, cancel }.Count(flag => call.Get(flag)) > 1)
                    throw new CommandException("--status and --cancel take no service, and no other flag but --format");
                if (call.Get(cancel))
                    await call.Client.SendAsync(HttpMethod.Delete, Route, stop);
                return await ShowAsync(call, await call.Client.GetAsync<RebalanceRun>(Route, stop), isJson);
            }

            if (isJson && !call.Get(dryRun))
                throw new CommandException("--format json needs --dry-run, --status or --cancel");
            var named = services.Select(name => ("service", (string?)name));
            var query = EngineClient.Query($"{Route}/preview", [.. named, ("with-data", call.Get(withData) ? "1" : null)]);
            var planned = await call.Client.GetAsync<RebalanceDryRun>(query, stop);
            await (isJson ? WriteJsonAsync(call, planned) : WriteDryRunAsync(call, planned));
            if (planned.Moves.Count == 0 || call.Get(dryRun))
                return 0;
            if (!call.Get(yes) && !await Confirmation.AskAsync(call, $"Move {Humanized.Count(planned.Moves.Count, "task")}?", stop))
                throw new CommandException("nothing was moved: use --yes to move the tasks without confirmation");
            var request = new RebalanceRequest
            {
                Services = services, WithData = call.Get(withData), Digest = call.Get(yes) ? null : planned.Digest,
            };
            var run = await call.Client.SendAsync<RebalanceRequest, RebalanceRun>(HttpMethod.Post, Route, request, stop);
            if (!call.Get(detach))
                return await FollowAsync(call, run, stop);
            await shell.Out.WriteLineAsync("The moves have started. Follow them with: orch rebalance --status");
            return 0;
        });
    }

    private static async Task WriteDryRunAsync(Invocation call, RebalanceDryRun dryRun)
    {
        await WriteMovesAsync(call, dryRun.Moves, new("Order", "ORDER", Order), move => move.Reason);
        await WriteTableAsync<RebalanceStay>(
            call, dryRun.Stays, new("Service", "STAYS", stay => stay.ServiceName), new("Reason", "REASON", stay => stay.Reason));
        await WriteTableAsync<RebalanceNode>(call, dryRun.Nodes,
            new("Node", "NODE", node => node.Name), new("Before", "TASKS", node => $"{node.Before}"),
            new("After", "AFTERWARDS", node => $"{node.After}"));
        if (dryRun.Moves.Count == 0)
            await call.Shell.Out.WriteLineAsync("No task needs to move.");
        else if (dryRun.IsPartial)
            await call.Shell.Out.WriteLineAsync($"One run makes at most {dryRun.Moves.Count} moves. Run the command again afterwards.");
    }

    private static string Order(RebalanceMove move) =>
        move.Volumes.Count > 0 ? $"stop-first, with {string.Join(", ", move.Volumes)}" : move.StopsFirst ? "stop-first" : "start-first";

    private static Task WriteMovesAsync(
        Invocation call, IReadOnlyList<RebalanceMove> moves, Column<RebalanceMove> detail, Func<RebalanceMove, string> reason) =>
        WriteTableAsync<RebalanceMove>(call, moves,
            new("Task", "TASK", move => TaskName(move.ServiceName, move.Slot)), new("From", "FROM", move => move.FromName),
            new("To", "TO", move => move.ToName), detail, new("Reason", "REASON", reason));

    private static async Task<int> ShowAsync(Invocation call, RebalanceRun run, bool isJson)
    {
        if (isJson)
        {
            await WriteJsonAsync(call, run);
            return 0;
        }

        await WriteMovesAsync(call, run.Moves, new("State", "STATE", move => move.State.ToWireName()), move => move.Error ?? move.Reason);
        await call.Shell.Out.WriteLineAsync(run.Moves.Count == 0 ? "The cluster has not been rebalanced yet." : Summarize(run));
        return 0;
    }

    private static string Summarize(RebalanceRun run) =>
        $"{(run.IsAutomatic ? "Automatic rebalancing" : "Rebalancing")} {(run.IsActive ? "in progress" : "ended")}: "
        + string.Join(", ", run.Moves.CountBy(move => move.State).OrderBy(c => c.Key).Select(c => $"{c.Value} {c.Key.ToWireName()}")) + ".";

    /// <returns>1 unless every move was made.</returns>
    private static async Task<int> FollowAsync(Invocation call, RebalanceRun run, CancellationToken stop)
    {
        var (id, shown) = (run.Id, new HashSet<TaskId>());
        try
        {
            while (true)
            {
                foreach (var move in run.Moves.Where(move => move.HasEnded && shown.Add(move.TaskId)))
                {
                    var result = move.Error is { } error ? $"{move.State.ToWireName()}: {error}" : "moved";
                    var name = TaskName(move.ServiceName, move.Slot);
                    await call.Shell.Out.WriteLineAsync($"{name}  {move.FromName} -> {move.ToName}  {result}");
                }

                await call.Shell.Out.FlushAsync(stop);
                if (!run.IsActive)
                    break;
                await Task.Delay(PollInterval, call.Shell.Time, stop);
                run = await PollAsync(call, stop) ?? run;
                if (run.Id != id)
                    throw new CommandException(
                        "the moves have finished, and another rebalance has started: \"orch service ps\" shows the results");
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await call.WarnAsync(["Stopped waiting; the moves continue. Follow them with: orch rebalance --status"]);
            return 130;
        }

        await call.Shell.Out.WriteLineAsync(run.Moves.Count == 0 ? "No task needs to move." : Summarize(run));
        return run.Moves.All(move => move.State == RebalanceMoveState.Done) ? 0 : 1;
    }

    /// <summary>Null while the managers elect a leader, which goes on with the moves.</summary>
    private static async Task<RebalanceRun?> PollAsync(Invocation call, CancellationToken stop)
    {
        try
        {
            return await call.Client.GetAsync<RebalanceRun>(Route, stop);
        }
        catch (EngineException unavailable) when (unavailable.Status == 503)
        {
            await call.WarnAsync([unavailable.Message]);
            return null;
        }
    }
}
