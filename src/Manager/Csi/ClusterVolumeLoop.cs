using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Csi;

/// <summary>
/// Follows the cluster volumes while this manager leads. Each volume that has work gets a <see cref="ClusterVolumeReconciler"/>, so a
/// plugin that hangs delays only its own volumes. All progress is in the state: a new leader begins with every volume.
/// </summary>
internal sealed class ClusterVolumeLoop(Cluster cluster, ICsiController controller, LoopServices loop)
{
    private const int MaxProblems = 10;

    private volatile bool isRunning;

    /// <summary>The problems of volumes, which the leader reports as its own.</summary>
    internal IEnumerable<(string Subject, string Message)> Problems()
    {
        var state = isRunning ? cluster.Current : ClusterState.Empty;
        return (from volume in state.ClusterVolumes.Values
                let problem = ClusterVolumeRules.DescribeProblem(state, volume)
                where problem is not null
                select ($"cluster volume {volume.Name}", problem!)).Take(MaxProblems);
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var running = new Dictionary<string, (ClusterVolumeReconciler Reconciler, Task Run)>(StringComparer.Ordinal);
        isRunning = true;
        try
        {
            for (var seen = ClusterState.Empty; ;)
            {
                var state = cluster.Current;
                foreach (var (id, (_, run)) in running.Where(entry => entry.Value.Run.IsCompleted).ToList())
                {
                    running.Remove(id);
                    await run;
                }

                foreach (var id in ClusterVolumeRules.ChangedBetween(seen, state).Distinct(StringComparer.Ordinal))
                {
                    if (running.TryGetValue(id, out var known) && known.Reconciler.TryWake())
                        continue;
                    var reconciler = new ClusterVolumeReconciler(id, cluster, controller, loop);
                    running[id] = (reconciler, reconciler.RunAsync(ends.Token));
                }

                // Without volumes no change of tasks or nodes is of interest.
                seen = state;
                await cluster.NewerThanAsync(
                    state, state.ClusterVolumes.Count == 0 ? StateParts.ClusterVolumes : StateParts.Members | StateParts.Work, stop);
            }
        }
        finally
        {
            isRunning = false;
            ends.Cancel();
            await Task.WhenAll(running.Values.Select(entry => entry.Run))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }
}
