namespace Orchestrator.Shared.Protocol;

/// <summary>Set operations on sorted lists, each in one pass. A list without edits is returned as it is.</summary>
public static class SortedLists
{
    /// <summary>A full outer join of two lists that are sorted in this order.</summary>
    public static IEnumerable<(T? Left, T? Right)> Join<T>(IReadOnlyList<T> left, IReadOnlyList<T> right, IComparer<T> order)
        where T : class
    {
        for (int l = 0, r = 0; l < left.Count || r < right.Count;)
        {
            var first = l == left.Count ? 1 : r == right.Count ? -1 : order.Compare(left[l], right[r]);
            yield return (first <= 0 ? left[l++] : null, first >= 0 ? right[r++] : null);
        }
    }

    public static IReadOnlyList<T> Except<T>(IReadOnlyList<T> list, IReadOnlyList<T> removed, IComparer<T> order) where T : class =>
        removed.Count == 0 ? list : [.. Join(list, removed, order).Where(pair => pair.Right is null).Select(pair => pair.Left!)];

    /// <summary>Of two items that are equal in the order, the added one is kept.</summary>
    public static IReadOnlyList<T> Union<T>(IReadOnlyList<T> list, IReadOnlyList<T> added, IComparer<T> order) where T : class =>
        added.Count == 0 ? list : [.. Join(list, added, order).Select(pair => pair.Right ?? pair.Left!)];

    /// <summary>Divides a list into chunks of at most this weight. A heavier item is a chunk of its own.</summary>
    public static List<List<T>> Chunk<T>(IEnumerable<T> items, Func<T, long> weight, long max)
    {
        var (chunks, free) = (new List<List<T>>(), 0L);
        foreach (var item in items)
        {
            var needed = weight(item);
            if (chunks.Count == 0 || needed > free)
            {
                chunks.Add([]);
                free = max;
            }

            chunks[^1].Add(item);
            free -= needed;
        }

        return chunks;
    }
}
