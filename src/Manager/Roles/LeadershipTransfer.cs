using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Polly;

namespace Orchestrator.Manager.Roles;

/// <summary>
/// Hands over leadership before this manager leaves the cluster or stops for a while, so that writes need not wait for an election.
/// </summary>
public sealed class LeadershipTransfer(NodeId self, IManagers managers, ControlCaller leader, TimeProvider time, ILogger log)
{
    /// <summary>Notifies the other managers that this one is leaving. Called before leadership is handed over.</summary>
    internal Action Announce { get; init; } = static () => { };

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StepDownInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Hands over leadership and asks the leader to remove this manager from the Raft group. Failures are retried until the timeout: a
    /// manager that vanishes without being removed still counts as a voter, and of two managers the other one would be left without a
    /// majority.
    /// </summary>
    /// <exception cref="RpcException">It did not succeed in time; the detail says why.</exception>
    public async Task LeaveAsync(TimeSpan timeout, CancellationToken stop)
    {
        using var deadline = new Deadline(timeout, time, stop);
        Announce();
        var why = $"the managers did not answer within {timeout.TotalSeconds:0} seconds";
        try
        {
            await new RequestRetry(Pause, time, new PredicateBuilder().Handle<ManagersException>().Handle<ClusterUnavailableException>())
                .RunAsync(
                async token =>
                {
                    await HandOverAsync(managers.View, token);
                    await leader.CallAsync((control, limit) => control.LeaveAsync(new() { NodeId = self }, limit), timeout, token);
                },
                failure => why = failure.Message,
                deadline.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.DeadlineExceeded, why);
        }
    }

    /// <summary>
    /// Hands over leadership if another manager can take it. If that fails, the others elect a leader once this one is silent.
    /// </summary>
    public async Task BeforeStopAsync(TimeSpan timeout)
    {
        Announce();
        var view = managers.View;
        if (view.Members.Count(m => m.Votes) < 2)
            return;
        using var late = new CancellationTokenSource(timeout, time);
        try
        {
            await HandOverAsync(view, late.Token);
        }
        catch (Exception failure) when (failure is ManagersException or ClusterUnavailableException or OperationCanceledException)
        {
            log.StopsAsLeader(failure.Message);
        }
    }

    /// <summary>Hands over leadership whenever this manager has it while its disk has failed. Runs until cancelled.</summary>
    public async Task FollowDiskAsync(NodeConditions conditions, ICluster cluster, CancellationToken stop)
    {
        var work = new LoopWork("manager", time, log);
        while (true)
        {
            await conditions.Changed.UntilAsync(() => conditions.Current.Any(StepDownPlan.ConcernsManager), stop);
            if (StepDownPlan.HandsOver(cluster.Current, managers.View))
                await work.TryAsync("giving up the leadership for a failed disk", () => managers.HandOverAsync(stop), stop);
            await Task.Delay(StepDownInterval, time, stop);
        }
    }

    private Task HandOverAsync(ManagersView view, CancellationToken stop) =>
        view.Leader == view.Self ? managers.HandOverAsync(stop) : Task.CompletedTask;
}
