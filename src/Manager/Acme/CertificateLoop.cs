using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Acme;

/// <summary>Gets and renews the certificates of routes while this manager leads. Without routes it only waits for a change.</summary>
internal sealed class CertificateLoop(Cluster cluster, AcmeServices services, ConfirmProxies confirm, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly StateWaiter waiter =
        new(cluster, StateParts.Members | StateParts.Services | StateParts.Secrets | StateParts.Certificates, time);

    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var state = cluster.Current;
            try
            {
                await (HasWork(state) ? ReconcileAsync(state, stop) : waiter.WaitAsync(state, null, stop));
            }
            catch (ClusterUnavailableException)
            {
                await Task.Delay(RetryDelay, time, stop); // this manager does not lead at the moment
            }
        }
    }

    private static bool HasWork(ClusterState state) => (!state.RouteIndex.IsEmpty || state.SiteCertificates.Count > 0)
        && ClusterCapabilities.SiteCertificates.IsAvailable(state.NodeIndex.Outdated.Values);

    /// <summary>Returns when the authority's settings have changed. Steps under way are then cancelled, as at a change of leader.</summary>
    private async Task ReconcileAsync(ClusterState first, CancellationToken stop)
    {
        var config = first.Swarm!.Spec.Acme;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var runner = new StepRunner(config, services, confirm, time, log);
        var reconciler = new CertificateReconciler(runner, time.GetUtcNow(), log);
        try
        {
            while (cluster.Current is var state && HasWork(state) && state.Swarm!.Spec.Acme == config)
            {
                stop.ThrowIfCancellationRequested();
                var turn = reconciler.Turn(state, time.GetUtcNow(), ending.Token);
                foreach (var command in turn.Commands)
                {
                    if ((await cluster.ProposeAsLeaderAsync(command, stop)).Refusal is { } refusal)
                        throw new InvalidOperationException($"the certificates were not stored: {refusal.Message}");
                }

                if (turn.Commands.Count == 0)
                    await WaitAsync(state, turn.WakeAt - time.GetUtcNow(), reconciler.Running, stop);
            }
        }
        finally
        {
            ending.Cancel();
            await Task.WhenAll(reconciler.Running)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Waits for a change of the state, the end of a step or the timeout.</summary>
    private async Task WaitAsync(ClusterState seen, TimeSpan? timeout, IEnumerable<Task> steps, CancellationToken stop)
    {
        if (timeout <= TimeSpan.Zero)
        {
            await Task.Yield();
            return;
        }

        using var awake = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var change = waiter.WaitAsync(seen, timeout, awake.Token);
        await Task.WhenAny([change, .. steps]);
        awake.Cancel();
        await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }
}
