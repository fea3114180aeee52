using System.CommandLine;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary><c>orch swarm takeover</c>: makes this node the only manager, and promotes standby copies. It can be repeated.</summary>
internal static class TakeoverCommand
{
    private const string Route = "/orch/swarm/takeover";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250), FollowTimeout = TimeSpan.FromSeconds(30);

    internal static Command Create(Shell shell)
    {
        var force = Flags.Switch("--force", "Do not prompt for confirmation", "-f");
        return new Command("takeover", "Continue the cluster on this node, without its lost manager").WithAction(
            shell, [force], async (call, stop) =>
        {
            var plan = await call.Client.SendAsync<TakeoverRequest, TakeoverReply>(HttpMethod.Post, Route, new() { DryRun = true }, stop);
            if (plan.Replaces is null && !(await ListStrandedAsync(call, [], stop)).Volumes.Any())
            {
                await shell.Out.WriteLineAsync("This node is the only manager, and no volume is on a node that is down.");
                return 0;
            }

            if (!call.Get(force) && !await Confirmation.ConfirmAsync(call, Describe(plan), stop))
                return 1;
            List<NodeId> absent = [];
            if (plan.Replaces is not null)
            {
                var request = new TakeoverRequest { UnlockKey = plan.IsLocked ? await UnlockCommands.ReadAsync(call, stop) : null };
                await call.Client.SendAsync<TakeoverRequest, TakeoverReply>(HttpMethod.Post, Route, request, stop);
                await shell.Out.WriteLineAsync($"This node has taken over from {plan.Replaces}, and is the only manager.");
                absent = await WaitForFollowersAsync(call, plan, stop);
            }

            if (!await PromoteAsync(call, absent, stop))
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
            + $"until they reach each other.\nStandby copies take over, without the last writes on {other}.{state}";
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
        var line = $"WARNING: {one.Volume.Title} stays on {one.NameOf(one.Volume.Primary)}, because no node that is up has a complete copy of it";
        return one.Volume.Standbys.Contains(self)
            ? $"{line} that the cluster knows of. To try its replica: orch volume promote {one.Volume.Name} --from {one.NameOf(self)}"
            : line;
    }

    /// <summary>Returns the nodes that were up before the takeover, and have not followed it.</summary>
    private static async Task<List<NodeId>> WaitForFollowersAsync(Invocation call, TakeoverReply plan, CancellationToken stop)
    {
        var (time, nodes) = (call.Shell.Time, await ListNodesAsync(call, stop));
        var expected = nodes.Where(node => node.Status.State != NodeState.Down).Select(node => node.Id).ToHashSet();
        for (var began = time.GetTimestamp(); nodes.Any(IsAwaited) && time.GetElapsedTime(began) < FollowTimeout;)
        {
            await Task.Delay(PollInterval, time, stop);
            nodes = await ListNodesAsync(call, stop);
        }

        var absent = nodes.Where(node => expected.Contains(node.Id) && node.Status.State != NodeState.Ready).ToList();
        await call.WarnAsync(absent.Select(node =>
            $"WARNING: node {node.Description?.Hostname ?? node.Id.Value} has not followed, so its volumes stay there. If it runs, let it "
            + $"reach {plan.Addr}, or run there: orch swarm join {plan.Addr}. If it is lost too, repeat this command"));
        return absent.ConvertAll(node => node.Id);

        static bool IsAwaited(Node node) => node.Status.State == NodeState.Unknown;
    }

    private static Task<IReadOnlyList<Node>> ListNodesAsync(Invocation call, CancellationToken stop) =>
        call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop);

    /// <summary>The volumes of services on nodes that are down.</summary>
    /// <param name="absent">Nodes that may still run, and write their volumes.</param>
    private static async Task<Stranded> ListStrandedAsync(Invocation call, List<NodeId> absent, CancellationToken stop)
    {
        var self = new NodeId((await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId);
        var up = (await ListNodesAsync(call, stop)).Where(node => node.Status.State != NodeState.Down).Select(node => node.Id)
            .Append(self).Except(absent).ToHashSet();
        var all = await call.Client.OwnedVolumesOrFailAsync(stop);
        return new(self, up, all.Where(one => one.Volume.IsUsed && !up.Concat(absent).Contains(one.Volume.Primary)));
    }

    /// <summary>A promotion takes the volume's whole group along, so the records are read again after each. False: interrupted.</summary>
    private static async Task<bool> PromoteAsync(Invocation call, List<NodeId> absent, CancellationToken stop)
    {
        var stranded = await ListStrandedAsync(call, absent, stop);
        var copied = stranded.Volumes.ToLookup(one => stranded.FindCopy(one.Volume) is not null);
        await call.WarnAsync(copied[false].WithDataOrPath().Select(one => DescribeLeft(one, stranded.Self)));
        var begun = new List<VolumeOverview>();
        foreach (var lost in copied[true].Select(one => one.Volume))
        {
            var (path, copy) = (VolumeQueries.PathOf(lost.Name), stranded.FindCopy(lost)!);
            var seen = await call.Client.GetAsync<VolumeOverview>(path, stop);
            if (seen.Volume.Primary == lost.Primary && seen.Volume.Reset?.Origin.Kind != VolumeOriginKind.Failover)
            {
                seen = await call.Client.SendAsync<VolumePromoteRequest, VolumeOverview>(
                    HttpMethod.Post, $"{path}/promote", new() { Node = copy.Node.Value }, stop);
            }

            begun.Add(seen);
            var instant = copy.SnapshotTime is { } at ? $" of {ProblemType.Time(at)}" : "";
            await call.Shell.Out.WriteLineAsync($"Volume {lost.Name} is failing over to its standby copy{instant}.");
        }

        foreach (var volume in begun)
        {
            if (await VolumeFollower.UntilEpochAsync(call, volume, "promotion", "promoted", stop) is not { } ended)
                return false;
            await call.WarnAsync(VolumeText.Warnings([ended]));
        }

        return true;
    }

    private sealed record Stranded(NodeId Self, HashSet<NodeId> Up, IEnumerable<VolumeOverview> Volumes)
    {
        /// <summary>The newest standby copy on a node that is up.</summary>
        internal StandbyStatus? FindCopy(OwnedVolume volume) => volume.Status.Standbys
            .Where(copy => Up.Contains(copy.Node) && copy.Epoch > 0).MaxBy(copy => (copy.Epoch, copy.SnapshotTime, copy.Node == Self));
    }
}
