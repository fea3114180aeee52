using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// A volume for which the node is the primary, a move's target, a standby or a restore's node, or of which it has a former copy.
/// </summary>
public sealed record VolumeAssignment
{
    /// <summary>A node is not sent the record again because only its status has changed.</summary>
    public required OwnedVolume Volume { get; init; }

    /// <summary>The cluster ports of the record's other nodes, <c>host:port</c> by node id.</summary>
    public IReadOnlyDictionary<string, string>? Addresses { get; init; }

    /// <summary>For the primary of a volume with backups: the secrets that the policy names. They stay in memory.</summary>
    public AssignedPayload? BackupPassword { get; init; }

    public AssignedPayload? BackupEnv { get; init; }

    /// <summary>For the node that downloads <see cref="OwnedVolume.Restore"/>: its repository. The secrets stay in memory.</summary>
    public BackupAccess? RestoreAccess { get; init; }

    /// <summary>For the primary of a shared folder: the folder belongs to a preview, so it stops growing at the disk's floor.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsOfPreview { get; init; }

    /// <summary>For the primary of a volume with backups: the stack's databases that a backup takes before it.</summary>
    public IReadOnlyList<DatabaseBackup>? EarlierBackups { get; init; }
}

/// <summary>The backups of a database's volume, as far as the other volumes of its stack wait for them.</summary>
public sealed record DatabaseBackup(string Volume)
{
    public string? Schedule { get; init; }

    /// <summary>The set of a request that has not ended.</summary>
    public string? RequestedSet { get; init; }

    /// <inheritdoc cref="BackupStatus.TakenSet"/>
    public string? TakenSet { get; init; }
}

/// <summary>A node's report on a volume. The leader ignores what the node's role in the record's present epoch does not cover.</summary>
public sealed record VolumeReport : IWritesEmpty
{
    public required string Name { get; init; }

    /// <summary>With <see cref="Epoch"/>, names the record that the node had.</summary>
    public required string Id { get; init; }

    public required ulong Epoch { get; init; }

    /// <summary>From the primary.</summary>
    public VolumeStatus? Status { get; init; }

    /// <summary>From the node of a restore: the record's restore with the result of its download.</summary>
    public VolumeRestore? Restore { get; init; }

    /// <summary>From the node of a restore, while it downloads.</summary>
    public DownloadProgress? Download { get; init; }

    /// <summary>From a former primary.</summary>
    public LateWrites? LateWrites { get; init; }

    /// <summary>From the primary: an operator has removed the volume there. The record ends, or an empty epoch begins.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>
    /// The copies that the node keeps of this volume, with <see cref="FormerCopy.KeptAs"/>. It has retired all that the record listed for
    /// it, and those that are missing here are deleted. Null: it has not got that far.
    /// </summary>
    public IReadOnlyList<FormerCopy>? FormerCopies { get; init; }

    /// <summary>From a former primary: its kept copy has the <see cref="VolumeStatus.Fingerprint"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasEqualCopy { get; init; }

    /// <summary>From a standby: the nodes of its <see cref="OwnedVolume.KnownStops"/>. Null: the record has them already.</summary>
    public IReadOnlyList<NodeId>? StoppedNodes { get; init; }

    /// <summary>An empty list says that none is left.</summary>
    bool IWritesEmpty.WritesEmpty(object collection) => true;
}
