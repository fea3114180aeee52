using System.Collections.Concurrent;

namespace Orchestrator.Daemon.Floating;

/// <summary>
/// The addresses that nodes with a session could take from this node, which has none. The cluster then has a leader, and this node alone is
/// cut off, with tables that get old. Without a quorum no node has a session, and the address stays. Thread-safe.
/// </summary>
internal sealed class BetterHolders(TimeProvider time)
{
    /// <summary>Longer than the nodes take to notice the same loss of a leader, or to find the next one.</summary>
    private static readonly TimeSpan MinSpan = TimeSpan.FromSeconds(10);

    /// <summary>Several rounds of the search for the managers.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<string, (long First, long Last)> offers = new(StringComparer.Ordinal);

    internal void Add(string address)
    {
        var now = time.GetTimestamp();
        offers[address] = (offers.TryGetValue(address, out var known) && time.GetElapsedTime(known.Last) < MaxAge ? known.First : now, now);
    }

    internal void Clear() => offers.Clear();

    internal bool Have(string address) => offers.TryGetValue(address, out var offer)
        && time.GetElapsedTime(offer.First, offer.Last) >= MinSpan && time.GetElapsedTime(offer.Last) < MaxAge;
}
