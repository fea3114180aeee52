using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.State.Tables;

/// <summary>Edits of maps that serve as indexes. An index has no entry for nothing, so equal contents give equal indexes.</summary>
internal static class BTreeEdits
{
    /// <summary>Adds to the key's count, and removes a count of zero.</summary>
    internal static BTreeMap<TKey, int> AddCount<TKey>(this BTreeMap<TKey, int> counts, TKey key, int change, EditBatch? batch)
        where TKey : IComparable<TKey>
    {
        var count = counts.GetValueOrDefault(key) + change;
        Invariant.Assert(count >= 0, "an index counts only what was added to it");
        return count == 0 ? counts.Remove(key, batch) : counts.SetItem(key, count, batch);
    }

    /// <summary>Sets the key, or removes it if the value is null.</summary>
    internal static BTreeMap<TKey, TValue> SetOrRemove<TKey, TValue>(
        this BTreeMap<TKey, TValue> map, TKey key, TValue? value, EditBatch? batch = null)
        where TKey : IComparable<TKey> where TValue : class =>
        value is null ? map.Remove(key, batch) : map.SetItem(key, value, batch);
}
