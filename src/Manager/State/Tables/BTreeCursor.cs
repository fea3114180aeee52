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

    /// <summary>Enters subtrees until the cursor is at an entry. False at the end.</summary>
    internal bool Descend()
    {
        while (Subtree is not null)
            Enter();
        return !IsAtEnd;
    }
}
