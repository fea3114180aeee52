using System.Collections;
using Orchestrator.Shared.Hosting;

#pragma warning disable IDE0130 // as LeanLinq
namespace Orchestrator;

/// <summary>LINQ's stable ordering, without the generic virtual method for which <see cref="IOrderedEnumerable{T}"/> costs 1 MB.</summary>
public static class LeanOrdering
{
    public static OrderedItems<T> Order<T>(this IEnumerable<T> source, IComparer<T>? comparer = null) =>
        new(source, items => Ascending(items, comparer));

    public static OrderedItems<T> OrderBy<T, TKey>(this IEnumerable<T> source, Func<T, TKey> key, IComparer<TKey>? comparer = null) =>
        new(source, By(key, comparer));

    public static OrderedItems<T> OrderByDescending<T, TKey>(
        this IEnumerable<T> source, Func<T, TKey> key, IComparer<TKey>? comparer = null) => new(source, Reversed(By(key, comparer)));

    public static OrderedItems<T> ThenBy<T, TKey>(this OrderedItems<T> source, Func<T, TKey> key, IComparer<TKey>? comparer = null) =>
        source.Then(By(key, comparer));

    public static OrderedItems<T> ThenByDescending<T, TKey>(
        this OrderedItems<T> source, Func<T, TKey> key, IComparer<TKey>? comparer = null) => source.Then(Reversed(By(key, comparer)));

    /// <summary>From a heap, so that the first few of many items cost no sort. Equal items keep their order.</summary>
    internal static IEnumerable<int> Positions(int count, Comparison<int> compare)
    {
        var heap = new PriorityQueue<int, int>(
            count, new ComparisonBy<int>((a, b) => compare(a, b) is var order and not 0 ? order : a - b));
        heap.EnqueueRange(Enumerable.Range(0, count).Select(position => (position, position)));
        while (heap.Count > 0)
            yield return heap.Dequeue();
    }

    internal static Comparison<int> Chain(Comparison<int> first, Comparison<int> next) =>
        (a, b) => first(a, b) is var order and not 0 ? order : next(a, b);

    private static Func<T[], Comparison<int>> By<T, TKey>(Func<T, TKey> key, IComparer<TKey>? comparer) => items =>
    {
        var keys = new TKey[items.Length];
        for (var position = 0; position < keys.Length; position++)
            keys[position] = key(items[position]);
        return Ascending(keys, comparer);
    };

    private static Comparison<int> Ascending<TKey>(TKey[] keys, IComparer<TKey>? comparer)
    {
        comparer ??= Comparer<TKey>.Default;
        return (a, b) => comparer.Compare(keys[a], keys[b]);
    }

    private static Func<T[], Comparison<int>> Reversed<T>(Func<T[], Comparison<int>> order) => items => Reverse(order(items));

    private static Comparison<int> Reverse(Comparison<int> compare) => (a, b) => compare(b, a);
}

/// <summary>A sequence that is ordered each time it is read.</summary>
/// <param name="order">Makes the comparison of two positions among the items.</param>
public sealed class OrderedItems<T>(IEnumerable<T> source, Func<T[], Comparison<int>> order) : IEnumerable<T>
{
    public IEnumerator<T> GetEnumerator()
    {
        var items = source.ToArray();
        foreach (var position in LeanOrdering.Positions(items.Length, order(items)))
            yield return items[position];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal OrderedItems<T> Then(Func<T[], Comparison<int>> next) => new(source, items => LeanOrdering.Chain(order(items), next(items)));
}
