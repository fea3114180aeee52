using System.Text.Json.Serialization;
using Orchestrator.Shared.Backups;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The primary's report on an <see cref="OwnedVolume"/>. Times are of the primary's clock, and are only shown.</summary>
public sealed record VolumeStatus
{
    /// <summary>The newest epoch whose data its primary has put in place.</summary>
    public ulong ActiveEpoch { get; init; }

    /// <summary>The epoch began with a volume that had no files.</summary>
    public bool BeganEmpty { get; init; }

    /// <summary>After a failover or a restore: the instant of the data with which the epoch began. Later writes are missing.</summary>
    public DateTimeOffset? DataFrom { get; init; }

    /// <summary>After a failover: the time at which the data was put in place. The lease that this node had granted was over.</summary>
    public DateTimeOffset? TakenOverAt { get; init; }

    /// <summary>After a failover: the first part of the standby copy that was found damaged, such as a path.</summary>
    public string? Damage { get; init; }

    /// <summary>After a failover to an intact copy: the digest of that copy, with which the former primary compares its data.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>Whether the volume has had a file that no deploy has sent. Null counts as true: the primary has not looked yet.</summary>
    public bool? IsWritten { get; init; }

    /// <summary>The primary has found the files of a database. It looks only in a stack's volume with copies or backups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasDatabase { get; init; }

    /// <summary>For a shared folder: a database's file that the primary has found in it.</summary>
    public string? DatabaseFile { get; init; }

    /// <summary>The server of a shared folder has stopped for the record's <see cref="OwnedVolume.Reset"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsServerStopped { get; init; }

    /// <summary>The data of a shared folder is in place, and its primary does not serve it yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsServerStarting { get; init; }

    /// <summary>The reason why that has failed so far. The primary goes on trying.</summary>
    public string? ServerError { get; init; }

    /// <summary>The <see cref="LeaseWaiver.EndedAt"/> of the record, once the containers depend on a lease again.</summary>
    public DateTimeOffset? LeasedAfter { get; init; }

    public VolumeFilesStatus? Files { get; init; }
    public long? SizeBytes { get; init; }
    public MoveProgress? Move { get; init; }

    /// <summary>From the node that downloads a snapshot, which need not be the primary.</summary>
    public DownloadProgress? Download { get; init; }

    /// <summary>
    /// The last time that a shared folder has grown beyond its disk's floor or its quota. Every node pauses the containers that could
    /// write it then, and resumes them when this is null.
    /// </summary>
    public DateTimeOffset? OvergrownAt { get; init; }
    public IReadOnlyList<StandbyStatus> Standbys { get; init => field = value ?? []; } = [];
    public BackupStatus? Backup { get; init; }

    /// <summary>The test restores. Its time is that of the last one that succeeded, and its snapshot the one that was restored.</summary>
    public BackupStatus? Verification { get; init; }

    /// <summary>The last time that a received copy differed from what its node had received.</summary>
    public CopyRepair? Repair { get; init; }

    /// <summary>The primary's data has gone back in time, and a standby has a newer copy. The volume is not active then.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool WentBack { get; init; }

    /// <summary>The reason why the primary cannot put the data in place, with what to do.</summary>
    public string? Error { get; init; }
}

/// <summary>The progress of a <see cref="VolumeMove"/>.</summary>
public sealed record MoveProgress
{
    public required ulong Number { get; init; }
    public long CopiedBytes { get; init; }
    public long TotalBytes { get; init; }

    /// <summary>Another copy ahead would not shorten the stop, so the tasks may stop now.</summary>
    public bool IsCaughtUp { get; init; }

    /// <summary>The target has the final copy on its disk, and it is verified. The primary no longer lets a container mount it.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The reason why the last attempt failed. The primary goes on trying.</summary>
    public string? Error { get; init; }

    /// <summary>The cause of <see cref="Error"/> is on the primary, so another target would not help.</summary>
    public bool IsBlocked { get; init; }
}

/// <summary>A received copy that was found damaged, and was sent again.</summary>
public sealed record CopyRepair
{
    public required NodeId Node { get; init; }
    public required DateTimeOffset At { get; init; }
}

/// <summary>The state of one standby copy.</summary>
public sealed record StandbyStatus
{
    public required NodeId Node { get; init; }

    /// <summary>The epoch of the newest instant that the standby has on its disk; 0: it has none.</summary>
    public ulong Epoch { get; init; }

    /// <summary>Orders the instants of an epoch without a clock.</summary>
    public ulong Sequence { get; init; }

    [JsonPropertyName("Instant")] public DateTimeOffset? SnapshotTime { get; init; }
    public string? Error { get; init; }

    /// <summary>Set if a copy has not fitted the standby's disk: the space that another node must have to do better.</summary>
    public StandbySpace? Needs { get; init; }
}

/// <summary>The free space for a standby copy.</summary>
public sealed record StandbySpace(long Bytes, long Inodes);

/// <summary>The result of a volume's last backups, or of its last test restores.</summary>
public sealed record BackupStatus
{
    /// <summary>The newest <see cref="OwnedVolume.BackupRequest"/> that has ended, well or not.</summary>
    public ulong Request { get; init; }

    /// <summary>The last <see cref="BackupSetId"/> for which the volume has taken its instant, ended its dump, or failed.</summary>
    public string? TakenSet { get; init; }

    /// <summary>The instant of the last backup that succeeded.</summary>
    [JsonPropertyName("Instant")] public DateTimeOffset? SnapshotTime { get; init; }

    public string? Snapshot { get; init; }

    /// <summary>A digest of the repository's name. The status says nothing about another repository.</summary>
    public string? Repository { get; init; }

    /// <summary>The hostname of the node that made the last snapshot.</summary>
    public string? Node { get; init; }

    /// <summary>The last snapshot, while the repository has vanished or has lost all snapshots of the volume.</summary>
    public string? MissingSnapshot { get; init; }

    /// <summary>The thing that the running work waits for, as a sentence.</summary>
    public string? Waiting { get; init; }

    /// <summary>The reason why old snapshots could not be removed after the last backup.</summary>
    public string? RetentionError { get; init; }

    /// <summary>The reason why the repository could not be read between two backups.</summary>
    public string? RepositoryError { get; init; }

    /// <summary>The time at which the primary first saw the policy. The schedule counts from it until a backup has succeeded.</summary>
    public DateTimeOffset? Since { get; init; }

    public BackupHistory? History { get; init; }

    /// <summary>The primary's verdict: the schedule's last time has passed by more than a grace period without a backup.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>The reason why the last attempt failed; null if it succeeded.</summary>
    public string? Error { get; init; }
}
