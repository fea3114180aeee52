using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Gets and renews the certificates of routes while this manager leads. Without routes it only waits for a change.</summary>
internal sealed class CertificateLoop(LeaderContext leader, AcmeServices services, ConfirmProxies confirm)
{
    private const StateParts Parts = StateParts.Members | StateParts.Services | StateParts.Secrets | StateParts.Certificates;

    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var state = leader.Cluster.Current;
            await (HasWork(state) ? ReconcileAsync(state, stop) : leader.Cluster.NewerThanAsync(state, Parts, stop));
        }
    }

    private static bool HasWork(ClusterState state) => !state.RouteIndex.IsEmpty || state.SiteCertificates.Count > 0;

    /// <summary>Returns when the authority's settings have changed. Steps under way are then cancelled, as at a change of leader.</summary>
    private async Task ReconcileAsync(ClusterState first, CancellationToken stop)
    {
        var config = first.Swarm!.Spec.Acme;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var runner = new StepRunner(config, services, confirm, leader.Time, leader.Log);
        var loop = new LeaderLoop("the certificates of routes", Parts, leader);
        var reconciler = new CertificateReconciler(runner, leader.Time.GetUtcNow(), loop.Wakeup, leader.Log);
        try
        {
            await loop.RunAsync((state, now) =>
            {
                if (!HasWork(state) || state.Swarm!.Spec.Acme != config)
                    return null;
                var hostTime = leader.Time.GetUtcNow(); // the leader's clock may be ahead of the authority's
                var turn = reconciler.Turn(state, hostTime, ending.Token);
                return turn with { WakeAt = turn.WakeAt + (now - hostTime) };
            }, stop);
        }
        finally
        {
            ending.Cancel();
            await Task.WhenAll(reconciler.Running)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }
}
