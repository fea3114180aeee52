using System.Text.Json.Serialization;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>
/// The cluster's record of a local volume that belongs to slots. In each epoch one node, the primary, may write it. The leader decides the
/// members here; nodes report <see cref="Status"/>. src/Manager/Volumes/README.md has the protocol.
/// </summary>
public sealed record OwnedVolume
{
    /// <summary>With its template filled in. It is the volume's name on the primary.</summary>
    public required string Name { get; init; }

    /// <summary>Tells this record from an earlier one with the same name, whose copies nodes may still have.</summary>
    [JsonPropertyName("ID")] public required string Id { get; init; }

    /// <summary>Begins at 1, and grows whenever the primary changes or its data is replaced.</summary>
    public required ulong Epoch { get; init; }

    public required NodeId Primary { get; init; }
    public required VolumeOrigin Origin { get; init; }

    /// <summary>The slots whose tasks mount it. Empty after their services were removed: the record stays with the data.</summary>
    public IReadOnlyList<VolumeUser> Users { get; init => field = value ?? []; } = [];

    /// <summary>Null: no service mounts it as a shared folder.</summary>
    public VolumeShare? Share { get; init; }

    /// <summary>The services that have ever had it as a shared folder. The former nodes of their slots no longer count.</summary>
    public IReadOnlyList<ServiceId> SharedWith { get; init => field = value ?? []; } = [];

    public VolumePolicy Policy { get => field ?? new(); init; } = new();

    /// <summary>The mount's labels and driver options, with which another node creates the volume.</summary>
    public VolumeOptions? Options { get; init; }

    /// <summary>Null unless its users mount it for a path of their project.</summary>
    public VolumeFiles? Files { get; init; }

    /// <summary>Changes with every write. The leader's edit applies only to the revision that it was planned for.</summary>
    public string? Revision { get; init; }

    public VolumeMove? Move { get; init; }

    /// <summary>The last <see cref="VolumeMove.Number"/> that was used.</summary>
    public ulong LastMove { get; init; }

    public VolumeReset? Reset { get; init; }
    public VolumeRestore? Restore { get; init; }
    public PrimaryLoss? Loss { get; init; }

    /// <summary>Set while a primary that is up gets no lease, because its disk has failed and another node is to take over.</summary>
    public DateTimeOffset? LeaseRevokedAt { get; init; }

    /// <summary>Null: leases have the length <see cref="FailoverPolicy.MaxLease"/>.</summary>
    public ShortLease? ShortLease { get; init; }

    /// <summary>Set while the primary may write without a lease, although it has standbys.</summary>
    public LeaseWaiver? LeaseWaiver { get; init; }

    public IReadOnlyList<NodeId> Standbys { get; init => field = value ?? []; } = [];

    /// <summary>A change has lowered the copies without consent. The former number stays until this time.</summary>
    public DateTimeOffset? CopiesKeptUntil { get; init; }

    /// <summary>The standbys that are up, but on which the scheduler could not place the volume's writers.</summary>
    public IReadOnlyList<NodeId> UnfitStandbys { get; init => field = value ?? []; } = [];

    /// <summary>The planned stops that standbys know of, and that have come after their copies.</summary>
    public IReadOnlyList<KnownStop> KnownStops { get; init => field = value ?? []; } = [];

    /// <summary>The nodes that have to retire a copy, or still keep a retired one.</summary>
    public IReadOnlyList<FormerCopy> FormerCopies { get; init => field = value ?? []; } = [];

    /// <summary>Grows with each <c>volume backup</c>. The primary makes a backup while its status has a lower number.</summary>
    public ulong BackupRequest { get; init; }

    /// <summary>The <see cref="BackupSetId"/> of the last <see cref="BackupRequest"/>; null: that was not for a stack.</summary>
    public string? BackupSet { get; init; }

    /// <summary>The last <see cref="BackupRequest"/> that may go on without the snapshots that have vanished.</summary>
    public ulong? InitRequest { get; init; }

    /// <summary>Grows with each <c>volume verify</c>.</summary>
    public ulong? VerifyRequest { get; init; }

    public VolumeStatus Status { get => field ?? new(); init; } = new();

    /// <summary>The primary has the data of this epoch in place, so tasks may start.</summary>
    [JsonIgnore]
    public bool IsActive => Status.ActiveEpoch == Epoch;

