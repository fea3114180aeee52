namespace Orchestrator.Manager.State.Tables;

/// <summary>One kind of stored object: a table of the state. <see cref="StoredKinds"/> lists them all.</summary>
internal abstract class StoredKind
{
    /// <summary>The loops that wake when the table changes.</summary>
    internal StateParts Part { get; init; }

    /// <summary>Whether watchers, events and the audit trail get its changes.</summary>
    internal bool IsWatched { get; init; }

    internal abstract bool Differs(ClusterState a, ClusterState b);

    internal abstract IEnumerable<(object? Before, object? After)> Changes(ClusterState earlier, ClusterState now);

    internal abstract IEnumerable<SnapshotRecord> ToRecords(ClusterState state);

    /// <summary>Returns the state with the record's object; null if the record is of another kind.</summary>
    internal abstract ClusterState? Load(ClusterState state, SnapshotRecord record);
}

/// <inheritdoc/>
internal sealed class StoredKind<TKey, TValue> : StoredKind where TKey : IComparable<TKey> where TValue : class
{
    internal required Func<TValue, TKey> Key { get; init; }
    internal required Func<ClusterState, BTreeMap<TKey, TValue>> Get { get; init; }
    internal required Func<ClusterState, BTreeMap<TKey, TValue>, ClusterState> Set { get; init; }
    internal required Func<TValue, SnapshotRecord> ToRecord { get; init; }
    internal required Func<SnapshotRecord, TValue?> FromRecord { get; init; }

    internal override bool Differs(ClusterState a, ClusterState b) => !ReferenceEquals(Get(a), Get(b));

    internal override IEnumerable<(object? Before, object? After)> Changes(ClusterState earlier, ClusterState now) =>
        Get(now).ChangesSince(Get(earlier)).Select(change => ((object?)change.Before, (object?)change.After));

    internal override IEnumerable<SnapshotRecord> ToRecords(ClusterState state) => Get(state).Values.Select(ToRecord);

    internal override ClusterState? Load(ClusterState state, SnapshotRecord record) =>
        FromRecord(record) is { } value ? Set(state, Get(state).SetItem(Key(value), value)) : null;
}
