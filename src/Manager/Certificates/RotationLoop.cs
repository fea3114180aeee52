using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Certificates;

/// <summary>Completes a CA rotation when every node uses a certificate from the new root. Runs while this manager leads.</summary>
internal sealed class RotationLoop(Cluster cluster, RandomFill random, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    internal async Task RunAsync(CancellationToken stop)
    {
        var reported = -1;
        RotationPlan? plan = null;
        while (true)
        {
            var state = cluster.Current;
            try
            {
                plan = RotationPlan.Build(state, plan);
                if (plan is not null)
                {
                    if (plan.Waiting.IsEmpty)
                    {
                        await FinishAsync(state.Security!, stop);
                        reported = -1;
                    }
                    else if (plan.Waiting.Count != reported)
                    {
                        reported = plan.Waiting.Count;
                        log.RotationWaits(reported, state.Nodes.Count, string.Join(", ", plan.Waiting.Take(10)));
                    }
                }
            }
            catch (ClusterUnavailableException)
            {
                await Task.Delay(RetryDelay, time, stop); // this manager does not lead at the moment
            }

            await cluster.NewerThanAsync(state, StateParts.Members, stop);
        }
    }

    private async Task FinishAsync(ClusterSecurity security, CancellationToken stop)
    {
        var outcome = await cluster.ProposeAsLeaderAsync(RotationPlan.Finish(security, Secrets(), time.GetUtcNow()), stop);
        if (outcome.Refusal is null)
            log.Rotated();
    }

    private byte[] Secrets()
    {
        var bytes = new byte[34];
        random(bytes);
        return bytes;
    }
}