    /// <summary>A restore has been requested, and has neither failed nor put its data in place.</summary>
    [JsonIgnore]
    public bool IsRestoring => Restore is { IsDownloading: true }
        || (Reset is { } reset ? reset.Origin.Kind == VolumeOriginKind.Restore : Origin.Kind == VolumeOriginKind.Restore && !IsActive);

    /// <summary>Some service mounts it, as a user or as a shared folder.</summary>
    [JsonIgnore]
    public bool IsUsed => Users.Count > 0 || Share is not null;

    [JsonIgnore]
    public IEnumerable<ServiceId> Services => Users.Select(user => user.ServiceId).Union(Share?.Services ?? []);

    /// <summary>Null: it is external, or was not made by a deploy.</summary>
    [JsonIgnore]
    public string? Stack => Options?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) is { Length: > 0 } stack ? stack : null;

    /// <summary>Its <see cref="Restore"/> reads the repository of another stack, which its own deployers must not see.</summary>
    [JsonIgnore]
    public bool IsBeingFilled => Origin.FilledFrom is not null && Restore?.SourceVolume == Origin.FilledFrom;

    /// <summary>Its containers are frozen whenever the primary has no lease.</summary>
    [JsonIgnore]
    public bool NeedsLease => Standbys.Count > 0 && LeaseWaiver is not { EndedAt: null };
}

/// <summary>A slot that mounts a volume.</summary>
public sealed record VolumeUser([property: JsonPropertyName("ServiceID")] ServiceId ServiceId, int Slot);

/// <summary>A standby's word that a node has begun a planned stop, which no leader may have heard.</summary>
/// <param name="Stopped">The standby itself, or the primary.</param>
public sealed record KnownStop(NodeId Standby, NodeId Stopped);

/// <summary>The kinds of <see cref="VolumeOrigin"/>.</summary>
[JsonNames]
public enum VolumeOriginKind
{
    /// <summary>The node's volume of this name as it is, or a new one.</summary>
    [JsonStringEnumMemberName("existing")] Existing,

    /// <summary>The node's received copy, which must be the final copy of the epoch before.</summary>
    [JsonStringEnumMemberName("move")] Move,

    /// <summary>The node's standby copy, or <see cref="VolumeOrigin.Copy"/>. Later writes of the former primary are missing.</summary>
    [JsonStringEnumMemberName("failover")] Failover,

    /// <summary>A new volume: the data was given up.</summary>
    [JsonStringEnumMemberName("empty")] Empty,

    [JsonStringEnumMemberName("restore")] Restore,

    /// <summary>The volume of a primary that has left the cluster, and whose host has joined again as another node.</summary>
    [JsonStringEnumMemberName("rejoin")] Rejoin,
}

/// <summary>The source of the data with which an epoch begins.</summary>
public sealed record VolumeOrigin
{
    public required VolumeOriginKind Kind { get; init; }

    /// <summary>For a restore: restic's snapshot, or <c>latest</c>.</summary>
    public string? Snapshot { get; init; }

    /// <summary>For a restore with which a deploy has made the volume: the other stack's volume.</summary>
    public string? FilledFrom { get; init; }

    /// <summary>For a failover: the leader's time of its decision, when its own lease for the former primary had ended.</summary>
    public DateTimeOffset? FencedAt { get; init; }

    /// <summary>For a failover: an operator has asked for it with <c>volume promote</c>.</summary>
    public bool IsRequested { get; init; }

    /// <summary>For a requested failover: the node's local volume that takes over. Null: its standby copy.</summary>
    public string? Copy { get; init; }

    /// <summary>No task had written the volume when its former primary last reported.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool WasUnwritten { get; init; }

    /// <summary>For a failover to a standby copy: the former primary.</summary>
    public NodeId? From { get; init; }

    /// <summary>That node has found its data equal to the copy that has taken over.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool LostNothing { get; init; }

    /// <summary>That node has gone on writing after the failover, as a replaced manager in a partition does.</summary>
    public LateWrites? LateWrites { get; init; }

    /// <summary>For a move with <see cref="VolumeMove.LeavesFullDisk"/>.</summary>
    public FullDiskMove? FullDisk { get; init; }
}

/// <summary>The last write in a former primary's copy, and the time at which that node has found it. Both are by its clock.</summary>
public sealed record LateWrites(DateTimeOffset Until, DateTimeOffset FoundAt);

/// <summary>The source of a move off a full disk, and the leader's time at which the move ended.</summary>
public sealed record FullDiskMove(NodeId Node, DateTimeOffset At);

