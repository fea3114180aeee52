using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Users.Api;

/// <summary>Takes, renews and ends the <see cref="QuotaLease"/> of a one-off command.</summary>
internal sealed class QuotaLeases(ClusterAccess access)
{
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2), PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Adds the lease if the caller has a quota. A client learns of its command's end before the lease has ended, so a permit that does not
    /// fit beside other leases waits a moment.
    /// </summary>
    internal async Task<PermitOneOff> AddAsync(PermitOneOff permit, OneOffOrder order, ApiRequest request)
    {
        if (request.Deployer is not { Spec.Quota: not null, User.Id: var user })
            return permit;
        permit = permit with { Lease = Create(order, access.Now + QuotaLease.Duration) };
        var began = access.Time.GetTimestamp();
        while (IsBlocked(access.State) && access.Time.GetElapsedTime(began) < EndTimeout)
            await Task.Delay(PollInterval, access.Time, request.Stop);
        return permit;

        bool IsBlocked(ClusterState state) => state.Users.GetValueOrDefault(user)?.Leases is not null
            && CommandApplier.DryRun(state, permit with { UserId = user }).Outcome.Refusal is not null;
    }

    /// <summary>Keeps the lease until the command has ended.</summary>
    internal async Task HoldAsync(OneOffOrder order, ApiRequest request, Func<Task> run)
    {
        if (request.Deployer is not { Spec.Quota: not null, User.Id: var user })
        {
            await run();
            return;
        }

        var manager = access.Manager;
        using var ended = new CancellationTokenSource();
        var renewing = RenewAsync();
        try
        {
            await run();
        }
        finally
        {
            await ended.CancelAsync();
            await renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await SetAsync(TimeSpan.Zero);
        }

        async Task RenewAsync()
        {
            while (true)
            {
                await Task.Delay(QuotaLease.Duration / 4, access.Time, ended.Token);
                await SetAsync(QuotaLease.Duration);
            }
        }

        async Task SetAsync(TimeSpan duration)
        {
            var command = new SetQuotaLease(user, Create(order, access.Now + duration)) { At = access.Now };
            try
            {
                await manager.Cluster.ProposeAsync(command, CancellationToken.None);
            }
            catch (ClusterUnavailableException)
            {
                // The command must outlast an election. The next renewal stores the lease again, and one that was not ended expires.
            }
        }
    }

    private static QuotaLease Create(OneOffOrder order, DateTimeOffset until) => new(
        order.Name, order.Assignment.ServiceLabels[StackSpec.NamespaceLabel], QuotaCount.PerReplica(order.Assignment.Task.Spec), until);
}
