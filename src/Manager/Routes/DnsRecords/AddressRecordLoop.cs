using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>Keeps the address records of the routes while this manager leads, if the admin has switched that on.</summary>
/// <param name="ownClient">The command that is a client of this node's daemon.</param>
internal sealed class AddressRecordLoop(LeaderContext leader, IReadOnlyList<string> ownClient)
{
    private const StateParts Parts = StateParts.Members | StateParts.Services | StateParts.Secrets;

    internal async Task RunAsync(CancellationToken stop)
    {
        await leader.WaitUntilResumedAsync(stop);
        var nodes = new ServingNodes();
        while (true)
        {
            var state = leader.Cluster.Current;
            await (PublicAddresses.AreKept(state)
                ? ReconcileAsync(state, nodes, stop)
                : leader.Cluster.NewerThanAsync(state, StateParts.Members, stop));
        }
    }

    /// <summary>Returns when the provider's settings or its login have changed, so that a repair has its effect at once.</summary>
    private async Task ReconcileAsync(ClusterState first, ServingNodes nodes, CancellationToken stop)
    {
        var (config, time) = (first.Swarm!.Spec.Acme!, leader.Time);
        var login = first.SecretData(config.DnsEnv);
        var access = DnsAccess.Open(config.DnsProvider!, login, new(config.DnsImage, ownClient, time), time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var loop = new LeaderLoop("the address records of routes", Parts, leader);
        var reconciler = new AddressReconciler(new AddressSteps(access, () => leader.Cluster.Clock.Now(time)), nodes, loop.Wakeup);
        try
        {
            await loop.RunAsync((state, now) => IsSame(state) ? reconciler.Turn(state, now, ending.Token) : null, stop);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(reconciler.Running)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        bool IsSame(ClusterState state) =>
            state.Swarm?.Spec.Acme == config && state.SecretData(config.DnsEnv).AsSpan().SequenceEqual(login);
    }
}
