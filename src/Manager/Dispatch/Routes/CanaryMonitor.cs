using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Routes;

/// <summary>The loop that takes the canaries' samples from the heartbeats, and writes the verdicts into the log.</summary>
internal sealed class CanaryMonitor(Cluster cluster, TimeProvider time, ILogger log)
{
    /// <summary>A dropped sample only delays a verdict.</summary>
    private readonly Mailbox<CanarySample> samples = new(1 << 14, OverflowPolicy.DropNewest);

    internal void Add(IReadOnlyList<CanarySample> some)
    {
        foreach (var sample in some)
            samples.TrySend(sample);
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        var tally = new CanaryTally();
        while (await samples.Reader.WaitToReadAsync(stop))
        {
            try
            {
                if (samples.Reader.TryRead(out var sample) && tally.Add(cluster.Current, sample, time.GetUtcNow()) is { } verdict)
                    await cluster.ProposeAsync(verdict, stop);
            }
            catch (ClusterUnavailableException failure)
            {
                log.VerdictNotStored(failure.Message);
            }
        }
    }
}
