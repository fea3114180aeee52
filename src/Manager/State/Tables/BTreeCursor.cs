namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// A position in a B-tree that moves in the order of the keys. It is at an entry or at a whole subtree, which it can enter or skip.
/// </summary>
internal sealed class BTreeCursor<TKey, TValue> where TKey : IComparable<TKey>
{
    private readonly (BTreeNode<TKey, TValue> Node, int At)[] path;
    private int depth = -1;

    internal BTreeCursor(BTreeNode<TKey, TValue>? root)
    {
        path = root is null ? [] : new (BTreeNode<TKey, TValue>, int)[root.Height + 1];
        if (root is not null)
            path[++depth] = (root, 0);
    }

    internal bool IsAtEnd => depth < 0;

    /// <summary>Null at an entry and at the end.</summary>
    internal BTreeNode<TKey, TValue>? Subtree => IsAtEnd ? null : path[depth].Node.Children?[path[depth].At];

    internal TKey Key => path[depth].Node.Keys[path[depth].At];
    internal TValue Value => path[depth].Node.Values![path[depth].At];

    internal static bool IsSame(TValue a, TValue b) =>
        typeof(TValue).IsValueType ? EqualityComparer<TValue>.Default.Equals(a, b) : ReferenceEquals(a, b);

    /// <summary>Moves a new cursor to the first entry whose key is not below this one, or to a subtree that begins with it.</summary>
    internal BTreeCursor<TKey, TValue> Seek(TKey key)
    {
        if (IsAtEnd)
            return this;
        while (path[depth].Node.Children is not null)
        {
            path[depth].At = path[depth].Node.FindChild(key);
            Enter();
        }

        var found = path[depth].Node.Find(key);
        path[depth].At = (found < 0 ? ~found : found) - 1;
        Skip();
        return this;
    }

    internal void Enter()
    {
        path[depth + 1] = (Subtree!, 0);
        depth++;
    }

    /// <summary>Moves past the entry or subtree.</summary>
    internal void Skip()
    {
        while (depth >= 0 && ++path[depth].At == path[depth].Node.Keys.Length)
            depth--;
    }

    /// <summary>
    /// Moves both cursors past the subtrees or entries that they have in common, as long as both stay in their nodes. Most of a difference
    /// is spent here, so it reads the arrays directly.
    /// </summary>
    internal void SkipShared(BTreeCursor<TKey, TValue> other)
    {
        if (IsAtEnd || other.IsAtEnd)
            return;
        var ((a, i), (b, j)) = (path[depth], other.path[other.depth]);
        var left = Math.Min(a.Keys.Length - i, b.Keys.Length - j) - 1;
        if (a.Children is { } mine && b.Children is { } theirs)
        {
            for (; left > 0 && mine[i] == theirs[j]; left--)
                (i, j) = (i + 1, j + 1);
        }
        else if (a.Values is { } myValues && b.Values is { } theirValues)
        {
            for (; left > 0 && IsSame(myValues[i], theirValues[j]) && BTreeKeys<TKey>.Compare(a.Keys[i], b.Keys[j]) == 0; left--)
                (i, j) = (i + 1, j + 1);
        }

        (path[depth].At, other.path[other.depth].At) = (i, j);
    }

    /// <summary>Enters subtrees until the cursor is at an entry. False at the end.</summary>
    internal bool Descend()
    {
        while (Subtree is not null)
            Enter();
        return !IsAtEnd;
    }
}
