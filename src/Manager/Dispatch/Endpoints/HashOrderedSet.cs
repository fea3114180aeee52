using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>Nodes or tasks in the order of the hashes of their ids, so that a <see cref="HashRange"/> is read at its own cost.</summary>
internal sealed class HashOrderedSet<T> where T : class
{
    private readonly EditBatch batch = new();
    private BTreeMap<Key, T> items = BTreeMap<Key, T>.Empty;

    internal int Count => items.Count;

    internal IEnumerable<T> All => items.Values;

    internal IEnumerable<T> In(HashRange range) =>
        items.From(new(range.First, "")).TakeWhile(item => range.Contains(item.Key.Hash)).Select(item => item.Value);

    internal T? Find(string id) => items.GetValueOrDefault(new(HashRange.Hash(id), id));

    /// <summary>Sets the item, or removes it if it is null. Edits are made in place: no enumeration may be under way.</summary>
    internal void Set(string id, T? item) => items = items.SetOrRemove(new(HashRange.Hash(id), id), item, batch);

    private readonly record struct Key(uint Hash, string Id) : IComparable<Key>
    {
        public int CompareTo(Key other) => Hash != other.Hash ? Hash.CompareTo(other.Hash) : string.CompareOrdinal(Id, other.Id);
    }
}
