using System.Text.Json.Serialization;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The cluster's own settings and state.</summary>
public sealed record Swarm
{
    [JsonPropertyName("ID")] public required string Id { get; init; }
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }
    public SwarmSpec Spec { get => field ?? new(); init; } = new();
    public bool RootRotationInProgress { get; init; }
    public uint DataPathPort { get => field == 0 ? 4789 : field; init; }
    public IReadOnlyList<string> DefaultAddrPool { get; init => field = value ?? []; } = [];
    public uint SubnetSize { get => field == 0 ? 24 : field; init; }

    /// <summary>The progress of <see cref="SwarmSpec.WireGuard"/>; null if it has never been on. Not in the Engine API.</summary>
    public WireGuardStatus? WireGuard { get; init; }

    /// <summary>
    /// The <see cref="BackupRepository.Digest"/> of the repository that has its snapshots. Not in the Engine API.
    /// </summary>
    public string? BackupRepository { get; init; }

    /// <summary>The time of its last restore from a backup. Not in the Engine API.</summary>
    public DateTimeOffset? RestoredAt { get; init; }

    /// <summary>
    /// It was restored, and acts on nothing outside until <c>swarm resume</c>, because its original may still run. Not in the Engine API.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPaused { get; init; }

    /// <summary>The member numbers of the last managers from which a worker has taken over. Not in the Engine API.</summary>
    public IReadOnlyList<ulong>? Predecessors { get; init; }

    /// <summary>Set while a backup creates its repository. Not in the Engine API.</summary>
    public RepositoryCreator? RepositoryCreator { get; init; }

    /// <summary>Filled in for API responses, never stored with the cluster.</summary>
    [JsonPropertyName("TLSInfo")] public TlsInfo? TlsInfo { get; init; }

    /// <summary>Filled in for <c>GET /swarm</c> only.</summary>
    public SwarmJoinTokens? JoinTokens { get; init; }
}

/// <summary>The backup that has the right to create repositories, and the leader's time at which it got that right.</summary>
public sealed record RepositoryCreator(string Holder, DateTimeOffset Since);

/// <summary>The tokens that hosts need to join.</summary>
public sealed record SwarmJoinTokens
{
    public required string Worker { get; init; }
    public required string Manager { get; init; }

    /// <summary>Without the tokens.</summary>
    public override string ToString() => "join tokens";
}

/// <summary>TLS information in Docker's format. For the swarm: the CA that nodes should use. For a node: the CA that it does use.</summary>
public sealed record TlsInfo
{
    /// <summary>The trusted roots, PEM; the issuing one first.</summary>
    public string TrustRoot { get => field ?? ""; init; } = "";

    /// <summary>DER in base64.</summary>
    public string CertIssuerSubject { get => field ?? ""; init; } = "";

    /// <summary>DER in base64.</summary>
    public string CertIssuerPublicKey { get => field ?? ""; init; } = "";
}

/// <summary>The settings of the cluster that an operator may change.</summary>
public sealed record SwarmSpec
{
    public string Name { get => field ?? "default"; init; } = "default";
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public SwarmOrchestrationOptions Orchestration { get => field ?? new(); init; } = new();
    public SwarmRaftOptions Raft { get => field ?? new(); init; } = new();
    public SwarmDispatcherOptions Dispatcher { get => field ?? new(); init; } = new();
    [JsonPropertyName("CAConfig")] public SwarmCaOptions CaConfig { get => field ?? new(); init; } = new();
    public SwarmEncryptionOptions EncryptionConfig { get => field ?? new(); init; } = new();

    /// <summary>
    /// The swarm's own backups into a restic repository. Not in the Engine API. In an update, absent means unchanged, and an empty
    /// repository ends them.
    /// </summary>
    public Volumes.VolumeBackupPolicy? Backup { get; init; }

    /// <summary>Not in the Engine API. In an update, absent means unchanged.</summary>
    public WireGuardConfig? WireGuard { get; init; }

    /// <summary>Not in the Engine API. In an update, absent means unchanged, and an object without receivers ends them.</summary>
    public Alerts.NotificationConfig? Notifications { get; init; }

    /// <summary>Not in the Engine API. In an update, absent means unchanged, and an empty object restores the defaults.</summary>
    public ProxyConfig? Proxy { get; init; }

    /// <summary>Not in the Engine API. In an update, absent means unchanged, and an empty directory ends the orders.</summary>
    public AcmeConfig? Acme { get; init; }

    /// <summary>Not in the Engine API. In an update, absent means unchanged, and an object without addresses removes them.</summary>
    public Networking.FloatingConfig? Floating { get; init; }

    /// <summary>Not in the Engine API. In an update, absent means unchanged, and an empty object ends single sign-on.</summary>
    public Oidc.OidcConfig? Oidc { get; init; }
}

/// <summary>The <c>EncryptionConfig</c> of the swarm's spec, which turns autolock on or off.</summary>
public sealed record SwarmEncryptionOptions
{
    /// <summary>True: a manager that starts needs the unlock key before it can read its journal.</summary>
    public bool AutoLockManagers { get; init; }
}

/// <summary>Settings of the cluster's CA.</summary>
public sealed record SwarmCaOptions
{
    /// <summary>The validity period of a node's certificate.</summary>
    [JsonAs(typeof(NanosecondsContract))]
    public TimeSpan NodeCertExpiry { get => field == TimeSpan.Zero ? TimeSpan.FromDays(90) : field; init; }

    /// <summary>Refused when not empty: the cluster only uses its own CA.</summary>
    [JsonPropertyName("ExternalCAs")] public IReadOnlyList<SwarmExternalCa> ExternalCas { get; init => field = value ?? []; } = [];

