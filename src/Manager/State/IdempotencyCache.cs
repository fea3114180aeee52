using System.Collections.Immutable;

namespace Orchestrator.Manager.State;

/// <summary>
/// Idempotency cache: the newest outcomes by request id, so that a retried command gets its first outcome and is not applied twice.
/// </summary>
/// <remarks>
/// Its content is the immutable queue. The hash table is only an index of it: each version hands its table on to the next, which changes it
/// in place, so a write copies no path of a tree. A version without a table builds one when it is asked, which Apply never needs to.
/// </remarks>
public sealed class IdempotencyCache
{
    /// <summary>
    /// A retry arrives as soon as there is another leader, after the writes of other clients. At twenty thousand writes a second this holds
    /// those of about 0.4 seconds.
    /// </summary>
    internal const int Capacity = 8192;

    private Dictionary<string, Outcome>? index;

    private IdempotencyCache(ImmutableQueue<StoredRequest> requests, Dictionary<string, Outcome>? index) =>
        (Oldest, this.index) = (requests, index);

    internal static IdempotencyCache Empty { get; } = new([], null);

    /// <summary>The requests, oldest first.</summary>
    internal ImmutableQueue<StoredRequest> Oldest { get; }

    internal Outcome? Find(string id)
    {
        var outcomes = TakeIndex();
        var outcome = outcomes.GetValueOrDefault(id);
        Volatile.Write(ref index, outcomes);
        return outcome;
    }

    /// <param name="id">An id that is not in the cache.</param>
    internal IdempotencyCache Remember(string id, Outcome outcome)
    {
        var outcomes = TakeIndex();
        outcomes.Add(id, outcome);
        var requests = Oldest.Enqueue(new(id, outcome));
        if (outcomes.Count > Capacity)
        {
            requests = requests.Dequeue(out var forgotten);
            outcomes.Remove(forgotten.Id);
        }

        return new(requests, outcomes);
    }

    /// <summary>The caller is the table's only user until it stores it again.</summary>
    private Dictionary<string, Outcome> TakeIndex() =>
        Interlocked.Exchange(ref index, null) ?? Oldest.ToDictionary(r => r.Id, r => r.Outcome, StringComparer.Ordinal);
}
