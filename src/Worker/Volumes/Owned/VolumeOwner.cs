using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>The cluster's record and the epoch whose data a local volume holds. It is stored with the data, and vanishes with it.</summary>
internal sealed record VolumeOwner(string Id, ulong Epoch)
{
    public bool BeganEmpty { get; init; }
    public DateTimeOffset? DataFrom { get; init; }

    /// <summary>The former primary had written nothing from <see cref="DataFrom"/> to this time.</summary>
    public DateTimeOffset? UnchangedUntil { get; init; }

    public DateTimeOffset? TakenOverAt { get; init; }

    /// <summary>For earlier epochs, the copy with which the next one began. The data has all writes of those copies.</summary>
    public IReadOnlyList<VolumeAncestor> Ancestors { get; init => field = value ?? []; } = [];

    /// <summary>For each node, the last copy of this data that it was sent.</summary>
    public IReadOnlyList<VolumeAncestor> Sent { get; init => field = value ?? []; } = [];

    /// <summary>The epoch was active before the data got this mark, so <see cref="Sent"/> lacks the copies until then.</summary>
    public bool IsReclaimed { get; init; }

    /// <summary>See <see cref="VolumeStatus.Damage"/>.</summary>
    public string? Damage { get; init; }

    /// <summary>See <see cref="VolumeStatus.Fingerprint"/>.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>After a failover: the node had read all of the standby copy from its disk before a task could write it.</summary>
    public bool WasRead { get; init; }

    internal bool IsOf(OwnedVolume record) => Id == record.Id && Epoch == record.Epoch;
}

/// <summary>A copy from which the data descends.</summary>
internal sealed record VolumeAncestor(ulong Epoch, ulong Sequence, [property: JsonPropertyName("Instant")] DateTimeOffset SnapshotTime)
{
    /// <summary>If set, a later copy of the epoch on that node is of another history.</summary>
    public NodeId? Node { get; init; }
}

/// <summary>Marks a local volume as a former copy of an owned one. Prunes leave it.</summary>
/// <param name="Volume">The owned volume's name.</param>
/// <param name="Epoch">Zero: the data was in the way, and never belonged to the record.</param>
internal sealed record KeptCopy(string Volume, string Id, ulong Epoch, FormerCopyKind Kind)
{
    /// <summary>For the source of a move: the time at which this node learnt that the next epoch is active.</summary>
    public DateTimeOffset? ReplacedAt { get; init; }

    /// <summary>After a failover: whether the data that has taken over is proved to have all of it. Null: that is open.</summary>
    public bool? IsEqual { get; init; }

    /// <summary>After a failover: the end of its writes. Null: the copy has not been searched for that.</summary>
    public LateWrites? Writes { get; init; }
}

/// <summary>The local volume with an owned volume's name.</summary>
/// <param name="Mounted">The containers that have it mounted.</param>
internal sealed record LocalVolume(StoredVolume Volume, bool IsEmpty, IReadOnlyList<string> Mounted);
