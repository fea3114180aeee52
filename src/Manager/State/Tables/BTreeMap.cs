using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Orchestrator.Manager.State.Tables;

/// <summary>An entry that differs between two maps. A value is the type's default if that map lacks the key.</summary>
internal readonly record struct EntryChange<TKey, TValue>(TKey Key, TValue? Before, TValue? After);

/// <summary>An immutable sorted map: a persistent B-tree. An edit copies one path, and shares the rest with the former map.</summary>
/// <remarks>
/// <c>ImmutableSortedDictionary</c> needs three times the memory, cannot enumerate from a key, and cannot list the difference between two
/// versions. The loops of the control plane are driven by that difference.
/// </remarks>
[SuppressMessage("Naming", "CA1710:Identifiers should have correct suffix", Justification = "The usual name of this structure")]
public sealed class BTreeMap<TKey, TValue> : IReadOnlyDictionary<TKey, TValue> where TKey : IComparable<TKey>
{
    private readonly BTreeNode<TKey, TValue>? root;

    private BTreeMap(BTreeNode<TKey, TValue>? root, int count) => (this.root, Count) = (root, count);

    internal static BTreeMap<TKey, TValue> Empty { get; } = new(null, 0);

    public int Count { get; }

    public IEnumerable<TKey> Keys
    {
        get
        {
            for (var cursor = new BTreeCursor<TKey, TValue>(root); cursor.Descend(); cursor.Skip())
                yield return cursor.Key;
        }
    }

    public IEnumerable<TValue> Values
    {
        get
        {
            for (var cursor = new BTreeCursor<TKey, TValue>(root); cursor.Descend(); cursor.Skip())
                yield return cursor.Value;
        }
    }

    public TValue this[TKey key] => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException($"no entry for {key}");

    public bool ContainsKey(TKey key) => TryGetValue(key, out _);

    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var node = root;
        while (node?.Children is { } children)
            node = children[node.FindChild(key)];
        var at = node?.Find(key) ?? -1;
        value = at < 0 ? default : node!.Values![at];
        return at >= 0;
    }

    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator()
    {
        for (var cursor = new BTreeCursor<TKey, TValue>(root); cursor.Descend(); cursor.Skip())
            yield return new(cursor.Key, cursor.Value);
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The entries from this key on, which the map need not have.</summary>
    internal IEnumerable<KeyValuePair<TKey, TValue>> From(TKey first)
    {
        for (var cursor = new BTreeCursor<TKey, TValue>(root).Seek(first); cursor.Descend(); cursor.Skip())
            yield return new(cursor.Key, cursor.Value);
    }

    /// <summary>Finds the first entry whose key is not below this one.</summary>
    internal bool TryGetCeiling(TKey key, out KeyValuePair<TKey, TValue> entry)
    {
        var cursor = new BTreeCursor<TKey, TValue>(root).Seek(key);
        entry = cursor.Descend() ? new(cursor.Key, cursor.Value) : default;
        return !cursor.IsAtEnd;
    }

    /// <summary>False if the map is empty.</summary>
    internal bool TryGetLastKey([MaybeNullWhen(false)] out TKey key)
    {
        var node = root;
        while (node?.Children is { } children)
            node = children[^1];
        key = node is null ? default : node.Keys[^1];
        return node is not null;
    }

    internal BTreeMap<TKey, TValue> SetItem(TKey key, TValue value, EditBatch? batch = null)
    {
        if (root is null)
            return new(new(new(key), [value], null, batch), 1);
        var (node, right) = root.Set(key, value, batch, out var isAdded);
        return new(right is null ? node : new(new(node.Keys[0], right.Keys[0]), null, [node, right], batch), isAdded ? Count + 1 : Count);
    }

    /// <summary>Returns this instance if it lacks the key.</summary>
    internal BTreeMap<TKey, TValue> Remove(TKey key, EditBatch? batch = null)
    {
        if (!ContainsKey(key))
            return this;
        var node = root!.Remove(key, batch);
        while (node?.Children is [var only])
            node = only;
        return node is null ? Empty : new(node, Count - 1);
    }

    /// <summary>
    /// The entries that differ from those of another map, in the order of their keys. Objects are compared by reference. Subtrees that both
    /// maps share are skipped, so the cost follows the number of edits between them.
    /// </summary>
    internal IEnumerable<EntryChange<TKey, TValue>> ChangesSince(BTreeMap<TKey, TValue> earlier) =>
        ReferenceEquals(root, earlier.root) ? [] : Differences(earlier.root, root);

    private static IEnumerable<EntryChange<TKey, TValue>> Differences(BTreeNode<TKey, TValue>? before, BTreeNode<TKey, TValue>? after)
    {
        var (old, now) = (new BTreeCursor<TKey, TValue>(before), new BTreeCursor<TKey, TValue>(after));
        while (!old.IsAtEnd || !now.IsAtEnd)
        {
            old.SkipShared(now);
            var (oldTree, nowTree) = (old.Subtree, now.Subtree);
            if (oldTree != nowTree)
            {
                ((oldTree?.Height ?? -1) >= (nowTree?.Height ?? -1) ? old : now).Enter();
                continue;
            }

            var isShared = oldTree is not null;
            var order = isShared ? 0 : old.IsAtEnd ? 1 : now.IsAtEnd ? -1 : Order(old.Key, now.Key);
            if (order != 0 || !(isShared || BTreeCursor<TKey, TValue>.IsSame(old.Value, now.Value)))
                yield return new(order <= 0 ? old.Key : now.Key, order <= 0 ? old.Value : default, order >= 0 ? now.Value : default);
            if (order <= 0)
                old.Skip();
            if (order >= 0)
                now.Skip();
        }
    }

    private static int Order(TKey a, TKey b) => BTreeKeys<TKey>.Compare(a, b);
}