/// <summary>The change of a volume's primary while both nodes are up.</summary>
public sealed record VolumeMove
{
    /// <summary>Grows with each move, and with each return from <see cref="IsFinal"/>. Reports for another number are void.</summary>
    public required ulong Number { get; init; }

    public required NodeId Target { get; init; }

    /// <summary>All tasks of the volume have ended and none starts. The primary sends the rest, and both sides verify it.</summary>
    public bool IsFinal { get; init; }

    /// <summary>A limit for the copies before the final one; 0: none.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>An operator chose the target. Else the leader may choose another one.</summary>
    public bool IsRequested { get; init; }

    /// <summary>The leader has begun it, because a task kept failing on the primary's full disk. It gets no other target.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool LeavesFullDisk { get; init; }

    /// <summary>The copy has caught up and the replacements are prepared, so the tasks on the primary stop.</summary>
    public bool IsStopping { get; init; }

    /// <summary>The tasks return to the primary. The move ends when none is left on the target.</summary>
    public bool IsCancelled { get; init; }

    /// <summary>The leader's time since which the target is down, or the copy or the replacements fail there.</summary>
    public DateTimeOffset? FailingSince { get; init; }

    /// <summary>The target has failed, so the tasks run on the primary: until this time, and until a copy has caught up.</summary>
    public DateTimeOffset? StalledUntil { get; init; }

    /// <summary>It has stalled without a failure: a task has ended during the copy ahead, and restarts on the primary.</summary>
    public bool IsRestart { get; init; }

    /// <summary>Earlier targets, oldest first. They are chosen last.</summary>
    public IReadOnlyList<NodeId> FailedTargets { get; init => field = value ?? []; } = [];
}

/// <summary>A request for an epoch with other data. The epoch begins when the volume's tasks have ended.</summary>
public sealed record VolumeReset
{
    public required VolumeOrigin Origin { get; init; }

    /// <summary>Null: the leader chooses the next primary.</summary>
    public NodeId? Node { get; init; }

    /// <summary>For a restore: the repository.</summary>
    public VolumeBackupPolicy? From { get; init; }
}

/// <summary>The leader's note that a primary with standbys is down, or that its lease is revoked. It gets no lease after that.</summary>
public sealed record PrimaryLoss
{
    public required DateTimeOffset NoticedAt { get; init; }

    /// <summary>The node's own <see cref="NodeStatus.SilentSince"/>. If that differs, the node was back in between.</summary>
    public DateTimeOffset? SilentSince { get; init; }
}

/// <summary>The kinds of <see cref="FormerCopy"/>.</summary>
[JsonNames]
public enum FormerCopyKind
{
    /// <summary>The source of a move. The next epoch has all its writes, so it is deleted after a time.</summary>
    [JsonStringEnumMemberName("source")] Source,

    /// <summary>It may have writes that no other copy has. Only an operator deletes it, unless its node finds none.</summary>
    [JsonStringEnumMemberName("diverged")] Diverged,

    /// <summary>A standby copy or the target of a cancelled move. It is deleted if another copy has all its writes.</summary>
    [JsonStringEnumMemberName("replica")] Received,
}

/// <summary>A copy of a volume that is no longer in use.</summary>
public sealed record FormerCopy
{
    public required NodeId Node { get; init; }
    public required ulong Epoch { get; init; }
    public required FormerCopyKind Kind { get; init; }

    /// <summary>
    /// The local volume that the node has made of it; null until the node has reported that. The volume's own name: a task has left the
    /// data there under "volume-data local". Nodes are not sent such an entry, so nothing touches that data.
    /// </summary>
    public string? KeptAs { get; init; }

    /// <summary>
    /// For a received copy of data that was replaced: the former primary. The received copy is deleted only when that node has kept its own
    /// copy.
    /// </summary>
    public NodeId? CoveredBy { get; init; }

    /// <summary>
    /// For the received copy of a standby that was out of reach: the last copy that the primary descends from. A later one is kept, because
    /// the primary's disk may have gone back in time.
    /// </summary>
    public ulong? CoveredSequence { get; init; }

    /// <summary>
    /// The start of the last task that had used a volume of the group. No task has run between two copies with the same time, so they are
    /// of one instant. Only the leader sets it; null: it is not known.
    /// </summary>
    public DateTimeOffset? LastTaskStart { get; init; }
}
