using System.Collections.Immutable;

namespace Orchestrator.Manager.State;

/// <summary>
/// Idempotency cache: the newest outcomes by request id, so that a retried command gets its first outcome and is not applied twice.
/// </summary>
public sealed record IdempotencyCache(ImmutableSortedDictionary<string, Outcome> Outcomes, ImmutableQueue<string> Oldest)
{
    /// <summary>
    /// A retry arrives as soon as there is another leader, after the writes of other clients. At twenty thousand writes a second this holds
    /// those of about 0.4 seconds.
    /// </summary>
    internal const int Capacity = 8192;

    internal static IdempotencyCache Empty { get; } = new(
        ImmutableSortedDictionary.Create<string, Outcome>(StringComparer.Ordinal), []);

    internal IdempotencyCache Remember(string id, Outcome outcome)
    {
        var outcomes = Outcomes.SetItem(id, outcome);
        var oldest = Oldest.Enqueue(id);
        while (outcomes.Count > Capacity)
        {
            oldest = oldest.Dequeue(out var forgotten);
            outcomes = outcomes.Remove(forgotten);
        }

        return new(outcomes, oldest);
    }
}
