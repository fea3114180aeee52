using System.CommandLine;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Moves;

/// <summary><c>orch volume move</c>: asks the leader for a move, and follows it until tasks can use the data on the target.</summary>
internal static class VolumeMoveCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    internal static Command Create(Shell shell)
    {
        var rate = Flags.Text(
            "--rate", "Limit the copy rate while the tasks are still running, in bytes per second (such as 20m)", "bytes");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the move to finish", "-d");
        var (name, node) = (Flags.One("VOLUME"), Flags.One("NODE"));
        return new Command(
            "move", "Move a volume and its tasks to another node. To cancel a move, specify the volume's current node").WithAction(
            shell, [rate, detach, name, node], async (call, stop) =>
        {
            var limit = FlagValues.Parse(call, rate, ByteSizes.Parse) ?? 0;
            if (call.Has(rate) && limit <= 0)
                throw new CommandException("--rate must be more than 0: without a limit, leave it out");
            var path = VolumeQueries.PathOf(call.Get(name));
            var before = await call.Client.GetAsync<VolumeOverview>(path, stop);
            var begun = await call.Client.SendAsync<VolumeMoveRequest, VolumeOverview>(
                HttpMethod.Post, $"{path}/move", new() { Node = call.Get(node), BytesPerSecond = limit }, stop);
            if (begun.Volume is { Origin.Kind: VolumeOriginKind.Rejoin, IsActive: false })
                return call.Get(detach) ? 0 : await AwaitRejoinAsync(call, begun, stop);
            if (begun.Volume.Move is not { IsCancelled: false } move)
                await shell.Out.WriteLineAsync(
                    $"Volume {begun.Volume.Name} {(before.Volume.Move is null ? "is already" : "stays")} on {VolumeText.Node(begun)}.");
            else if (call.Get(detach))
                await shell.Out.WriteLineAsync($"Volume {begun.Volume.Name} is moving to {begun.NameOf(move.Target)}.");
            else
                return await FollowAsync(call, begun, move.Target, stop);
            return 0;
        });
    }

    /// <summary>Nothing is copied: the node only checks that it has the data.</summary>
    private static async Task<int> AwaitRejoinAsync(Invocation call, VolumeOverview seen, CancellationToken stop)
    {
        while (seen.Volume is { IsActive: false, Status.Error: null })
        {
            await Task.Delay(PollInterval, call.Shell.Time, stop);
            seen = await VolumeFollower.ReadAgainAsync(call, seen, stop);
        }

        if (!seen.Volume.IsActive)
            throw new CommandException($"volume {seen.Volume.Name} is not in place on {VolumeText.Node(seen)}: {seen.Volume.Status.Error}");
        await call.Shell.Out.WriteLineAsync($"Volume {seen.Volume.Name} continues with its data on {VolumeText.Node(seen)}.");
        return 0;
    }

    private static string DescribeUnserved(VolumeOverview begun, VolumeOverview seen, string error) =>
        $"volume {seen.Volume.Name} is on {VolumeText.Node(seen)} now, but {error}. To move it back: "
        + $"orch volume move {ShellQuoting.Quote(seen.Volume.Name)} {ShellQuoting.Quote(begun.NameOf(begun.Volume.Primary))}";

    private static async Task<int> FollowAsync(Invocation call, VolumeOverview begun, NodeId target, CancellationToken stop)
    {
        var (name, seen) = (begun.Volume.Name, begun);
        var lines = new ServiceProgressDisplay(call.Shell);
        var warned = new HashSet<string>(StringComparer.Ordinal);
        try
        {
            while ((seen.Volume.Move?.Target ?? seen.Volume.Primary) == target && VolumeText.Progress(seen) is { } step)
            {
                if (seen.Volume is { Move: null, Status.ServerError: { } error })
                    throw new CommandException(DescribeUnserved(begun, seen, error));
                await lines.ShowAsync([new(name, VerdictState.Progressing, step)]);
                if (VolumeText.Warnings([seen]).Where(warned.Add).ToList() is { Count: > 0 } warnings)
                {
                    await call.WarnAsync(warnings);
                    lines.StartBelow();
                }

                await Task.Delay(PollInterval, call.Shell.Time, stop);
                seen = await VolumeFollower.ReadAgainAsync(call, seen, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            var cancel = $"orch volume move {ShellQuoting.Quote(name)} {ShellQuoting.Quote(seen.NameOf(seen.Volume.Primary))}";
            await call.WarnAsync([$"Stopped waiting; the move continues. Follow it with: orch volume ls. Cancel it with: {cancel}"]);
            return 130;
        }

        // A failover can end on the move's target too, but without the last writes.
        var hasMoved = seen.Volume.Primary == target && seen.Volume.Origin.Kind == VolumeOriginKind.Move;
        var kept = begun.Volume.IsListed ? $"; {begun.NameOf(begun.Volume.Primary)} keeps the old copy for 24 hours" : "";
        var result = hasMoved
            ? $"moved to {begun.NameOf(target)}{kept}"
            : $"the move to {begun.NameOf(target)} stopped early; the volume is on {VolumeText.Node(seen)}";
        await lines.ShowAsync([new(name, hasMoved ? VerdictState.Running : VerdictState.Failed, result)]);
        await call.WarnAsync(VolumeText.Warnings([seen]).Where(warned.Add));
        return hasMoved ? 0 : 1;
    }
}
