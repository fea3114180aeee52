using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>The loop that takes the nodes' samples from the heartbeats, and writes the decisions into the log.</summary>
/// <param name="period">The time between two heartbeats of a node.</param>
internal sealed class AutoscaleLoop(LeaderContext leader, Func<TimeSpan> period)
{
    /// <summary>The control loop acts on each decision, so a large batch would hold up other writes.</summary>
    private const int MaxCommandsPerEntry = 200;

    /// <summary>A node's next report replaces one that is dropped.</summary>
    private readonly Mailbox<HeartbeatRequest> reports = new(1 << 12, OverflowPolicy.DropOldest);
    private readonly LeaderLoop loop = new("autoscaling", StateParts.Services, leader);

    private SampleTiming Timing => new(
        LoadReport.Window + LoadReport.Interval + LoadReport.MinReportDelay(Heartbeats.Spread(leader.Cluster.Current.Nodes.Count)),
        LoadReport.Window + (period() * Heartbeats.MaxMissed));

    internal void Add(HeartbeatRequest heartbeat)
    {
        if (heartbeat.Load is not null && reports.TrySend(heartbeat))
            loop.Wakeup.Set();
    }

    internal Task RunAsync(CancellationToken stop)
    {
        var (queue, work) = (new AutoscaleQueue(), new LoopWork("autoscaling", leader.Time, leader.Log));
        while (reports.Reader.TryRead(out _))
        {
            // It is from an earlier term.
        }

        return loop.RunAsync((state, now) =>
        {
            Command[] turns = [];
            work.Try("deciding on replicas", () =>
            {
                for (var left = reports.Reader.Count; left > 0 && reports.Reader.TryRead(out var report); left--)
                    queue.Add(state, report.NodeId, report.Load!, now);

                // After a failure each command goes alone, so that a faulty one fails no other.
                var entries = queue.Plan(state, now, Timing).Chunk(loop.HasFailed ? 1 : MaxCommandsPerEntry);
                turns = [.. entries.Select(steps => new Turn(steps) { At = now })];
            });
            return new(turns, queue.WakeAt);
        }, stop);
    }
}
