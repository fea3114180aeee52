using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Marks silent nodes as down.</summary>
internal sealed class HeartbeatMonitor(Cluster cluster, SessionTable sessions, TimeProvider time, ILogger log)
{
    /// <summary>
    /// If the monitor wakes this much too late, the nodes are not the cause: the machine did not run, or had no time for this process.
    /// </summary>
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(500);

    private const int MaxNodesPerEntry = 1000;

    internal async Task RunAsync(CancellationToken stop)
    {
        TimeSpan? awake = null;
        while (true)
        {
            var now = sessions.Now;
            var asleep = awake is { } planned && now - planned > Stall ? now - planned : TimeSpan.Zero;
            if (asleep > TimeSpan.Zero)
                log.Stalled(asleep.TotalSeconds);
            var late = sessions.TakeLate(now, asleep);
            foreach (var node in late)
                log.NodeDown(node);
            foreach (var some in late.Chunk(MaxNodesPerEntry))
            {
                if (await DownAsync(some, stop))
                    sessions.MarkedDown(some);
                else
                    sessions.Expect(some, now + sessions.Period); // not stored, so it is tried again
            }

            // No new deadline can be closer than one period: that of a new session is three periods away.
            var (next, period) = (sessions.NextDeadline, sessions.Period);
            now = sessions.Now;
            var wait = (next is { } due && due - now < period ? due - now : period).RoundedUp();
            awake = now + wait;
            await Task.Delay(wait, time, stop);
        }
    }

    /// <summary>
    /// Marks nodes that were lost at the same time, such as a whole rack, in one entry, so that their tasks are placed together.
    /// </summary>
    private async Task<bool> DownAsync(IReadOnlyList<NodeId> nodes, CancellationToken stop)
    {
        var at = cluster.Clock.Now(time);
        var missed = sessions.Period * Heartbeats.MaxMissed;
        SetNodeState Down(NodeId node) => sessions.UnheardFor(node) switch
        {
            null => new(node, NodeState.Down, NodeLoss.Silent, at - missed) { At = at },
            { } term => new(node, NodeState.Down, NodeLoss.Unheard, at - (term > missed ? term : missed)) { At = at },
        };

        try
        {
            var left = await Batch.ProposeAsync(cluster, [.. nodes], some => new Turn([.. some.Select(Down)]) { At = at }, stop);
            return left.IsEmpty;
        }
        catch (ClusterUnavailableException)
        {
            return false;
        }
    }
}
