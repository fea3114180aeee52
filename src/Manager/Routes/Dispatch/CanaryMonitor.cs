using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Routes.Dispatch;

/// <summary>The loop that takes the canaries' samples from the heartbeats, and writes the verdicts into the log.</summary>
internal sealed class CanaryMonitor(LeaderContext leader)
{
    /// <summary>A dropped sample only delays a verdict, and so does a verdict that is not stored.</summary>
    private readonly Mailbox<CanarySample> samples = new(1 << 14, OverflowPolicy.DropNewest);
    private readonly LeaderLoop loop = new("canaries", StateParts.None, leader);

    internal void Add(HeartbeatRequest heartbeat)
    {
        foreach (var sample in heartbeat.Canaries ?? [])
        {
            samples.TrySend(sample);
            loop.Wakeup.Set();
        }
    }

    internal Task RunAsync(CancellationToken stop)
    {
        var tally = new CanaryTally();
        return loop.RunAsync((state, _) =>
        {
            while (samples.Reader.TryRead(out var sample))
            {
                if (tally.Add(state, sample, leader.Time.GetUtcNow()) is { } verdict)
                    return new([verdict]);
            }

            return Decision.Nothing;
        }, stop);
    }
}
