using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model;

/// <summary>
/// Body of <c>POST /orch/swarm/backup</c>: the passphrase or key that seals the backup. The response is the backup. Exactly one member is
/// given.
/// </summary>
public sealed record SwarmBackupRequest
{
    public string? Passphrase { get; init; }

    /// <summary>A public key in PEM. Only its private key opens the backup.</summary>
    public string? Key { get; init; }

    /// <summary>Without the passphrase.</summary>
    public override string ToString() => "backup";
}

/// <summary>Body of <c>POST /orch/swarm/restore</c>.</summary>
public sealed record SwarmRestoreRequest
{
    public const int MaxBackupBytes = 256 << 20;

    /// <summary>The refusal of every release, by which a client knows that another passphrase is worth a try.</summary>
    public const string WrongPassphrase = "the passphrase is wrong";

    /// <summary>The backup's bytes, in base64.</summary>
    public byte[] Backup { get; init => field = value ?? []; } = [];

    /// <summary>The passphrase that sealed the backup.</summary>
    public string? Passphrase { get; init; }

    /// <summary>The private key, in PEM, whose public key sealed the backup.</summary>
    public string? Key { get; init; }

    public string? ListenAddr { get; init; }
    public string? AdvertiseAddr { get; init; }
    public string? DataPathAddr { get; init; }

    /// <summary>Without the secrets.</summary>
    public override string ToString() => $"restore of {Backup.Length} bytes";
}

/// <summary>Response of <c>POST /orch/swarm/restore</c>.</summary>
public sealed record SwarmRestoreReply
{
    [JsonPropertyName("NodeID")] public string NodeId { get => field ?? ""; init; } = "";

    /// <summary>The time at which the backup was made.</summary>
    public DateTimeOffset Created { get; init; }

    /// <summary>The host name of the former manager whose id and labels this node has; empty: it is a new node.</summary>
    public string Replaces { get => field ?? ""; init; } = "";

    public int Services { get; init; }
    public int Secrets { get; init; }
    public int Configs { get; init; }
    public int Networks { get; init; }

    /// <summary>The address at which the workers look for this manager.</summary>
    public string Addr { get => field ?? ""; init; } = "";

    /// <summary>The workers in the backup.</summary>
    public int Workers { get; init; }

    /// <summary>The volumes that have backups.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>Those of <see cref="Volumes"/> whose backups are dumps.</summary>
    public IReadOnlyList<string> Dumps { get; init => field = value ?? []; } = [];

    /// <summary>Those that the restore of another one brings back too, because they share a task, each with that one's name.</summary>
    public IReadOnlyDictionary<string, string> RestoredWith { get; init => field = value ?? Empty.Map; } = Empty.Map;

    /// <summary>The stacks whose <see cref="Volumes"/> need several commands, and which one restore brings back as a whole.</summary>
    public IReadOnlyList<string> Stacks { get; init => field = value ?? []; } = [];

    /// <summary>The host names of the other former managers, which are workers that are down now.</summary>
    public IReadOnlyList<string> Lost { get; init => field = value ?? []; } = [];

    /// <summary>The names of the users. They have the tokens and the rights of the backup.</summary>
    public IReadOnlyList<string> Users { get; init => field = value ?? []; } = [];
}

/// <summary>Body of <c>POST /orch/swarm/snapshots/read</c>, which a daemon serves also while it is in no swarm.</summary>
/// <param name="Snapshot">Null: the newest.</param>
public sealed record SwarmSnapshotRequest(Volumes.BackupAccess Access, string? Snapshot = null);

/// <summary>A backup of the swarm in a repository: the response of <c>POST /orch/swarm/snapshots</c> and of <c>…/read</c>.</summary>
public sealed record SwarmSnapshotReply
{
    public required string Repository { get; init; }
    public required string Snapshot { get; init; }

    /// <summary>A sentence that the operator should read.</summary>
    public string? Warning { get; init; }

    /// <summary>The number of images that were saved with it, or loaded from it.</summary>
    public int Images { get; init; }

    /// <summary>The backup's bytes, if it was read. The repository's password is its passphrase.</summary>
    public byte[]? Backup { get; init; }
}
