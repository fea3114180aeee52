using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>An operator's request for an owned volume.</summary>
internal abstract record VolumeCommand(string Name) : Command;

/// <summary>Moves a volume, with those that have to be on the same node. Naming the primary cancels a move.</summary>
internal sealed record MoveVolume(string Name, NodeId Node, long BytesPerSecond) : VolumeCommand(Name);

/// <summary>Gives up the data that tasks wait for, or forgets the copies that tasks have left behind.</summary>
internal sealed record AbandonVolume(string Name) : VolumeCommand(Name);

/// <summary>Ends the record of a volume that no service uses and whose primary was removed from the cluster.</summary>
internal sealed record ForgetVolume(string Name) : VolumeCommand(Name);

/// <summary>Asks the primary for a backup of the volume, and of the others in its group.</summary>
internal sealed record BackUpVolume(string Name) : VolumeCommand(Name)
{
    /// <summary>The backup may go on without the snapshots that have vanished.</summary>
    public bool? IsInit { get; init; }

    /// <summary>For a backup of a stack: its <see cref="BackupSetId"/>.</summary>
    public string? Set { get; init; }

    /// <summary>The other volumes of that backup. Those that are not ready are left out.</summary>
    public IReadOnlyList<string>? With { get; init; }
}

/// <summary>Asks the primary for a test restore.</summary>
internal sealed record VerifyVolume(string Name) : VolumeCommand(Name);

/// <summary>Asks for an epoch with the data of a backup.</summary>
/// <param name="Id">The restore's id, and the record's if the cluster does not know the volume.</param>
internal sealed record RestoreVolume(string Name, string Id, string Snapshot, NodeId? Node, VolumeBackupPolicy? From) : VolumeCommand(Name)
{
    /// <inheritdoc cref="VolumeRestoreRequest.SourceVolume"/>
    public string? SourceVolume { get; init; }

    /// <inheritdoc cref="VolumeRestoreRequest.With"/>
    public IReadOnlyList<RestorePart>? With { get; init; }

    internal IEnumerable<RestorePart> Parts() => [new(Name, Snapshot, SourceVolume), .. With ?? []];
}

/// <summary>Remembers that a repository has snapshots of the swarm.</summary>
/// <param name="Repository">Its <see cref="BackupRepository.Digest"/>.</param>
internal sealed record RecordSwarmBackup(string Repository) : LeaderCommand;

/// <summary>Asks for an epoch with the data of a standby copy, a kept copy or a node's plain volume.</summary>
/// <param name="Id">The record's id, if the cluster does not know the volume.</param>
internal sealed record PromoteVolume(string Name, string Id, NodeId? Node, string? Copy) : VolumeCommand(Name);

/// <summary>The epochs that a node knew when its session began, as far as they contradict the records.</summary>
internal sealed record AdoptVolumeEpochs(NodeId NodeId, IReadOnlyList<VolumeEpoch> Epochs) : LeaderCommand
{
    public IReadOnlyList<VolumeEpoch> Epochs { get; init => field = value ?? []; } = Epochs ?? [];
}

/// <summary>Stores the leader's decisions on volumes: all of them or, if a record has changed since they were planned, none.</summary>
/// <param name="Revision">The records' next revision.</param>
internal sealed record EditVolumes(IReadOnlyList<OwnedVolume> Volumes, string Revision) : LeaderCommand
{
    /// <summary>Each has the revision that it was planned for; a new record has none.</summary>
    public IReadOnlyList<OwnedVolume> Volumes { get; init => field = value ?? []; } = Volumes ?? [];
}

/// <summary>The reports of nodes on volumes in which they have a role.</summary>
internal sealed record ReportVolumes(IReadOnlyList<NodeVolumeReport> Reports) : LeaderCommand
{
    public IReadOnlyList<NodeVolumeReport> Reports { get; init => field = value ?? []; } = Reports ?? [];
}

/// <summary>An item of <see cref="ReportVolumes"/>.</summary>
internal sealed record NodeVolumeReport(NodeId NodeId, VolumeReport Report);
