using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// Keeps this manager's gossip member running while there is a second manager. If the member ends, the manager goes on with Raft alone,
/// reports that, and starts another incarnation after a growing delay.
/// </summary>
/// <param name="managers">The members and the leader of the Raft group.</param>
/// <param name="begin">Starts an incarnation. An exception counts as a failed start.</param>
internal sealed class GossipLoop(
    NodeId self, Cluster cluster, Func<ManagersView> managers, Func<Incarnation, IManagerGossip> begin, LoopServices services)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>An incarnation that lasted this long did not fail at its start, so the delays start from the shortest again.</summary>
    private static readonly TimeSpan BackoffResetTime = TimeSpan.FromMinutes(1);

    private readonly TimeProvider time = services.Time;
    private readonly Func<double> jitter = services.Jitter;
    private readonly ILogger log = services.Log;
    private readonly Backoff backoff = new() { First = TimeSpan.FromSeconds(2), Max = TimeSpan.FromMinutes(5) };
    private volatile IManagerGossip? current;
    private volatile string? failure;
    private volatile bool leaves;
    private volatile CachedStatuses last = new([], []);

    /// <summary>The statuses of the managers that gossip knows now. Empty while gossip does not run.</summary>
    internal ImmutableArray<MemberStatus> MemberStatuses
    {
        get
        {
            if (current?.Incarnations is not { } incarnations)
                return MemberStatus.None;
            // Every write reads this, and the incarnations seldom change.
            var known = last;
            if (known.Incarnations != incarnations)
                last = known = new(incarnations, GossipPlan.MemberStatuses(incarnations));
            return known.Statuses;
        }
    }

    /// <summary>The reason why this manager does not see the others; null if it does, or is alone.</summary>
    internal string? Failure => failure;

    /// <summary>Notifies the others that this manager is leaving. It no longer takes part after that.</summary>
    internal void Leave()
    {
        leaves = true;
        current?.Leave();
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        var attempt = 0;
        while (true)
        {
            await SecondManagerAsync(stop);
            var began = time.GetTimestamp();
            string reason;
            try
            {
                if (await RunIncarnationAsync(stop) is not { } ended)
                {
                    (attempt, failure) = (0, null);
                    continue;
                }

                reason = ended;
            }
            catch (Exception broken) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(broken))
            {
                reason = broken.Message;
            }

            if (!TakesPart)
                continue; // it is no longer a manager, and learns of that in this way
            if (leaves)
                await Task.Delay(Timeout.InfiniteTimeSpan, time, stop);
            attempt = time.GetElapsedTime(began) > BackoffResetTime ? 1 : attempt + 1;
            var delay = backoff.Delay(attempt, jitter());
            failure = reason;
            log.GossipEnded(reason, delay);
            await Task.Delay(delay, time, stop);
        }
    }

    private bool TakesPart => GossipPlan.Managers(cluster.Current) is { Length: > 1 } all && all.Contains(self);

    private async Task SecondManagerAsync(CancellationToken stop)
    {
        while (cluster.Current is var state && !TakesPart)
            await cluster.NewerThanAsync(state, StateParts.Members, stop);
    }

    /// <returns>Why it ended; null if this manager is alone again, or has to join another gossip cluster.</returns>
    private async Task<string?> RunIncarnationAsync(CancellationToken stop)
    {
        var incarnation = new Incarnation(self, time.GetUtcNow().ToUnixTimeMilliseconds());
        await using var gossip = begin(incarnation);
        current = gossip;
        try
        {
            var reported = ImmutableArray<MemberStatus>.Empty;
            var joiner = new GossipJoiner(incarnation, gossip, time);
            while (TakesPart)
            {
                if (gossip.Ended.IsCompleted)
                    return await gossip.Ended;
                if (!await joiner.TurnAsync(GossipPlan.Managers(cluster.Current), managers().Leader, stop))
                    return null;
                if (joiner.IsJoined)
                    failure = null;
                reported = Report(reported);
                await Task.Delay(PollInterval, time, stop);
            }

            return null;
        }
        finally
        {
            current = null;
        }
    }

    private ImmutableArray<MemberStatus> Report(ImmutableArray<MemberStatus> reported)
    {
        var now = MemberStatuses;
        foreach (var status in now)
        {
            if (status.Node != self && !reported.Any(t => t.Node == status.Node && t.State == status.State))
                log.MemberStateChanged(status.Node.Value, status.State.ToString().ToLowerInvariant());
        }

        return now;
    }

    private sealed record CachedStatuses(ImmutableArray<IncarnationStatus> Incarnations, ImmutableArray<MemberStatus> Statuses);
}
