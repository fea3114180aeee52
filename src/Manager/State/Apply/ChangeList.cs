namespace Orchestrator.Manager.State.Apply;

/// <summary>One object changed by one entry.</summary>
internal sealed record ObjectChange(ChangeKind Kind, object? Before, object? After)
{
    internal static ObjectChange Between(object? before, object? after) =>
        new(before is null ? ChangeKind.Created : after is null ? ChangeKind.Removed : ChangeKind.Updated, before, after);
}

/// <summary>Collects the edits of one entry, in the order in which their objects were first touched.</summary>
internal sealed class ChangeList
{
    private readonly OrderedDictionary<object, (object? Before, object? After)> changes = [];

    internal void Add(object key, object? before, object? after)
    {
        if (!changes.TryAdd(key, (before, after), out var at))
            changes.SetAt(at, (changes.GetAt(at).Value.Before, after));
    }

    /// <summary>One change for each object that differs from before the entry, however often it was put.</summary>
    internal IEnumerable<ObjectChange> Net() =>
        from change in changes.Values
        where (change.Before ?? change.After) is not null
        select ObjectChange.Between(change.Before, change.After);
}
