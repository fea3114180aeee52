using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The indexes of the owned volumes. They hold names, so a report that changes only a status edits none of them.</summary>
internal sealed record VolumeIndex
{
    internal static VolumeIndex Empty { get; } = new();

    private BTreeMap<Entry<NodeId>, bool> ByNode { get; init; } = BTreeMap<Entry<NodeId>, bool>.Empty;
    private BTreeMap<Entry<(ServiceId Service, int Slot)>, bool> ByUser { get; init; } = BTreeMap<Entry<(ServiceId, int)>, bool>.Empty;

    /// <summary>The volumes whose record names the node, in any role.</summary>
    internal IEnumerable<string> OnNode(NodeId node) => Under(ByNode, node);

    internal IEnumerable<string> UsedBy(VolumeUser user) => Under(ByUser, (user.ServiceId, user.Slot));

    internal IEnumerable<string> UsedBy(ServiceId service) =>
        ByUser.From(new((service, 0), "")).TakeWhile(entry => entry.Key.Owner.Service == service).Select(entry => entry.Key.Volume);

    internal bool IsUsedBy(string volume, ServiceId service, int slot) => ByUser.ContainsKey(new((service, slot), volume));

    internal VolumeIndex With(EntryChange<string, OwnedVolume> change)
    {
        var (name, before, after) = change;
        var byNode = Edit(ByNode, name, before?.Nodes ?? [], after?.Nodes ?? []);
        var byUser = ReferenceEquals(before?.Users, after?.Users) ? ByUser : Edit(ByUser, name, Users(before), Users(after));
        return byNode == ByNode && byUser == ByUser ? this : new() { ByNode = byNode, ByUser = byUser };
    }

    private static IEnumerable<(ServiceId, int)> Users(OwnedVolume? volume) => (volume?.Users ?? []).Select(u => (u.ServiceId, u.Slot));

    private static BTreeMap<Entry<T>, bool> Edit<T>(BTreeMap<Entry<T>, bool> map, string name, IEnumerable<T> before, IEnumerable<T> after)
        where T : IComparable<T>
    {
        map = before.Except(after).Aggregate(map, (edited, owner) => edited.Remove(new(owner, name)));
        return after.Except(before).Aggregate(map, (edited, owner) => edited.SetItem(new(owner, name), true));
    }

    private static IEnumerable<string> Under<T>(BTreeMap<Entry<T>, bool> map, T owner) where T : IComparable<T> => map.Count == 0
        ? []
        : map.From(new(owner, "")).TakeWhile(entry => entry.Key.Owner.CompareTo(owner) == 0).Select(entry => entry.Key.Volume);

    /// <summary>A node or a slot, and one of its volumes.</summary>
    internal readonly record struct Entry<T>(T Owner, string Volume) : IComparable<Entry<T>> where T : IComparable<T>
    {
        public int CompareTo(Entry<T> other) =>
            Owner.CompareTo(other.Owner) is var order and not 0 ? order : string.CompareOrdinal(Volume, other.Volume);
    }
}
