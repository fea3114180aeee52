using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Polly;

namespace Orchestrator.Manager.Roles;

/// <summary>
/// Asks the leader to admit this manager to the Raft group until it has a vote. Runs at each start, so a crash loses nothing.
/// </summary>
internal sealed class Admission(
    Func<AdmitRequest> request, Cluster cluster, IManagers managers, ControlCaller leader, LoopServices services)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A manager that has had no leader or no vote for this long asks to be admitted again. Longer than an election takes.
    /// </summary>
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(5);

    /// <summary>Limits renewals: a demoted node is refused with every new certificate, until it learns of its demotion.</summary>
    private static readonly TimeSpan MinRenewalInterval = TimeSpan.FromSeconds(30);

    private readonly TimeProvider time = services.Time;
    private readonly ILogger log = services.Log;
    private long? renewed;

    /// <summary>Gets this node a new certificate.</summary>
    internal required Func<CancellationToken, Task> Renew { get; init; }

    internal async Task RunAsync(CancellationToken stop)
    {
        if (!Votes)
        {
            await new RequestRetry(Pause, time, new PredicateBuilder().Handle<RpcException>()).RunAsync(
                token => Votes ? Task.CompletedTask : AskAsync(TimeSpan.FromSeconds(10), token),
                refused => ReportRefusal(((RpcException)refused).Detail),
                stop);
            log.IsAdmitted();
        }

        await StayAsync(stop);
    }

    /// <summary>
    /// A manager that was removed while it was unreachable still counts itself as a voter, and nobody contacts it. If it has been made a
    /// manager again since, it never learns of the removal. So it asks to be admitted, with its existing number and journal.
    /// </summary>
    private async Task StayAsync(CancellationToken stop)
    {
        var since = time.GetTimestamp();
        while (true)
        {
            var seen = cluster.Current.Index;
            if (managers.View is { Members: [{ Votes: true }] } view && view.Leader == view.Self)
            {
                // This is the only member, and another one can join only after a change of the state.
                await cluster.NewerThanAsync(seen, stop);
                since = time.GetTimestamp();
                continue;
            }

            await Task.Delay(Pause, time, stop);
            if (Votes && managers.View.Leader is not null)
            {
                since = time.GetTimestamp();
            }
            else if (time.GetElapsedTime(since) >= AskAgainAfter)
            {
                since = time.GetTimestamp();
                try
                {
                    await AskAsync(TimeSpan.Zero, stop);
                }
                catch (RpcException refused)
                {
                    log.StillAlone(refused.Detail);
                }
            }
        }
    }

    private bool MayRenew => renewed is not { } last || time.GetElapsedTime(last) >= MinRenewalInterval;

    private bool Votes => managers.View.Find(request().NodeId) is { Votes: true };

    /// <remarks>
    /// A demotion revokes the manager's certificate. A node that was promoted again before it heard of the demotion still uses that one.
    /// </remarks>
    private async Task AskAsync(TimeSpan timeout, CancellationToken stop)
    {
        try
        {
            await leader.CallAsync((control, token) => control.AdmitAsync(request(), token), timeout, stop);
        }
        catch (RpcException refused) when (refused.Status == RpcStatus.PermissionDenied && MayRenew)
        {
            renewed = time.GetTimestamp();
            await Renew(stop);
            await leader.CallAsync((control, token) => control.AdmitAsync(request(), token), timeout, stop);
        }
    }

    private void ReportRefusal(string reason)
    {
        log.NotAdmitted(reason);
        log.Failures()?.Fail("admission", $"this manager is not admitted to the Raft group: {reason}");
    }
}
