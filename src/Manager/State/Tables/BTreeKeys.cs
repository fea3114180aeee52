namespace Orchestrator.Manager.State.Tables;

/// <summary>The ascending keys of a B-tree's node. They are never changed, so copies of the node share them.</summary>
internal readonly struct BTreeKeys<TKey> where TKey : IComparable<TKey>
{
    private readonly TKey[] keys;

    /// <summary>See <see cref="KeyPrefix"/>; null for other types of keys.</summary>
    private readonly uint[]? prefixes;

    internal BTreeKeys(params TKey[] keys)
        : this(keys, KeyPrefix.IsUsedFor<TKey>() ? Array.ConvertAll(keys, KeyPrefix.Compute) : null)
    {
    }

    private BTreeKeys(TKey[] keys, uint[]? prefixes) => (this.keys, this.prefixes) = (keys, prefixes);

    internal int Length => keys.Length;

    internal TKey this[int at] => keys[at];

    /// <summary>Strings are ordered ordinally: every manager must enumerate in the same order.</summary>
    internal static int Compare(TKey a, TKey b) =>
        typeof(TKey) == typeof(string) ? string.CompareOrdinal((string)(object)a, (string)(object)b) : a.CompareTo(b);

    internal BTreeKeys<TKey> Slice(int start, int length) =>
        new(keys.AsSpan(start, length).ToArray(), prefixes?.AsSpan(start, length).ToArray());

    internal BTreeKeys<TKey> Insert(int at, TKey key) => new(keys.Inserting(at, key), prefixes?.Inserting(at, KeyPrefix.Compute(key)));

    internal BTreeKeys<TKey> RemoveAt(int at) => new(keys.Without(at), prefixes?.Without(at));

    /// <summary>The key's position from <paramref name="low"/> on, or the complement of the one at which it would be inserted.</summary>
    internal int Search(TKey key, int low)
    {
        var prefix = prefixes is null ? 0 : KeyPrefix.Compute(key);
        var high = (prefixes?.Length ?? keys.Length) - 1;
        while (low <= high)
        {
            var middle = (low + high) >>> 1;
            var order = prefixes is not null && prefixes[middle] != prefix ? prefixes[middle].CompareTo(prefix)
                : Compare(keys[middle], key);
            if (order == 0)
                return middle;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }
}

/// <summary>Copies of arrays with one element more or less.</summary>
internal static class ArrayCopies
{
    internal static T[] Inserting<T>(this T[] items, int at, T item) => [.. items.AsSpan(0, at), item, .. items.AsSpan(at)];

    internal static T[] Without<T>(this T[] items, int at) => [.. items.AsSpan(0, at), .. items.AsSpan(at + 1)];
}
