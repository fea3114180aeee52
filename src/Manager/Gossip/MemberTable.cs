using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Orchestrator.Manager.Gossip;

/// <summary>The gossip status of each manager. One thread writes the table, and many read it.</summary>
internal sealed class MemberTable(TimeProvider time)
{
    private readonly Dictionary<Incarnation, IncarnationStatus> incarnations = [];
    private volatile IncarnationStatus[] published = [];

    /// <summary>The same array until something changes.</summary>
    internal ImmutableArray<IncarnationStatus> Incarnations => ImmutableCollectionsMarshal.AsImmutableArray(published);

    /// <param name="heard">Null: unchanged.</param>
    internal void Write(Incarnation incarnation, bool? heard, bool leaving, string release)
    {
        var known = incarnations.GetValueOrDefault(incarnation);
        var isHeard = heard ?? known?.Reachable ?? true;
        if (known is not null && known.Reachable == isHeard && known.Leaving == leaving)
            return;
        incarnations[incarnation] = new(incarnation, isHeard, leaving, time.GetUtcNow(), release);
        published = [.. incarnations.Values];
    }

    internal void Forget(Incarnation incarnation)
    {
        incarnations.Remove(incarnation);
        published = [.. incarnations.Values];
    }
}
