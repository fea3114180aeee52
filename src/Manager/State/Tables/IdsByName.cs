namespace Orchestrator.Manager.State.Tables;

/// <summary>The ids of one kind of object by their names.</summary>
internal sealed record IdsByName
{
    private BTreeMap<Key, bool> Entries { get; init; } = BTreeMap<Key, bool>.Empty;

    internal static IdsByName Empty { get; } = new();

    /// <summary>The id of the object with this name; null if no object has the name.</summary>
    internal string? Find(string name) =>
        Entries.From(new(name, "")).FirstOrDefault().Key is var first && first.Name == name ? first.Id : null;

    /// <summary>Returns the index of the table <paramref name="after"/>. This one is that of <paramref name="before"/>.</summary>
    internal IdsByName Follow<TKey, TValue>(
        BTreeMap<TKey, TValue> before, BTreeMap<TKey, TValue> after, Func<TValue, (string Name, string Id)> key)
        where TKey : IComparable<TKey> where TValue : class
    {
        var entries = Entries;
        foreach (var change in after.ChangesSince(before))
        {
            Key? old = change.Before is { } removed && key(removed) is var a ? new(a.Name, a.Id) : null;
            Key? now = change.After is { } added && key(added) is var b ? new(b.Name, b.Id) : null;
            if (old == now)
                continue;
            entries = old is null ? entries : entries.Remove(old.Value);
            entries = now is null ? entries : entries.SetItem(now.Value, true);
        }

        return entries == Entries ? this : new() { Entries = entries };
    }

    private readonly record struct Key(string Name, string Id) : IComparable<Key>
    {
        public int CompareTo(Key other) =>
            string.CompareOrdinal(Name, other.Name) is var order and not 0 ? order : string.CompareOrdinal(Id, other.Id);
    }
}
