using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>The loop of one term that takes the nodes' samples from the heartbeats, and writes the decisions into the log.</summary>
/// <param name="period">The time between two heartbeats of a node.</param>
internal sealed class AutoscaleLoop(Cluster cluster, Func<TimeSpan> period, TimeProvider time, ILogger log)
{
    /// <summary>The control loop acts on each decision, so a large batch would hold up other writes.</summary>
    private const int MaxCommandsPerEntry = 200;

    /// <summary>A node's next report replaces one that is dropped.</summary>
    private readonly Mailbox<(NodeId Node, LoadReport Load)> reports = new(1 << 12, OverflowPolicy.DropOldest);
    private readonly Mailbox<bool> wake = new(1, OverflowPolicy.DropNewest);
    private readonly AutoscaleQueue queue = new();

    private SampleTiming Timing => new(
        LoadReport.Window + LoadReport.Interval + LoadReport.MinReportDelay(Heartbeats.Spread(cluster.Current.Nodes.Count)),
        LoadReport.Window + (period() * Heartbeats.MaxMissed));

    internal void Add(NodeId node, LoadReport load)
    {
        reports.TrySend((node, load));
        wake.TrySend(true);
    }

    internal async Task WatchStateAsync(CancellationToken stop)
    {
        var known = ClusterState.Empty.ServiceIndex.Autoscaled;
        for (var seen = cluster.Current; ; seen = await cluster.NewerThanAsync(seen, StateParts.Services, stop))
        {
            if (seen.ServiceIndex.Autoscaled != known)
                wake.TrySend(true);
            known = seen.ServiceIndex.Autoscaled;
        }
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("autoscaling", time, log);
        using var timer = time.CreateTimer(_ => wake.TrySend(true), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        while (await wake.Reader.WaitToReadAsync(stop))
        {
            wake.Reader.TryRead(out _);
            await work.TryAsync("deciding on replicas", () => TurnAsync(stop), stop);
            if (queue.WakeAt is { } next)
                timer.Change((next - cluster.Clock.Now(time)).Clamp().RoundedUp(), Timeout.InfiniteTimeSpan);
        }
    }

    private async Task TurnAsync(CancellationToken stop)
    {
        var (state, now) = (cluster.Current, cluster.Clock.Now(time));
        for (var left = reports.Reader.Count; left > 0 && reports.Reader.TryRead(out var report); left--)
            queue.Add(state, report.Node, report.Load, now);
        try
        {
            foreach (var some in queue.Plan(state, now, Timing).Chunk(MaxCommandsPerEntry))
                await Batch.ProposeAsync<SetAutoscaleStatus>(cluster, [.. some], steps => new Turn([.. steps]) { At = now }, stop);
        }
        catch (ClusterUnavailableException failure)
        {
            log.CountNotStored(failure.Message);
        }
    }
}
