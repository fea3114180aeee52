using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Presence;

/// <summary>
/// Keeps this manager's gossip member running while there is a second manager. If the member ends, the manager goes on with Raft alone,
/// reports that, and starts another incarnation after a growing delay.
/// </summary>
/// <param name="managers">The members and the leader of the Raft group.</param>
/// <param name="begin">Starts an incarnation. An exception counts as a failed start.</param>
internal sealed class PresenceLoop(
    NodeId self, Cluster cluster, Func<ManagersView> managers, Func<ManagerLife, IManagerPresence> begin, LoopServices services)
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    /// <summary>An incarnation that lasted this long did not fail at its start, so the delays start from the shortest again.</summary>
    private static readonly TimeSpan Settled = TimeSpan.FromMinutes(1);

    private readonly TimeProvider time = services.Time;
    private readonly Func<double> jitter = services.Jitter;
    private readonly ILogger log = services.Log;
    private readonly Backoff backoff = new() { First = TimeSpan.FromSeconds(2), Most = TimeSpan.FromMinutes(5) };
    private volatile IManagerPresence? present;
    private volatile string? failure;
    private volatile bool leaves;
    private volatile Sighting last = new([], []);

    /// <summary>The statuses of the managers that gossip knows now. Empty while gossip does not run.</summary>
    internal ImmutableArray<ManagerSight> Seen
    {
        get
        {
            if (present?.Lives is not { } lives)
                return ManagerSight.None;
            // Every write reads this, and the incarnations seldom change.
            var known = last;
            if (known.Lives != lives)
                last = known = new(lives, PresencePlan.Sights(lives));
            return known.Sights;
        }
    }

    /// <summary>The reason why this manager does not see the others; null if it does, or is alone.</summary>
    internal string? Failure => failure;

    /// <summary>Notifies the others that this manager is leaving. It no longer takes part after that.</summary>
    internal void Leave()
    {
        leaves = true;
        present?.Leave();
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
                if (await LiveAsync(stop) is not { } ended)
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
            attempt = time.GetElapsedTime(began) > Settled ? 1 : attempt + 1;
            var delay = backoff.Delay(attempt, jitter());
            failure = reason;
            log.PresenceEnded(reason, delay);
            await Task.Delay(delay, time, stop);
        }
    }

    private bool TakesPart => PresencePlan.Managers(cluster.Current) is { Length: > 1 } all && all.Contains(self);

    private async Task SecondManagerAsync(CancellationToken stop)
    {
        while (cluster.Current is var state && !TakesPart)
            await cluster.NewerThanAsync(state, StateParts.Members, stop);
    }

    /// <returns>Why it ended; null if this manager is alone again, or has to join another gossip cluster.</returns>
    private async Task<string?> LiveAsync(CancellationToken stop)
    {
        var life = new ManagerLife(self, time.GetUtcNow().ToUnixTimeMilliseconds());
        await using var presence = begin(life);
        present = presence;
        try
        {
            var reported = ImmutableArray<ManagerSight>.Empty;
            var keeper = new CircleKeeper(life, presence, time);
            while (TakesPart)
            {
                if (presence.Ended.IsCompleted)
                    return await presence.Ended;
                if (!await keeper.TurnAsync(PresencePlan.Managers(cluster.Current), managers().Leader, stop))
                    return null;
                if (keeper.IsJoined)
                    failure = null;
                reported = Report(reported);
                await Task.Delay(Turn, time, stop);
            }

            return null;
        }
        finally
        {
            present = null;
        }
    }

    private ImmutableArray<ManagerSight> Report(ImmutableArray<ManagerSight> reported)
    {
        var now = Seen;
        foreach (var sight in now)
        {
            if (sight.Node != self && !reported.Any(t => t.Node == sight.Node && t.State == sight.State))
                log.Seen(sight.Node.Value, sight.State.ToString().ToLowerInvariant());
        }

        return now;
    }

    private sealed record Sighting(ImmutableArray<SeenLife> Lives, ImmutableArray<ManagerSight> Sights);
}
