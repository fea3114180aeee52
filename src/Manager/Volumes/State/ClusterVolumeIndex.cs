using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The ids of the cluster volumes by their names, groups and secrets, and by the nodes on which they are published.</summary>
internal sealed record ClusterVolumeIndex
{
    private enum KeyKind
    {
        Name,
        Group,
        Secret,
        Node,
    }

    internal static ClusterVolumeIndex Empty { get; } = new();

    private BTreeMap<Key, bool> Entries { get; init; } = BTreeMap<Key, bool>.Empty;

    internal string? Named(string name) => Under(KeyKind.Name, name).FirstOrDefault();

    internal IEnumerable<string> InGroup(string group) => Under(KeyKind.Group, group);

    internal IEnumerable<string> UsingSecret(string name) => Under(KeyKind.Secret, name);

    internal IEnumerable<string> PublishedOn(NodeId node) => Under(KeyKind.Node, node.Value);

    internal ClusterVolumeIndex With(EntryChange<string, StoredClusterVolume> change)
    {
        var (before, after) = (KeysOf(change.Before), KeysOf(change.After));
        var entries = before.Except(after).Aggregate(Entries, (map, key) => map.Remove(key));
        return new() { Entries = after.Except(before).Aggregate(entries, (map, key) => map.SetItem(key, true)) };
    }

    private static List<Key> KeysOf(StoredClusterVolume? volume) => volume is null ? [] :
    [
        new(KeyKind.Name, volume.Name, volume.Id), new(KeyKind.Group, volume.Spec.Group, volume.Id),
        .. volume.Spec.Secrets.Select(secret => new Key(KeyKind.Secret, secret.Secret, volume.Id)),
        .. volume.Publications.Select(publication => new Key(KeyKind.Node, publication.NodeId.Value, volume.Id)),
    ];

    private IEnumerable<string> Under(KeyKind kind, string value) => Entries.From(new(kind, value, "")).Select(entry => entry.Key)
        .TakeWhile(key => key.Kind == kind && key.Value == value).Select(key => key.Id);

    private readonly record struct Key(KeyKind Kind, string Value, string Id) : IComparable<Key>
    {
        public int CompareTo(Key other) => Kind != other.Kind ? (int)Kind - (int)other.Kind
            : string.CompareOrdinal(Value, other.Value) is var order and not 0 ? order
            : string.CompareOrdinal(Id, other.Id);
    }
}

/// <summary>A cluster volume, and a task that has it and has not ended.</summary>
internal readonly record struct AttachedTaskKey(string Volume, TaskId Task) : IComparable<AttachedTaskKey>
{
    public int CompareTo(AttachedTaskKey other) =>
        string.CompareOrdinal(Volume, other.Volume) is var order and not 0 ? order : Task.CompareTo(other.Task);
}
