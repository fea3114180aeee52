using System.Collections.Immutable;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>Replaces <paramref name="Count"/> items of a list. <paramref name="Start"/> is an index into the original list.</summary>
internal sealed record Splice<T>(int Start, int Count, ImmutableArray<T> Items);

/// <summary>
/// The difference between two lists whose unchanged items are the same instances, as those of consecutive service tables are. An item that
/// is only equal counts as removed and added, which costs time but changes no result.
/// </summary>
internal sealed class ListDiff<T> where T : class
{
    private readonly ImmutableArray<T> before;

    internal ListDiff(ImmutableArray<T> before, ImmutableArray<T> after)
    {
        this.before = before;
        Splices = before == after ? [] : Find(before, after);
    }

    /// <summary>In ascending order.</summary>
    internal ImmutableArray<Splice<T>> Splices { get; }

    internal IEnumerable<T> Removed => Splices.SelectMany(splice => before.Slice(splice.Start, splice.Count));

    internal IEnumerable<T> Added => Splices.SelectMany(splice => splice.Items);

    internal IEnumerable<T> Changed => Removed.Concat(Added);

    /// <summary>Applies splices to a list that has one item for each of the original list.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The splices belong to another list.</exception>
    internal static ImmutableArray<TItem> Apply<TItem>(
        ImmutableArray<Splice<T>> splices, ImmutableArray<TItem> list, Func<T, TItem> convert)
    {
        if (splices.IsEmpty)
            return list;
        var result = ImmutableArray.CreateBuilder<TItem>(list.Length + splices.Sum(splice => splice.Items.Length - splice.Count));
        var copied = 0;
        foreach (var splice in splices)
        {
            result.AddRange(list.AsSpan(copied, splice.Start - copied));
            result.AddRange(splice.Items.Select(convert));
            copied = splice.Start + splice.Count;
        }

        result.AddRange(list.AsSpan()[copied..]);
        return result.MoveToImmutable();
    }

    private static ImmutableArray<Splice<T>> Find(ImmutableArray<T> before, ImmutableArray<T> after)
    {
        var (start, beforeEnd, afterEnd) = (0, before.Length, after.Length);
        while (start < beforeEnd && start < afterEnd && ReferenceEquals(before[start], after[start]))
            start++;
        while (start < beforeEnd && start < afterEnd && ReferenceEquals(before[beforeEnd - 1], after[afterEnd - 1]))
            (beforeEnd, afterEnd) = (beforeEnd - 1, afterEnd - 1);

        var positions = new Dictionary<T, int>(beforeEnd - start, ReferenceEqualityComparer.Instance);
        for (var i = start; i < beforeEnd; i++)
            positions.TryAdd(before[i], i);
        var splices = ImmutableArray.CreateBuilder<Splice<T>>();
        var (next, firstNew) = (start, start);
        for (var i = start; i <= afterEnd; i++)
        {
            var kept = i == afterEnd ? beforeEnd : positions.GetValueOrDefault(after[i], -1);
            if (kept < next)
                continue;
            if (kept > next || i > firstNew)
                splices.Add(new(next, kept - next, after[firstNew..i]));
            (next, firstNew) = (kept + 1, i + 1);
        }

        return splices.DrainToImmutable();
    }
}
