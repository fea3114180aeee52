namespace Orchestrator.Shared.Protocol;

/// <summary>
/// Set operations on sorted lists without duplicates. The comparisons grow with the shorter list, and the same instance in both lists needs
/// none. A list without edits is returned as it is.
/// </summary>
public static class SortedLists
{
    public static IReadOnlyList<T> Except<T>(IReadOnlyList<T> list, IReadOnlyList<T> removed, IComparer<T> order) where T : class
    {
        if (ReferenceEquals(list, removed))
            return [];
        if (list.Count > removed.Count)
            return Merge(list, removed, order, static (_, _) => null);
        var (rest, at) = (new List<T>(), 0);
        for (var i = 0; i < list.Count; i++)
        {
            if (Seek(removed, list[i], order, ref at))
                at++;
            else
                rest.Add(list[i]);
        }

        return rest.Count == list.Count ? list : rest;
    }

    /// <summary>Of two items that are equal in the order, the added one is kept.</summary>
    public static IReadOnlyList<T> Union<T>(IReadOnlyList<T> list, IReadOnlyList<T> added, IComparer<T> order) where T : class =>
        list.Count == 0 ? added : Merge(list, added, order, static (_, item) => item);

    /// <param name="combine">Gets the list's item, or null, and the edit that is equal to it. Returns the item to keep, or null.</param>
    public static IReadOnlyList<T> Merge<T>(IReadOnlyList<T> list, IReadOnlyList<T> edits, IComparer<T> order, Func<T?, T, T?> combine)
        where T : class
    {
        if (edits.Count == 0)
            return list;
        var (merged, copied) = (new List<T>(list.Count + edits.Count), 0);
        for (var i = 0; i < edits.Count; i++)
        {
            var at = copied;
            var isFound = Seek(list, edits[i], order, ref at);
            while (copied < at)
                merged.Add(list[copied++]);
            if (combine(isFound ? list[copied++] : null, edits[i]) is { } item)
                merged.Add(item);
        }

        while (copied < list.Count)
            merged.Add(list[copied++]);
        return merged;
    }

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

    /// <summary>Exponential search: moves the index on to the first item that is not less than the wanted one.</summary>
    /// <returns>Whether that item is equal to the wanted one.</returns>
    private static bool Seek<T>(IReadOnlyList<T> list, T wanted, IComparer<T> order, ref int at) where T : class
    {
        for (var (end, step) = (list.Count, 1); at < end; step *= 2)
        {
            step = Math.Min(step, (end - at + 1) / 2);
            var probe = at + step - 1;
            var sign = ReferenceEquals(list[probe], wanted) ? 0 : order.Compare(list[probe], wanted);
            if (sign == 0)
            {
                at = probe;
                return true;
            }

            (at, end) = sign < 0 ? (probe + 1, end) : (at, probe);
        }

        return false;
    }
}
