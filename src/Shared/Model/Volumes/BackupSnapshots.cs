using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>
/// A run of epochs in which a volume's data continued. It goes on over moves, and ends with a failover, a restore, or when the data is
/// given up. Retention counts within one history, so new data never pushes out the snapshots of the data before it.
/// </summary>
public sealed record BackupHistory
{
    private const int TimeDigits = 12, IdLength = 20;

    /// <summary>
    /// The time of its start, and random digits: a cluster that was restored from a backup uses the same epochs again. Releases before
    /// 0.13.0 have only the random ones.
    /// </summary>
    [JsonPropertyName("ID")] public required string Id { get; init; }

    /// <summary>The last epoch that is known to belong to it.</summary>
    public ulong Epoch { get; init; }

    public bool BeganEmpty { get; init; }

    public static string CreateId(DateTimeOffset start) => string.Create(
        CultureInfo.InvariantCulture,
        $"{start.ToUnixTimeMilliseconds():x12}{RandomNumberGenerator.GetHexString(IdLength - TimeDigits, lowercase: true)}");

    /// <summary>Null if the id has no time. Anybody who can write to a repository can have chosen it.</summary>
    public static DateTimeOffset? FindStart(string id) => id.Length == IdLength
        && long.TryParse(id.AsSpan(0, TimeDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var time)
        && time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(time)
            : null;
}

/// <summary>The things by which a volume knows its own snapshots.</summary>
/// <param name="Source">See <see cref="BackupSnapshot.Source"/>. A cluster that was restored for a rehearsal has the same one.</param>
public sealed record BackupLineage(string Source)
{
    /// <summary>The id of the history in which the volume has last made backups, or is to make them.</summary>
    public string? History { get; init; }

    /// <summary>The beginning of the id of its last snapshot, which may be of the history before.</summary>
    public string? Snapshot { get; init; }

    /// <summary>The volume's node is up with the data of that history, so no other history can be its continuation.</summary>
    public bool IsLive { get; init; }

    public static BackupLineage From(string source, BackupStatus? status) =>
        new(source) { History = status?.History?.Id, Snapshot = status?.Snapshot };

    /// <summary>The newest complete snapshot that the volume has made; null if it has made none.</summary>
    /// <param name="all">The oldest first.</param>
    public BackupSnapshot? FindNewest(IReadOnlyList<BackupSnapshot> all)
    {
        var complete = all.Where(one => !one.IsIncomplete && one.Source == Source).ToList();
        var former = Snapshot is null ? null : complete.Find(one => one.Id.StartsWith(Snapshot, StringComparison.Ordinal))?.History;
        return complete.FindLast(one => one.History == History) ?? complete.FindLast(one => one.History == former);
    }
}

/// <summary>A snapshot that orch has made in a restic repository.</summary>
public sealed record BackupSnapshot
{
    public const string DumpFile = "dump";

    /// <summary>The only file in the snapshot of an empty volume, because restic refuses a snapshot without any.</summary>
    public const string Placeholder = ".orch-empty";

    [JsonPropertyName("ID")] public required string Id { get; init; }

    /// <summary>The name of its volume.</summary>
    public string Volume { get => field ?? ""; init; } = "";

    /// <summary>The instant of the data.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>Set if a wrong clock has given an earlier snapshot a later time: an instant after that one.</summary>
    public DateTimeOffset? SortedAt { get; init; }

    /// <summary>Its place among the snapshots of its name, in the order in which they were made.</summary>
    [JsonIgnore] public DateTimeOffset Order => SortedAt ?? Time;

    /// <summary>The id of the volume's record, or of the swarm. It tells apart the clusters that share a repository.</summary>
    public string Source { get => field ?? ""; init; } = "";

    /// <summary>The id of its <see cref="BackupHistory"/>.</summary>
    public string History { get => field ?? ""; init; } = "";

    /// <summary>The same for all snapshots of one backup of a stack. Those from before 0.15.0 have none.</summary>
    public string? Set { get; init; }

    /// <summary>Its history began without data.</summary>
    public bool BeganEmpty { get; init; }

    /// <summary>The volume had no files. A restore leaves the <see cref="Placeholder"/> out.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>restic could not read some files.</summary>
    public bool IsIncomplete { get; init; }

    /// <summary>It was made on request, so no period counts it.</summary>
    public bool IsRequested { get; init; }

    /// <summary>It has the output of a command as its only file, <see cref="DumpFile"/>.</summary>
    public bool IsDump { get; init; }

    /// <summary>For the swarm: a digest of the parts of its state whose change outdates a backup.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>The hostname of the node that made it.</summary>
    public string Node { get => field ?? ""; init; } = "";

    /// <summary>0 for a dump, whose size is not known when its snapshot begins.</summary>
    public long SizeBytes { get; init; }

    /// <summary>The size without the holes of sparse files; null if it is not known.</summary>
    public long? StoredBytes { get; init; }

    /// <summary>The owner and mode of the top folder, which restic does not keep: <c>999:999:700</c>.</summary>
    public string Root { get => field ?? ""; init; } = "";

    /// <summary>The image of the project's files that the volume had. Only the node that restores the snapshot needs it.</summary>
    [JsonIgnore] public string? Files { get; init; }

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

    /// <summary>The <see cref="BackupSnapshot.Source"/> of this cluster's own snapshots, if it knows their volume.</summary>
    public string? Source { get; init; }

    /// <summary>Null if the cluster does not know the volume.</summary>
    public BackupLineage? Lineage { get; init; }

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<BackupSnapshot> Snapshots { get; init => field = value ?? []; } = [];

    public BackupLineage? FindLineage() => Lineage ?? (Source is null ? null : new(Source));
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

/// <summary>A manager's request to a node: list the snapshots of a volume, or read a file in one of them.</summary>
public sealed record SnapshotListRequest(string Name, BackupAccess Access)
{
    /// <summary>The snapshot to read. In a list, the beginning of an id, whose volume then takes the place of the name.</summary>
    public string? Snapshot { get; init; }

    /// <summary>The file or folder to read.</summary>
    public string? Path { get; init; }
}
