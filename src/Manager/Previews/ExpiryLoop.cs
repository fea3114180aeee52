using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Previews;

/// <summary>The leader's loop that lets previews expire, and carries out their removals. Without a preview it has no timer.</summary>
/// <param name="volumes">Null: the nodes have no disks, as in a simulation.</param>
internal sealed class ExpiryLoop(LeaderContext leader, INodeVolumes? volumes)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500), StuckInterval = TimeSpan.FromSeconds(10);

    /// <summary>A removal has five steps or more, and a user may wait for it. One that takes longer waits for tasks or nodes.</summary>
    private static readonly TimeSpan EarlyInterval = TimeSpan.FromMilliseconds(50), EarlyPeriod = TimeSpan.FromSeconds(3);

    internal Task RunAsync(CancellationToken stop)
    {
        var began = leader.Time.GetTimestamp();
        Dictionary<string, ExpiryTimer>? timers = null;
        var runs = new Dictionary<string, RemovalRun>(StringComparer.Ordinal);
        return new LeaderLoop("the expiry of previews", StateParts.Deploys, leader).RunStepsAsync(async (state, now) =>
        {
            var uptime = leader.Time.GetElapsedTime(began);
            timers = ExpiryPlan.SetTimers(state, timers, now, uptime);
            var decision = ExpiryPlan.Plan(timers, now, uptime);
            runs = state.Lifetimes.Values.Where(lifetime => lifetime.Removal is not null).ToDictionary(
                lifetime => lifetime.Stack,
                lifetime => runs.GetValueOrDefault(lifetime.Stack) is { } run && run.Revision == lifetime.Revision
                    ? run
                    : new RemovalRun(lifetime.Revision, uptime),
                StringComparer.Ordinal);
            List<Command> commands = [.. decision.Commands];
            foreach (var (stack, run) in runs.Where(one => one.Value.DueAt <= uptime))
            {
                var lifetime = state.Lifetimes[stack];
                var plan = new StackRemovalPlan(state, lifetime, now);
                await DeleteDataAsync(state, lifetime, plan.ListDue(run.Nodes), run, stop);
                if (plan.Plan(run.Nodes, uptime - run.StartedAt) is { } step)
                    commands.Add(step);
                run.DueAt = leader.Time.GetElapsedTime(began) + ChooseInterval(lifetime.Removal!.Status.Error, uptime - run.StartedAt);
            }

            DateTimeOffset? nextStep = runs.Count == 0 ? null : now + (runs.Values.Min(run => run.DueAt) - uptime);
            return new(commands, Decision.Earlier(decision.WakeAt, nextStep));
        }, stop);
    }

    private static TimeSpan ChooseInterval(string? error, TimeSpan elapsed)
    {
        if (error is not null)
            return StuckInterval;
        return elapsed < EarlyPeriod ? EarlyInterval : Interval;
    }

    private async Task DeleteDataAsync(ClusterState state, StackLifetime lifetime, List<Node> nodes, RemovalRun run, CancellationToken stop)
    {
        if (nodes.Count == 0)
            return;
        var lists = volumes is null
            ? nodes.ConvertAll(node => new NodeStorage { NodeId = node.Id, Hostname = "", Usage = new() })
            : await volumes.ListAsync(state, nodes, stop);

        // Another leader may have ended the removal, and the lists may then have the volumes of the next stack with this name.
        await leader.Cluster.FreshAsync(stop);
        if (leader.Cluster.Current.Lifetimes.GetValueOrDefault(lifetime.Stack) is not { } present || present.Revision != lifetime.Revision)
            return;
        var own = new ExpiringVolumes(present);
        var results = await Task.WhenAll(lists.Select(async list =>
        {
            var (found, error) = ((list.Usage?.Volumes ?? []).Where(own.Includes).ToList(), list.Problem);
            foreach (var volume in found)
                error = await volumes!.RemoveAsync(state, state.Nodes[list.NodeId], volume.Name, stop) ?? error;
            var emptyBefore = run.Nodes.GetValueOrDefault(list.NodeId)?.EmptyLists ?? 0;
            return new NodeProgress(found.Count == 0 && list.Usage is not null ? emptyBefore + 1 : 0, error);
        }));
        for (var at = 0; at < lists.Count; at++)
            run.Nodes[lists[at].NodeId] = results[at];
    }

    /// <summary>This leader's work on one removal. Times are its uptime.</summary>
    private sealed class RemovalRun(ulong revision, TimeSpan startedAt)
    {
        internal ulong Revision => revision;

        internal TimeSpan StartedAt => startedAt;

        internal TimeSpan DueAt { get; set; }

        internal Dictionary<NodeId, NodeProgress> Nodes { get; } = [];
    }
}
