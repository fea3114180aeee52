using System.Diagnostics.CodeAnalysis;

namespace Orchestrator.Proxy.Guards;

/// <summary>
/// A table of bounded size that forgets the entries which were not set for the longest time. It has two generations, and drops the older
/// one when the newer is full. Callers hold a lock.
/// </summary>
internal sealed class RecentTable<TKey, TValue>(int capacity) where TKey : notnull
{
    private Dictionary<TKey, TValue> newer = [];
    private Dictionary<TKey, TValue> older = [];

    internal int Count => newer.Count + older.Count;

    internal bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value) =>
        newer.TryGetValue(key, out value) || older.TryGetValue(key, out value);

    internal void Set(TKey key, TValue value)
    {
        if (newer.Count >= capacity / 2 && !newer.ContainsKey(key))
        {
            (older, newer) = (newer, older);
            newer.Clear();
        }

        newer[key] = value;
    }
}
