namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// Marks the nodes that one series of edits has made, so that the same series changes them in place instead of copying them again. Only
/// the last map of the series may be used afterwards.
/// </summary>
internal sealed class EditBatch;

/// <summary>
/// A node of a <see cref="BTreeMap{TKey,TValue}"/>: a leaf with values, or a branch with children. Its arrays have no unused elements.
/// </summary>
/// <remarks>
/// Nodes are freed when they are empty and never merged. That is as good in practice as merging, and much simpler (Johnson and Shasha,
/// "B-trees with inserts and deletes: why free-at-empty is better than merge-at-half").
/// </remarks>
internal sealed class BTreeNode<TKey, TValue>(
    BTreeKeys<TKey> keys, TValue[]? values, BTreeNode<TKey, TValue>[]? children, EditBatch? owner)
    where TKey : IComparable<TKey>
{
    private const int MaxKeys = 32;

    private readonly EditBatch? owner = owner;

    /// <summary>In a branch, a key is above all keys of the children before its own; the first one is not used.</summary>
    internal BTreeKeys<TKey> Keys { get; } = keys;

    internal TValue[]? Values { get; } = values;
    internal BTreeNode<TKey, TValue>[]? Children { get; } = children;

    /// <summary>0 for a leaf. All leaves of a tree have the same depth.</summary>
    internal int Height { get; } = children is null ? 0 : children[0].Height + 1;

    /// <summary>The key's position in a leaf, or the complement of the position at which it would be inserted.</summary>
    internal int Find(TKey key) => Keys.Search(key, 0);

    /// <summary>The position of the child of a branch that can hold the key.</summary>
    internal int FindChild(TKey key)
    {
        var at = Keys.Search(key, 1);
        return at >= 0 ? at : ~at - 1;
    }

    /// <summary>Returns the node with the key set, and its new right neighbour if it had to be split.</summary>
    internal (BTreeNode<TKey, TValue> Node, BTreeNode<TKey, TValue>? Right) Set(TKey key, TValue value, EditBatch? batch, out bool isAdded)
    {
        if (Children is null)
        {
            var found = Find(key);
            isAdded = found < 0;
            if (isAdded)
                return Split(Keys.Insert(~found, key), Values!.Inserting(~found, value), null, ~found, batch);
            var leaf = Writable(batch);
            leaf.Values![found] = value;
            return (leaf, null);
        }

        var at = FindChild(key);
        var (child, right) = Children[at].Set(key, value, batch, out isAdded);
        if (right is null)
            return (WithChild(at, child, batch), null);
        var wider = Children.Inserting(at + 1, right);
        wider[at] = child;
        return Split(Keys.Insert(at + 1, right.Keys[0]), null, wider, at + 1, batch);
    }

    /// <summary>Returns the node without the key, which it must have; null if it is empty then.</summary>
    internal BTreeNode<TKey, TValue>? Remove(TKey key, EditBatch? batch)
    {
        var at = Children is null ? Find(key) : FindChild(key);
        if (Children?[at].Remove(key, batch) is { } child)
            return WithChild(at, child, batch);
        return Keys.Length == 1
            ? null
            : new(Keys.RemoveAt(at), Values is null ? null : Values.Without(at), Children is null ? null : Children.Without(at), batch);
    }

    /// <summary>A key that is appended begins a node of its own, so that ascending keys, such as slots, fill their nodes.</summary>
    private static (BTreeNode<TKey, TValue>, BTreeNode<TKey, TValue>?) Split(
        BTreeKeys<TKey> keys, TValue[]? values, BTreeNode<TKey, TValue>[]? children, int inserted, EditBatch? batch)
    {
        if (keys.Length <= MaxKeys)
            return (new(keys, values, children, batch), null);
        var cut = inserted == MaxKeys ? MaxKeys : MaxKeys / 2;
        return (new(keys[..cut], values?[..cut], children?[..cut], batch), new(keys[cut..], values?[cut..], children?[cut..], batch));
    }

    private BTreeNode<TKey, TValue> WithChild(int at, BTreeNode<TKey, TValue> child, EditBatch? batch)
    {
        var branch = Writable(batch);
        branch.Children![at] = child;
        return branch;
    }

    private BTreeNode<TKey, TValue> Writable(EditBatch? batch) =>
        batch is not null && owner == batch ? this : new(Keys, Values?.AsSpan().ToArray(), Children?.AsSpan().ToArray(), batch);
}
