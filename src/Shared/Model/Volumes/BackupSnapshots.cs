using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>
/// A run of epochs in which a volume's data continued. It goes on over moves and failovers, and ends when the data is given up or
/// replaced by a restore. Retention counts within one history, so new data never pushes out the snapshots of the data before it.
/// </summary>
public sealed record BackupHistory
{
    /// <summary>Random, because a cluster that was restored from a backup uses the same epochs again.</summary>
    [JsonPropertyName("ID")] public required string Id { get; init; }

    /// <summary>The last epoch that is known to belong to it.</summary>
    public ulong Epoch { get; init; }

    public bool BeganEmpty { get; init; }
}

/// <summary>A snapshot that orch has made in a restic repository.</summary>
public sealed record BackupSnapshot
{
    [JsonPropertyName("ID")] public required string Id { get; init; }

    /// <summary>The instant of the data.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>The id of the volume's record, or of the swarm. It tells apart the clusters that share a repository.</summary>
    public string Source { get => field ?? ""; init; } = "";

    /// <summary>The id of its <see cref="BackupHistory"/>.</summary>
    public string History { get => field ?? ""; init; } = "";

    /// <summary>Its history began without data.</summary>
    public bool BeganEmpty { get; init; }

    /// <summary>restic could not read some files.</summary>
    public bool IsIncomplete { get; init; }

    /// <summary>The hostname of the node that made it.</summary>
    public string Node { get => field ?? ""; init; } = "";

    public long SizeBytes { get; init; }

    /// <summary>The owner and mode of the top folder, which restic does not keep: <c>999:999:700</c>.</summary>
    public string Root { get => field ?? ""; init; } = "";

    /// <summary>The id as restic prints it.</summary>
    [JsonIgnore]
    public string ShortId => Id[..Math.Min(8, Id.Length)];
}

/// <summary>The response of <c>GET /orch/volumes/{name}/snapshots</c>.</summary>
public sealed record BackupSnapshotList
{
    public required string Repository { get; init; }

    /// <summary>The node that has read the repository.</summary>
    [JsonPropertyName("NodeID")] public required NodeId NodeId { get; init; }

    public required string Hostname { get; init; }

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<BackupSnapshot> Snapshots { get; init => field = value ?? []; } = [];
}

/// <summary>A repository with the content of the secrets that open it.</summary>
public sealed record BackupAccess
{
    public required string Repository { get; init; }
    public required byte[] Password { get; init; }

    /// <summary>Lines <c>NAME=VALUE</c>.</summary>
    public byte[] Env { get => field ?? []; init; } = [];

    /// <summary>Without the secrets.</summary>
    public override string ToString() => Repository;
}

/// <summary>A manager's request to a node: list the snapshots of a volume.</summary>
public sealed record SnapshotListRequest(string Name, BackupAccess Access);
