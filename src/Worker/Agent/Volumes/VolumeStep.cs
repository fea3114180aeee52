using System.Collections.Immutable;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The next action of a node for an owned volume.</summary>
internal enum VolumeStepKind
{
    /// <summary>The disk agrees with the record.</summary>
    None,

    /// <summary>Nothing can be done until something changes.</summary>
    Wait,

    /// <summary>The last step has failed, and the plan is asked again after a pause.</summary>
    Retry,

    /// <summary>Write the record to the disk.</summary>
    StoreRecord,

    /// <summary>Kill the containers that have mounted the data of an epoch that has passed, or data that is in the way.</summary>
    KillContainers,

    /// <summary>Give the local volume as it is, or a new one, to the epoch.</summary>
    Claim,

    /// <summary>Stage the received copy as the epoch's data.</summary>
    StageReceived,

    /// <summary>Stage a kept copy as the epoch's data.</summary>
    StageKept,

    /// <summary>Stage a downloaded backup as the epoch's data.</summary>
    StageBackup,

    /// <summary>Rename the staged data into place.</summary>
    Install,

    /// <summary>Remember that the epoch has been active here.</summary>
    StoreActive,

    /// <summary>Give the local volume another name.</summary>
    Retire,

    /// <summary>Leave the local volume as it is, without an owner.</summary>
    Release,

    /// <summary>Delete a volume without files.</summary>
    DiscardEmpty,

    /// <summary>Delete the source of a move, if its holder confirms.</summary>
    DiscardSource,

    /// <summary>Make a local volume with another name of the staged data.</summary>
    KeepStaged,

    /// <summary>Make a local volume with another name of the received copy.</summary>
    KeepReceived,

    /// <summary>Delete the received copy, if its holder confirms.</summary>
    DeleteReceived,

    /// <summary>Delete a received copy that has no files.</summary>
    DeleteEmptyCopy,

    /// <summary>Change the mark of a kept copy.</summary>
    MarkKept,

    /// <summary>Let the containers run without a lease.</summary>
    EndLease,

    /// <summary>The node has no role any more, and nothing is left to do.</summary>
    Forget,
}

/// <summary>An action with its arguments.</summary>
internal sealed record VolumeStep(VolumeStepKind Action)
{
    /// <summary>The local volume that is staged, discarded or marked.</summary>
    public string? Name { get; init; }

    public KeptCopy? Copy { get; init; }

    /// <summary>The received copy to delete.</summary>
    public RedundantCopy? Redundant { get; init; }

    /// <summary>The reason for a wait that needs an operator, with what to do.</summary>
    public string? Error { get; init; }

    /// <summary>The time after which the plan may decide otherwise although nothing has changed.</summary>
    public TimeSpan? WakeAfter { get; init; }
}

/// <summary>A node's knowledge of one owned volume, and what its disk has of it.</summary>
internal sealed record VolumeFacts
{
    public required string Name { get; init; }

    /// <summary>The newest record; null: it has vanished, or the node has no role in it any more.</summary>
    public required VolumeRole? Role { get; init; }

    public required VolumeState State { get; init; }
    public required DateTimeOffset Now { get; init; }

    /// <summary><see cref="State"/> has <see cref="Role"/>.</summary>
    public bool IsStored { get; init; }

    /// <summary>The node is in a planned stop.</summary>
    public bool IsStopping { get; init; }

    /// <summary>By the name of the kept or internal copy.</summary>
    public IReadOnlyDictionary<string, UnconfirmedCopy> Unconfirmed { get; init; } = ImmutableDictionary<string, UnconfirmedCopy>.Empty;

    public LocalVolume? Local { get; init; }
    public StoredVolume? Staged { get; init; }
    public bool HasCopy { get; init; }

    public bool CopyHasFiles { get; init; }

    /// <summary>Null: the received copy has no complete copy.</summary>
    public CopyMark? ReceivedCopy { get; init; }

    /// <summary>See <see cref="GroupPlan.HoldPromotion"/>.</summary>
    public IReadOnlyList<FailoverCopy?> FailoverCopies { get; init; } = [];

    /// <summary>The local volumes that are former copies of a volume with this name.</summary>
    public IReadOnlyList<VolumeView> Kept { get; init; } = [];

    /// <summary>The rest of the last lease that this node has granted as a standby.</summary>
    public TimeSpan Granted { get; init; }

    /// <summary>The lease of this node's own copy has not ended.</summary>
    public bool HoldsLease { get; init; }

    /// <summary>The reason why the download that the record wants has failed.</summary>
    public string? DownloadError { get; init; }

    /// <summary>Null unless that download runs.</summary>
    public DownloadProgress? Download { get; init; }

    /// <summary>See <see cref="AncestryPlan.FindNewer"/>.</summary>
    public IReadOnlyList<StandbyStatus> NewerCopies { get; init; } = [];

    internal bool WentBack => NewerCopies.Count > 0;

    internal bool IsDownloaded => State.Download is { } done && done.Key == RestoreDownloader.KeyOf(Role);

    /// <summary>The node is the primary, and has the epoch's data in place.</summary>
    internal bool IsActive => Role is { IsPrimary: true } role && Local?.Volume.Owner?.IsOf(role.Record) == true && !WentBack;

    /// <summary>The node is the primary, and the epoch's data was in place but is not any more.</summary>
    internal bool IsMissing =>
        Role is { IsPrimary: true, Record: var record } && !IsActive && (record.IsActive || State.ActiveEpoch == record.Epoch);

    /// <summary>The epoch's data is missing, and that of an earlier epoch is in its place.</summary>
    internal bool HasEarlierEpoch => IsMissing && Local?.Volume.Owner is { } owner && owner.Id == Role!.Record.Id
        && owner.Epoch < Role.Record.Epoch;

    internal bool IsRemoved => Role is { IsPrimary: true } role && !IsActive && State.RemovedEpoch == role.Record.Epoch;
}
