using System.Collections;
using Orchestrator.Shared.Lean;

#pragma warning disable IDE0130 // as LeanLinq
namespace Orchestrator;

/// <summary>LINQ's groups without arrays of them. Each array type brings about ten other types into the native programs.</summary>
public static class LeanGrouping
{
    public static ILookup<TKey, T> ToLookup<T, TKey>(
        this IEnumerable<T> source, Func<T, TKey> key, IEqualityComparer<TKey>? comparer = null)
    {
        var (lookup, items) = (new Lookup<TKey, T>(comparer), source.GetEnumerator());
        using var cursor = new Cursor(items);
        while (cursor.MoveNext())
        {
            var item = items.Current;
            lookup.Add(key(item), item);
        }

        return lookup;
    }

    public static ILookup<TKey, TItem> ToLookup<T, TKey, TItem>(
        this IEnumerable<T> source, Func<T, TKey> key, Func<T, TItem> item, IEqualityComparer<TKey>? comparer = null)
    {
        var lookup = new Lookup<TKey, TItem>(comparer);
        foreach (var one in source)
            lookup.Add(key(one), item(one));
        return lookup;
    }

    public static IEnumerable<IGrouping<TKey, T>> GroupBy<T, TKey>(
        this IEnumerable<T> source, Func<T, TKey> key, IEqualityComparer<TKey>? comparer = null)
    {
        foreach (var group in source.ToLookup(key, comparer))
            yield return group;
    }

    public static IEnumerable<IGrouping<TKey, TItem>> GroupBy<T, TKey, TItem>(
        this IEnumerable<T> source, Func<T, TKey> key, Func<T, TItem> item, IEqualityComparer<TKey>? comparer = null)
    {
        foreach (var group in source.ToLookup(key, item, comparer))
            yield return group;
    }

    /// <summary>The groups are in the order of their first items. Null is a key like any other.</summary>
    private sealed class Lookup<TKey, T>(IEqualityComparer<TKey>? comparer) : ILookup<TKey, T>
    {
        private readonly IEqualityComparer<TKey> comparer = comparer ?? EqualityComparer<TKey>.Default;
        private readonly Dictionary<int, object> byHash = [];
        private readonly List<object> groups = [];

        public int Count => groups.Count;

        public IEnumerable<T> this[TKey key] => (IEnumerable<T>?)Find(key, Hash(key)) ?? [];

        public bool Contains(TKey key) => Find(key, Hash(key)) is not null;

        public IEnumerator<IGrouping<TKey, T>> GetEnumerator()
        {
            for (var index = 0; index < groups.Count; index++)
                yield return (Group<TKey, T>)groups[index];
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        internal void Add(TKey key, T item)
        {
            var hash = Hash(key);
            if (Find(key, hash) is not { } group)
                groups.Add(byHash[hash] = group = new(key, (Group<TKey, T>?)byHash.GetValueOrDefault(hash)));
            group.Add(item);
        }

        private int Hash(TKey key) => key is null ? 0 : comparer.GetHashCode(key);

        private Group<TKey, T>? Find(TKey key, int hash)
        {
            var group = (Group<TKey, T>?)byHash.GetValueOrDefault(hash);
            while (group is not null && !comparer.Equals(group.Key, key))
                group = group.WithSameHash;
            return group;
        }
    }

    private sealed class Group<TKey, T>(TKey key, Group<TKey, T>? withSameHash) : List<T>, IGrouping<TKey, T>
    {
        public TKey Key => key;

        internal Group<TKey, T>? WithSameHash => withSameHash;
    }
}
