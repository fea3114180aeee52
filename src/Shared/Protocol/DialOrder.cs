using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// Decides which manager to ask for a session, and when. One object serves one search. It has no clock: times are counted from the
/// beginning of the search.
/// </summary>
internal sealed class DialOrder
{
    private readonly Dictionary<string, Candidate> candidates = new(StringComparer.Ordinal);
    private readonly Backoff again;
    private readonly Func<double> jitter;

    /// <param name="managers">All known managers.</param>
    /// <param name="last">The address of the manager whose session has just ended. It is asked after the others.</param>
    /// <param name="hedge">The first manager is due at once, and each further one this much later.</param>
    /// <param name="again">The delay after a refusal.</param>
    /// <param name="jitter">In [0, 1).</param>
    internal DialOrder(
        IEnumerable<ManagerPeer> managers, string? last, TimeSpan hedge, Backoff again, Func<double> jitter)
    {
        this.again = again;
        this.jitter = jitter;
        var order = managers.GroupBy(m => m.Address, ManagerPeer.At).Select(m => (Peer: m, Rank: m.Address == last ? 2 : jitter()))
            .OrderBy(m => m.Rank).Select(m => m.Peer);
        foreach (var peer in order)
            candidates.Add(peer.Address, new(peer) { Due = hedge * candidates.Count });
    }

    /// <summary>The time at which the next manager is due; null while all are being asked.</summary>
    internal TimeSpan? Next => candidates.Values.Where(c => !c.Busy).Select(c => (TimeSpan?)c.Due).Min();

    /// <summary>Returns the manager that has been due for longest and marks it as being asked; null when none is due.</summary>
    internal ManagerPeer? Take(TimeSpan now)
    {
        if (candidates.Values.Where(c => !c.Busy && c.Due <= now).MinBy(c => c.Due) is not { } due)
            return null;
        due.Busy = true;
        return due.Peer;
    }

    /// <summary>The manager has said that it leads. It must not be being asked.</summary>
    internal void Elected(ManagerPeer peer, TimeSpan due) => candidates[peer.Address] = new(peer) { Due = due, Hinted = true };

    /// <summary>The manager refused or could not be reached. The next manager is due at once, and this one again after a delay.</summary>
    /// <param name="leader">The leader's address according to this manager. The leader is asked at once, unless it is already being asked
    /// or such a hint was followed before.</param>
    internal void Refused(ManagerPeer peer, string? leader, TimeSpan now)
    {
        var refused = candidates[peer.Address];
        refused.Busy = false;
        refused.Due = now + again.Delay(++refused.Refusals, jitter());
        if (leader is { Length: > 0 } && leader != peer.Address)
        {
            if (!candidates.TryGetValue(leader, out var hinted))
                candidates.Add(leader, hinted = new(new() { Address = leader }));
            if (hinted is { Busy: false } && !hinted.Hinted)
            {
                hinted.Hinted = true;
                hinted.Due = now;
                hinted.Peer = new() { Address = leader }; // perhaps a new manager at the address of a former one, which this node remembers
                return;
            }
        }

        if (candidates.Values.Where(c => c is { Busy: false, Refusals: 0, Hinted: false }).MinBy(c => c.Due) is { } next && next.Due > now)
            next.Due = now;
    }

    private sealed class Candidate(ManagerPeer peer)
    {
        internal ManagerPeer Peer { get; set; } = peer;
        internal TimeSpan Due { get; set; }
        internal int Refusals { get; set; }
        internal bool Busy { get; set; }

        /// <summary>
        /// Whether a hint to this manager was followed. Only the first one is followed at once: otherwise two managers that take each other
        /// for the leader would be asked without a pause.
        /// </summary>
        internal bool Hinted { get; set; }
    }
}