    /// <summary>The certificate of the operator's own root to rotate to, PEM.</summary>
    [JsonPropertyName("SigningCACert")] public string? SigningCaCert { get; init; }

    /// <summary>The root's private key, PEM. Accepted, but never returned.</summary>
    [JsonPropertyName("SigningCAKey")] public string? SigningCaKey { get; init; }

    /// <summary>An increased number rotates the CA to a new root that the cluster creates.</summary>
    public ulong ForceRotate { get; init; }

    /// <summary>Without the key.</summary>
    public override string ToString() => $"expiry {NodeCertExpiry}, rotation {ForceRotate}";
}

/// <summary>An external certificate authority in the swarm's spec, which Docker's API has and orch refuses.</summary>
public sealed record SwarmExternalCa
{
    public string Protocol { get => field ?? ""; init; } = "";
    [JsonPropertyName("URL")] public string Url { get => field ?? ""; init; } = "";
    [JsonPropertyName("CACert")] public string? CaCert { get; init; }
}

/// <summary>The <c>Orchestration</c> of the swarm's spec, which limits the task history.</summary>
public sealed record SwarmOrchestrationOptions
{
    /// <summary>The number of old tasks of a slot that are kept for <c>service ps</c>.</summary>
    public long? TaskHistoryRetentionLimit { get => field ?? 5; init; }

    /// <summary>Absent in an update: unchanged; absent here: <c>off</c>. Not in the Engine API.</summary>
    public RebalanceMode? Rebalance { get; init; }

    /// <summary>For volumes that do not set it. Absent in an update: unchanged; absent here: <c>local</c>. Not in the Engine API.</summary>
    public Volumes.VolumeDataMode? VolumeData { get; init; }

    /// <summary>The daily check for newer images. Absent in an update: unchanged; absent here: off. Not in the Engine API.</summary>
    public bool? ChecksImages { get; init; }
}

/// <summary>The <c>Raft</c> of the swarm's spec: Docker's settings, of which only the snapshot interval has an effect.</summary>
public sealed record SwarmRaftOptions
{
    /// <summary>Log entries between snapshots.</summary>
    public ulong SnapshotInterval { get => field == 0 ? 10_000 : field; init; }
    public ulong? KeepOldSnapshots { get => field ?? 0; init; }
    public ulong LogEntriesForSlowFollowers { get => field == 0 ? 500 : field; init; }
    public int ElectionTick { get => field == 0 ? 10 : field; init; }
    public int HeartbeatTick { get => field == 0 ? 1 : field; init; }
}

/// <summary>The <c>Dispatcher</c> of the swarm's spec: the period of heartbeats, and the timeout after which a node is lost.</summary>
public sealed record SwarmDispatcherOptions
{
    [JsonAs(typeof(NanosecondsContract))]
    public TimeSpan HeartbeatPeriod { get => field == TimeSpan.Zero ? TimeSpan.FromSeconds(1) : field; init; }

    /// <summary>
    /// The time from a node's last heartbeat until its tasks are replaced. Not in Docker's API: an update without it keeps the present
    /// value. Null in the store: the default.
    /// </summary>
    [JsonAs(typeof(NanosecondsContract))]
    public TimeSpan? NodeLostAfter { get; init; }

    /// <summary>With the value that is in force when the operator chose none.</summary>
    public SwarmDispatcherOptions Shown() => NodeLostAfter is null ? this with { NodeLostAfter = TimeSpan.FromSeconds(30) } : this;
}

/// <summary>Body of <c>POST /swarm/init</c>.</summary>
public sealed record SwarmInitRequest
{
    public string? ListenAddr { get; init; }
    public string? AdvertiseAddr { get; init; }
    public string? DataPathAddr { get; init; }
    public uint DataPathPort { get; init; }
    public IReadOnlyList<string> DefaultAddrPool { get; init => field = value ?? []; } = [];
    public uint SubnetSize { get; init; }
    public bool ForceNewCluster { get; init; }
    public bool AutoLockManagers { get; init; }
    public string? Availability { get; init; }
    public SwarmSpec? Spec { get; init; }
}

/// <summary>Body of <c>POST /swarm/join</c>.</summary>
public sealed record SwarmJoinRequest
{
    public string? ListenAddr { get; init; }
    public string? AdvertiseAddr { get; init; }
    public string? DataPathAddr { get; init; }

    /// <summary>Managers to contact, each <c>host[:port]</c>; tried in turn.</summary>
    public IReadOnlyList<string> RemoteAddrs { get; init => field = value ?? []; } = [];
    public string? JoinToken { get; init; }
    public string? Availability { get; init; }

    /// <summary>Without the token.</summary>
    public override string ToString() => $"join {string.Join(", ", RemoteAddrs)}";
}

/// <summary>Body of <c>POST /swarm/unlock</c>.</summary>
public sealed record SwarmUnlockRequest
{
    public string? UnlockKey { get; init; }

    /// <summary>Without the key.</summary>
    public override string ToString() => "unlock";
}

/// <summary>Response of <c>GET /swarm/unlockkey</c>.</summary>
public sealed record UnlockKeyReply
{
    public string UnlockKey { get => field ?? ""; init; } = "";

    /// <summary>Without the key.</summary>
    public override string ToString() => "unlock key";
}

/// <summary>The shared empty map that the model's records use in place of a missing one.</summary>
internal static class Empty
{
    internal static readonly IReadOnlyDictionary<string, string> Map = System.Collections.Frozen.FrozenDictionary<string, string>.Empty;
}
