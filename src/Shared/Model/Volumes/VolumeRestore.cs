using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>
/// A restore, from its request until its data is in place. Its node downloads the snapshot while the tasks run. When all volumes of the
/// request are downloaded, the leader gives them a <see cref="VolumeReset"/>, which stops the tasks. A failed one stays until the next.
/// </summary>
public sealed record VolumeRestore
{
    /// <summary>The <see cref="Error"/> of a restore that a user has taken back.</summary>
    public const string Cancelled = "it was cancelled";

    /// <summary>The same for all volumes of one request.</summary>
    [JsonPropertyName("ID")] public required string Id { get; init; }

    /// <summary>Null: no task can run, so the primary of the next epoch downloads it.</summary>
    public NodeId? Node { get; init; }

    /// <summary>restic's snapshot, or <c>latest</c>.</summary>
    public required string Snapshot { get; init; }

    /// <summary>The volume of which the snapshot was made; null: this one.</summary>
    public string? SourceVolume { get; init; }

    public required VolumeBackupPolicy From { get; init; }

    /// <summary>The node has the snapshot's files on its disk, and has verified them.</summary>
    public bool IsDownloaded { get; init; }

    /// <summary>The reset has been requested. From here on, a node that fails goes on trying.</summary>
    public bool IsSwapping { get; init; }

    /// <summary>The reason why it has ended without a change of the volume.</summary>
    public string? Error { get; init; }

    /// <summary>The leader's time at which it saw the <see cref="Error"/>.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    [JsonIgnore]
    public bool IsCancelled => Error == Cancelled;

    /// <summary>The tasks still run on the former data.</summary>
    [JsonIgnore]
    public bool IsDownloading => !IsSwapping && Error is null;

    /// <summary>The reset that follows the download.</summary>
    public VolumeReset ToReset() => new() { Origin = new() { Kind = VolumeOriginKind.Restore, Snapshot = Snapshot }, Node = Node };
}

/// <summary>The progress of a restore's download.</summary>
/// <param name="Bytes">Those that are written. When all are, restic verifies them.</param>
/// <param name="TotalBytes">0 while restic still reads the repository's index.</param>
/// <param name="Steps">Grows whenever restic has read more data, also while it writes none.</param>
public sealed record DownloadProgress(long Bytes, long TotalBytes, long Steps);

/// <summary>A further volume of a restore, with its snapshot of the same instant.</summary>
/// <param name="SourceVolume">The volume of which the snapshot was made; null: this one.</param>
public sealed record RestorePart(string Name, string Snapshot, string? SourceVolume = null);
