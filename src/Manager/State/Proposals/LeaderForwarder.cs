using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Sends commands to another manager. One implementation uses the network, the other is the simulation's.</summary>
internal interface ILeaderLink
{
    /// <summary>Has the leader append the command; completes when it is applied there.</summary>
    /// <exception cref="LeaderUnreachableException">The manager was not reached, or no longer leads. It may have appended the command
    /// nevertheless.</exception>
    Task<Outcome> ProposeAsync(PeerId leader, Command command, CancellationToken stop);
}

/// <summary>The manager that was thought to lead did not take the command. Another one may.</summary>
internal sealed class LeaderUnreachableException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// Forwards writes to the leader, and has it confirm reads. Tries again when the leader changes, and gives up when there has been none for
/// longer than an election takes. A write keeps its request id through all attempts, so it is applied once.
/// </summary>
internal sealed class LeaderForwarder(Cluster cluster, PeerId self, IProposer log, ILeaderLink link, TimeProvider time) : IDisposable
{
    /// <summary>Callers get an error after this time without a leader, or without a response from it.</summary>
    internal static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Readers get an error after this time if the leader does not answer this manager, even if it answers others.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>An election on busy hosts can take this long. During it, gossip may report running managers as unreachable.</summary>
    private static readonly TimeSpan SlowElection = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    private volatile CurrentLeader lead = new(null, time.GetTimestamp());
    private volatile bool stopped;

    /// <summary>Whether this manager and those that it reaches are a majority.</summary>
    internal Func<bool> ReachesMajority { get; init; } = static () => false;

    /// <summary>The reason why a leader gets no command of this manager; null if it does.</summary>
    internal Func<PeerId, string?> RefuseLeader { get; init; } = static _ => null;

    /// <summary>Follows changes of the leader until cancelled.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        await foreach (var status in log.WatchLeadershipAsync(stop))
        {
            var before = lead;
            if (status.Leader == before.Leader)
                continue;
            lead = new(status.Leader, time.GetTimestamp());
            before.Dispose(); // ends attempts with the old leader, so that they are made again with the new one
        }
    }

    /// <summary>Callers that still wait get an error: nobody follows the leader for them any more.</summary>
    public void Dispose()
    {
        stopped = true;
        lead.Dispose();
    }

    /// <summary>Completes when the leader and this node have applied the command.</summary>
    /// <exception cref="ClusterUnavailableException">There is no leader; the message says what to do.</exception>
    internal Task<Outcome> ProposeAsync(Command command, CancellationToken stop)
    {
        var sent = false;
        return WithLeaderAsync(AttemptAsync, () => sent, stop);

        async Task<Outcome> AttemptAsync(PeerId leader, CancellationToken attempt)
        {
            sent = true;
            if (leader == self)
                return await cluster.ProposeHereAsync(command, attempt);
            if (RefuseLeader(leader) is { } reason)
                return new(cluster.Current.Index, new(RefusalKind.Conflict, [new("", reason)]));
            var outcome = await link.ProposeAsync(leader, command, attempt);
            await cluster.WaitForIndexAsync(outcome.Index, attempt);
            return outcome;
        }
    }

    /// <summary>Completes when this node's state holds everything that was acknowledged, anywhere, before the call.</summary>
    /// <exception cref="ClusterUnavailableException">There is no leader, or it does not answer this manager; the message says what to
    /// do.</exception>
    internal async Task FreshAsync(CancellationToken stop)
    {
        using var deadline = new Deadline(ReadTimeout, time, stop);
        try
        {
            await WithLeaderAsync(
                async (_, attempt) =>
                {
                    await log.ReadIndexAsync(attempt);
                    return true;
                },
                () => false, deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            throw new ClusterUnavailableException(lead.Leader is null ? ExplainNoLeader() : Silent);
        }
    }

    private async Task<T> WithLeaderAsync<T>(Func<PeerId, CancellationToken, Task<T>> attempt, Func<bool> unsure, CancellationToken stop)
    {
        long? failing = null;
        var reason = "";
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            if (stopped)
                throw new ClusterUnavailableException(Stopped + (unsure() ? Unsure : ""));
            var now = lead;
            if (now.Leader is not { } leader)
            {
                var left = LeaderTimeout - time.GetElapsedTime(now.Since);
                if (left <= TimeSpan.Zero)
                    throw new ClusterUnavailableException(ExplainNoLeader() + (unsure() ? Unsure : ""));
                using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, now.Ended);
                await Task.Delay(left.RoundedUp(), time, either.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                continue;
            }

            using var both = CancellationTokenSource.CreateLinkedTokenSource(stop, now.Ended);
            try
            {
                return await attempt(leader, both.Token);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested && now.Ended.IsCancellationRequested)
            {
                failing = null; // there is another leader, or none
                continue;
            }
            catch (Exception lost) when (lost is NotLeaderException or ProposalDroppedException or LeaderUnreachableException)
            {
                reason = lost.Message;
            }

            failing ??= time.GetTimestamp();
            if (time.GetElapsedTime(failing.Value) > LeaderTimeout)
                throw new ClusterUnavailableException($"the leader of the swarm does not answer: {reason}{(unsure() ? Unsure : "")}");
            await Task.Delay(Pause, time, both.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>A new cluster beside a majority that lives would be a second cluster with the same nodes and volumes.</summary>
    private string ExplainNoLeader() =>
        NoLeader + (time.GetElapsedTime(lead.Since) < SlowElection || ReachesMajority() ? RetryAdvice : NewClusterAdvice);

    internal const string NoLeader = "The swarm does not have a leader. It's possible that too few managers are online. "
        + "Make sure more than half of the managers are online. ";

    internal const string RetryAdvice = "An election may be in progress: try again in some seconds, or run \"orch problems\".";

    internal const string NewClusterAdvice =
        "If the others are lost for good, run \"orch swarm init --force-new-cluster\" on a remaining manager: "
        + "it continues alone, with the swarm's whole state.";

    internal const string Stopped = "This manager has stopped. Ask another manager.";

    internal const string Silent =
        "This manager can't answer now: the leader of the swarm did not confirm within 5 seconds that this manager's state is up to date. Ask another manager. The log of this one says more.";

    internal const string Unsure = " The change may or may not have been applied. Check before you retry.";

    /// <summary>
    /// The leader, since when it leads, and a token that is cancelled by disposing, which is done when the leader changes.
    /// </summary>
    private sealed class CurrentLeader : IDisposable
    {
        private readonly CancellationTokenSource ended = new();

        internal CurrentLeader(PeerId? leader, long since)
        {
            Leader = leader;
            Since = since;
            Ended = ended.Token;
        }

        internal PeerId? Leader { get; }
        internal long Since { get; }
        internal CancellationToken Ended { get; }

        public void Dispose()
        {
            ended.Cancel();
            ended.Dispose();
        }
    }
}
