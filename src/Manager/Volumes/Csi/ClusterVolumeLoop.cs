using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Volumes.Csi;

/// <summary>
/// Follows the cluster volumes while this manager leads. Each volume that has work gets a <see cref="ClusterVolumeReconciler"/>, so a
/// plugin that hangs delays only its own volumes. All progress is in the state: a new leader begins with every volume.
/// </summary>
internal sealed class ClusterVolumeLoop(LeaderContext leader, ICsiController controller)
{
    private const int MaxProblems = 10;

    private volatile bool isRunning;

    /// <summary>The problems of volumes, which the leader reports as its own.</summary>
    internal IEnumerable<(string Subject, string Message)> Problems()
    {
        var state = isRunning ? leader.Cluster.Current : ClusterState.Empty;
        return (from volume in state.ClusterVolumes.Values
                let problem = ClusterVolumeRules.DescribeProblem(state, volume)
                where problem is not null
                select ($"cluster volume {volume.Name}", problem!)).Take(MaxProblems);
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        await leader.WaitUntilResumedAsync(stop);
        await using var reconcilers = new KeyedWorkers<string>(stop);
        var work = new LoopWork("cluster volumes", leader.Time, leader.Log);
        isRunning = true;
        try
        {
            for (var seen = ClusterState.Empty; ;)
            {
                var state = leader.Cluster.Current;
                foreach (var id in ClusterVolumeRules.ChangedBetween(seen, state).Distinct(StringComparer.Ordinal))
                {
                    var reconciler = new ClusterVolumeReconciler(id, leader, controller);
                    reconcilers.Wake(id, (wakeup, ends) => work.UntilDoneAsync(
                        $"reconciling volume {id}", () => reconciler.RunAsync(wakeup, ends), ends));
                }

                // Without volumes no change of tasks or nodes is of interest.
                seen = state;
                await leader.Cluster.NewerThanAsync(
                    state, state.ClusterVolumes.Count == 0 ? StateParts.ClusterVolumes : StateParts.Members | StateParts.Work, stop);
            }
        }
        finally
        {
            isRunning = false;
        }
    }
}
