using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// An immutable multiset of addresses or ports. It stores runs of consecutive numbers, so the next free number is one search away however
/// many are taken, and numbers that were given out in turn need almost no memory.
/// </summary>
/// <param name="Runs">The first number of each run, by its last. No two runs touch.</param>
/// <param name="Repeats">For each number that was added more than once: how many more times.</param>
internal sealed record NumberSet(BTreeMap<UInt128, UInt128> Runs, BTreeMap<UInt128, int> Repeats)
{
    internal static NumberSet Empty { get; } = new(BTreeMap<UInt128, UInt128>.Empty, BTreeMap<UInt128, int>.Empty);

    internal bool IsEmpty => Runs.Count == 0;

    /// <summary>Equal members give equal runs, whatever the order of the edits was.</summary>
    public bool Equals(NumberSet? other) =>
        other is not null && !Runs.ChangesSince(other.Runs).Any() && !Repeats.ChangesSince(other.Repeats).Any();

    public override int GetHashCode() => HashCode.Combine(Runs.Count, Repeats.Count);

    internal bool Contains(UInt128 number) => FindRun(number) is not null;

    /// <summary>The lowest number from this one on that is not in the set. After the highest number comes 0.</summary>
    internal UInt128 NextFree(UInt128 from) => FindRun(from) is { } run ? run.Last + 1 : from;

    /// <param name="sign">1 to add the number, -1 to take it out.</param>
    internal NumberSet With(UInt128 number, int sign, EditBatch? batch = null)
    {
        if (FindRun(number) is not { } run)
        {
            Invariant.Assert(sign > 0, "an index counts only what was added to it");
            return this with { Runs = Insert(number, batch) };
        }

        if (sign > 0 || Repeats.ContainsKey(number))
            return this with { Repeats = Repeats.AddCount(number, sign, batch) };
        var runs = number < run.Last ? Runs.SetItem(run.Last, number + 1, batch) : Runs.Remove(run.Last, batch);
        return this with { Runs = number > run.First ? runs.SetItem(number - 1, run.First, batch) : runs };
    }

    private (UInt128 First, UInt128 Last)? FindRun(UInt128 number) =>
        Runs.TryGetCeiling(number, out var run) && run.Value <= number ? (run.Value, run.Key) : null;

    private BTreeMap<UInt128, UInt128> Insert(UInt128 number, EditBatch? batch)
    {
        var last = number < UInt128.MaxValue && FindRun(number + 1) is { } above ? above.Last : number;
        return number > 0 && Runs.TryGetValue(number - 1, out var first)
            ? Runs.Remove(number - 1, batch).SetItem(last, first, batch)
            : Runs.SetItem(last, number, batch);
    }
}
