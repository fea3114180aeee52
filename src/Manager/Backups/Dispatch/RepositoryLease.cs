using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Backups.Dispatch;

/// <summary>Grants the right to create repositories for backups. The log has each holder first, so the next leader knows it.</summary>
internal sealed class RepositoryLease(Cluster cluster, TimeProvider time)
{
    private readonly AsyncLock turn = new();

    /// <summary>The holder while a manager's release cannot store it.</summary>
    private RepositoryCreator? unstored;

    /// <summary>Returns whether the caller holds the lock now.</summary>
    /// <exception cref="ClusterUnavailableException">This manager does not lead.</exception>
    internal async Task<bool> ApplyAsync(RepositoryLockRequest request, CancellationToken stop)
    {
        using var held = await turn.AcquireAsync(stop);
        var (state, now) = (await cluster.FreshAsync(stop), cluster.Clock.Now(time));
        var other = state.Swarm?.RepositoryCreator ?? unstored;
        if (other?.Holder != request.Holder && now - other?.Since < RepositoryLockRequest.Duration)
            return false;

        var next = request.IsRelease ? null : new RepositoryCreator(request.Holder, now);
        var isStored = ApplyRules.IsInForce(state, ClusterCapabilities.RepositoryCreators);
        if (isStored)
            await cluster.ProposeAsLeaderAsync(new SetRepositoryCreator(next) { At = now }, stop);
        unstored = isStored ? null : next;
        return next is not null;
    }
}
