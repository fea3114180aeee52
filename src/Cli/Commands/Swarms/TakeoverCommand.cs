using System.CommandLine;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary><c>orch swarm takeover</c>: makes this node the only manager, and promotes its standby copies. It can be repeated.</summary>
internal static class TakeoverCommand
{
    private const string Route = "/orch/swarm/takeover";

    internal static Command Create(Shell shell)
    {
        var force = Flags.Switch("--force", "Do not prompt for confirmation", "-f");
        return new Command("takeover", "Continue a cluster of two machines on this one, with its standby copies").WithAction(
            shell, [force], async (call, stop) =>
        {
            var plan = await call.Client.SendAsync<TakeoverRequest, TakeoverReply>(HttpMethod.Post, Route, new() { DryRun = true }, stop);
            if (plan.Replaces is null && !(await ListStrandedAsync(call, stop)).Volumes.Any())
            {
                await shell.Out.WriteLineAsync("This node is the only manager, and no volume is on a node that is down.");
                return 0;
            }

            if (!call.Get(force) && !await Confirmation.ConfirmAsync(call, Describe(plan), stop))
                return 1;
            if (plan.Replaces is not null)
            {
                var request = new TakeoverRequest { UnlockKey = plan.IsLocked ? await UnlockCommands.ReadAsync(call, stop) : null };
                await call.Client.SendAsync<TakeoverRequest, TakeoverReply>(HttpMethod.Post, Route, request, stop);
                await shell.Out.WriteLineAsync($"This node has taken over from {plan.Replaces}, and is the only manager.");
            }

            if (!await PromoteAsync(call, stop))
                return VolumeFollower.Interrupted;
            await shell.Out.WriteLineAsync(DescribeReturn(plan));
            return 0;
        });
    }

    private static string Describe(TakeoverReply plan)
    {
        var other = plan.Replaces ?? "the lost node";
        var state = plan.CopiedAt is { } at ? $" The stacks continue as they were at {ProblemType.Time(at)}." : "";
        return $"WARNING! Switch {other} off first. If it still runs and is only out of reach, both machines can write the same volumes "
            + $"until they reach each other.\nThis node's standby copies take over, without the last writes on {other}.{state}";
    }

    private static string DescribeReturn(TakeoverReply plan)
    {
        if (plan.Replaces is not { } other)
            return "When the lost node is back, it rejoins by itself, and keeps its last writes as diverged copies.";
        var rejoin = plan.CopiedAt is null
            ? $"When {other} is back, it rejoins as a worker by itself."
            : $"Start {other} only while it can reach this node. It then runs no tasks, until you run there: orch swarm join {plan.Addr}";
        return $"{rejoin}\nDo not remove its node. To let it take over in turn, give it a copy of the cluster's state and secrets: "
            + TakeoverLabel.Command(other);
    }

    /// <summary>A first copy may have arrived after the last state. A part of one is no reason to give the other node's data up.</summary>
    private static string DescribeLeft(VolumeOverview one, NodeId self)
    {
        var line = $"WARNING: {one.Volume.Title} stays on {one.NameOf(one.Volume.Primary)}, because this node has no complete copy of it";
        return one.Volume.Standbys.Contains(self)
            ? $"{line} that the cluster knows of. To try its replica: orch volume promote {one.Volume.Name} --from {one.NameOf(self)}"
            : line;
    }

    /// <summary>The volumes of services on nodes that are down.</summary>
    private static async Task<(NodeId Self, IEnumerable<VolumeOverview> Volumes)> ListStrandedAsync(Invocation call, CancellationToken stop)
    {
        var self = new NodeId((await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId);
        var up = (await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop))
            .Where(node => node.Status.State != NodeState.Down).Select(node => node.Id).Append(self).ToHashSet();
        var all = await call.Client.OwnedVolumesOrFailAsync(stop);
        return (self, all.Where(one => one.Volume.IsUsed && !up.Contains(one.Volume.Primary)));
    }

    /// <summary>A promotion takes the volume's whole group along, so the records are read again after each. False: interrupted.</summary>
    private static async Task<bool> PromoteAsync(Invocation call, CancellationToken stop)
    {
        var (self, stranded) = await ListStrandedAsync(call, stop);
        var copied = stranded.ToLookup(one => one.Volume.Status.Standbys.Any(copy => copy.Node == self && copy.Epoch > 0));
        await call.WarnAsync(copied[false].WithDataOrPath().Select(one => DescribeLeft(one, self)));
        var begun = new List<VolumeOverview>();
        foreach (var lost in copied[true].Select(one => one.Volume))
        {
            var path = VolumeQueries.PathOf(lost.Name);
            var seen = await call.Client.GetAsync<VolumeOverview>(path, stop);
            if (seen.Volume.Primary != self && seen.Volume.Reset?.Node != self)
            {
                seen = await call.Client.SendAsync<VolumePromoteRequest, VolumeOverview>(
                    HttpMethod.Post, $"{path}/promote", new() { Node = self.Value }, stop);
            }

            begun.Add(seen);
            var instant = lost.Status.Standbys.First(copy => copy.Node == self).SnapshotTime;
            await call.Shell.Out.WriteLineAsync(
                $"Volume {lost.Name} is failing over to its standby copy{(instant is { } at ? $" of {ProblemType.Time(at)}" : "")}.");
        }

        foreach (var volume in begun)
        {
            if (await VolumeFollower.UntilEpochAsync(call, volume, "promotion", "promoted", stop) is not { } ended)
                return false;
            await call.WarnAsync(VolumeText.Warnings([ended]));
        }

        return true;
    }
}
