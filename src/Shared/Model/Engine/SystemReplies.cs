using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>Response of <c>GET /version</c>.</summary>
public sealed record VersionReply
{
    public VersionPlatform Platform { get => field ?? new(); init; } = new();
    public IReadOnlyList<VersionComponent> Components { get; init => field = value ?? []; } = [];
    public string Version { get => field ?? ""; init; } = "";
    public string ApiVersion { get => field ?? ""; init; } = "";
    [JsonPropertyName("MinAPIVersion")] public string MinApiVersion { get => field ?? ""; init; } = "";
    public string GitCommit { get => field ?? ""; init; } = "";
    public string GoVersion { get => field ?? ""; init; } = "";
    public string Os { get => field ?? ""; init; } = "";
    public string Arch { get => field ?? ""; init; } = "";
    public string KernelVersion { get => field ?? ""; init; } = "";
    public string BuildTime { get => field ?? ""; init; } = "";
}

/// <summary>The product name in the response of <c>GET /version</c>.</summary>
public sealed record VersionPlatform
{
    public string Name { get => field ?? "orch"; init; } = "orch";
}

/// <summary>An entry of <c>Components</c> in the response of <c>GET /version</c>, such as the engine.</summary>
public sealed record VersionComponent
{
    public string Name { get => field ?? ""; init; } = "";
    public string Version { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Details { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>Response of <c>GET /info</c>: only the members for which orch has a value.</summary>
public sealed record InfoReply
{
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";
    public int Containers { get; init; }
    public int ContainersRunning { get; init; }
    public int ContainersPaused { get; init; }
    public int ContainersStopped { get; init; }
    public int Images { get; init; }
    public string Driver { get => field ?? "overlay2"; init; } = "overlay2";
    public IReadOnlyList<IReadOnlyList<string>> DriverStatus { get; init => field = value ?? []; } = [];
    public string DockerRootDir { get => field ?? ""; init; } = "";
    public InfoPlugins Plugins { get => field ?? new(); init; } = new();
    public IReadOnlyList<GenericResource> GenericResources { get; init => field = value ?? []; } = [];
    [JsonPropertyName("CDISpecDirs")] public IReadOnlyList<string> CdiSpecDirs { get; init => field = value ?? []; } = [];
    public IReadOnlyList<DiscoveredDevice> DiscoveredDevices { get; init => field = value ?? []; } = [];
    public InfoFirewall? FirewallBackend { get; init; }
    public bool MemoryLimit { get; init; }
    public bool SwapLimit { get; init; }
    public bool CpuCfsPeriod { get; init; }
    public bool CpuCfsQuota { get; init; }
    [JsonPropertyName("CPUShares")] public bool CpuShares { get; init; }
    [JsonPropertyName("CPUSet")] public bool CpuSet { get; init; }
    public bool PidsLimit { get; init; }
    public bool OomKillDisable { get; init; }
    [JsonPropertyName("IPv4Forwarding")] public bool Ipv4Forwarding { get; init; }
    public bool Debug { get; init; }
    public string SystemTime { get => field ?? ""; init; } = "";
    public string LoggingDriver { get => field ?? "json-file"; init; } = "json-file";
    public string CgroupDriver { get => field ?? "cgroupfs"; init; } = "cgroupfs";
    public string CgroupVersion { get => field ?? ""; init; } = "";
    public string KernelVersion { get => field ?? ""; init; } = "";
    public string OperatingSystem { get => field ?? ""; init; } = "";
    [JsonPropertyName("OSVersion")] public string OsVersion { get => field ?? ""; init; } = "";
    [JsonPropertyName("OSType")] public string OsType { get => field ?? "linux"; init; } = "linux";
    public string Architecture { get => field ?? ""; init; } = "";
    [JsonPropertyName("NCPU")] public int Ncpu { get; init; }
    public long MemTotal { get; init; }
    public string IndexServerAddress { get => field ?? ""; init; } = "";
    public RegistryServiceConfig? RegistryConfig { get; init; }
    /// <summary>The proxies through which the daemon reaches registries, from its environment.</summary>
    public string? HttpProxy { get; init; }
    public string? HttpsProxy { get; init; }
    public string? NoProxy { get; init; }
    /// <summary>Open files of the daemon.</summary>
    [JsonPropertyName("NFd")] public int OpenFiles { get; init; }
    /// <summary>Threads of the daemon. Docker counts its goroutines here.</summary>
    [JsonPropertyName("NGoroutines")] public int Threads { get; init; }
    /// <summary>Clients that watch events.</summary>
    [JsonPropertyName("NEventsListener")] public int EventWatchers { get; init; }
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Labels { get; init => field = value ?? []; } = [];
    public string ServerVersion { get => field ?? ""; init; } = "";
    public string DefaultRuntime { get => field ?? "orch"; init; } = "orch";
    public IReadOnlyDictionary<string, InfoRuntime> Runtimes { get; init => field = value ?? NoRuntimes; } = NoRuntimes;
    public SwarmInfo Swarm { get => field ?? new(); init; } = new();
    public bool LiveRestoreEnabled { get; init; } = true;
    public string Isolation { get => field ?? ""; init; } = "";
    public string InitBinary { get => field ?? "orch"; init; } = "orch";
    public IReadOnlyList<string> SecurityOptions { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];

    private static readonly IReadOnlyDictionary<string, InfoRuntime> NoRuntimes =
        System.Collections.Frozen.FrozenDictionary<string, InfoRuntime>.Empty;
}

/// <summary>The daemon's settings for registries.</summary>
public sealed record RegistryServiceConfig
{
    /// <summary>Ranges of addresses whose registries need no valid certificate.</summary>
    [JsonPropertyName("InsecureRegistryCIDRs")] public IReadOnlyList<string> InsecureRanges { get; init => field = value ?? []; } = [];
    public IReadOnlyDictionary<string, RegistryIndex> IndexConfigs { get; init => field = value ?? NoIndexes; } = NoIndexes;
    public IReadOnlyList<string> Mirrors { get; init => field = value ?? []; } = [];

    private static readonly IReadOnlyDictionary<string, RegistryIndex> NoIndexes =
        System.Collections.Frozen.FrozenDictionary<string, RegistryIndex>.Empty;
}

/// <summary>A registry that the daemon has settings for.</summary>
public sealed record RegistryIndex
{
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Mirrors { get; init => field = value ?? []; } = [];
    public bool Secure { get; init; }
    /// <summary>Whether this is Docker Hub.</summary>
    public bool Official { get; init; }
}

/// <summary>An entry of <c>Runtimes</c> in the response of <c>GET /info</c>: one container runtime.</summary>
public sealed record InfoRuntime
{
    [JsonPropertyName("path")] public string Path { get => field ?? ""; init; } = "";
}

/// <summary>The kernel's interface by which the host sets its packet rules, in the response of <c>GET /info</c>.</summary>
public sealed record InfoFirewall
{
    public string Driver { get => field ?? ""; init; } = "";
}

/// <summary>The names of the host's volume, network and log drivers in the response of <c>GET /info</c>.</summary>
public sealed record InfoPlugins
{
    public IReadOnlyList<string> Volume { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Network { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Log { get; init => field = value ?? []; } = [];
}

/// <summary>A host's membership in a cluster.</summary>
public sealed record SwarmInfo
{
    [JsonPropertyName("NodeID")] public string NodeId { get => field ?? ""; init; } = "";
    public string NodeAddr { get => field ?? ""; init; } = "";
    public LocalNodeState LocalNodeState { get; init; }
    public bool ControlAvailable { get; init; }
    public string Error { get => field ?? ""; init; } = "";
    public IReadOnlyList<PeerNode> RemoteManagers { get; init => field = value ?? []; } = [];
    public int? Nodes { get; init; }
    public int? Managers { get; init; }
    public Swarm? Cluster { get; init; }

    /// <summary>The state of the encryption between nodes, in words; null until the node has learnt it. Not in Docker's API.</summary>
    public string? Encryption { get; init; }

    /// <summary>Warnings about the way in which this node takes part, which <c>swarm init</c> and <c>swarm join</c> print.</summary>
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];
}

/// <summary>A manager that the node knows, as an entry of <c>RemoteManagers</c> in the response of <c>GET /info</c>.</summary>
public sealed record PeerNode
{
    [JsonPropertyName("NodeID")] public string NodeId { get => field ?? ""; init; } = "";
    public string Addr { get => field ?? ""; init; } = "";

    /// <summary>
    /// This manager's gossip status, as the responding manager sees it. Not in Docker's API. Null: there is no gossip about it.
    /// </summary>
    [JsonPropertyName("Seen")]
    public GossipStatus? GossipStatus { get; init; }
}

/// <summary>Response of <c>GET /orch/health</c>.</summary>
public sealed record HealthReply
{
    /// <summary>The reason why the responding manager cannot serve; empty when it can.</summary>
    public string Problem { get => field ?? ""; init; } = "";
    public IReadOnlyList<ManagerHealth> Managers { get; init => field = value ?? []; } = [];

    /// <summary>The scheduled backups of the responding manager; null if it makes none. A failed one leaves the manager healthy.</summary>
    public BackupReport? Backups { get; init; }

    /// <summary>The nodes that are not down and have conditions. They leave the manager healthy.</summary>
    public IReadOnlyList<NodeHealth> Nodes { get; init => field = value ?? []; } = [];

    /// <summary>The owned volumes that have problems. They leave the manager healthy.</summary>
    public IReadOnlyList<VolumeHealth> Volumes { get; init => field = value ?? []; } = [];
}

/// <summary>The problems of one owned volume.</summary>
public sealed record VolumeHealth
{
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Problems { get; init => field = value ?? []; } = [];
}

/// <summary>The conditions of one node.</summary>
public sealed record NodeHealth
{
    [JsonPropertyName("NodeID")] public string NodeId { get => field ?? ""; init; } = "";
    public string Hostname { get => field ?? ""; init; } = "";
    public IReadOnlyList<NodeCondition> Conditions { get; init => field = value ?? []; } = [];

    /// <summary>The nodes with conditions, by hostname. Those of a node that is down may be long over, so it is left out.</summary>
    public static IReadOnlyList<NodeHealth> FromNodes(IEnumerable<Node> nodes) =>
    [
        .. nodes.Where(n => n.Status is { State: not NodeState.Down, Conditions.Count: > 0 })
            .Select(n => new NodeHealth
            {
                NodeId = n.Id.Value,
                Hostname = n.Description?.Hostname is { Length: > 0 } name ? name : n.Id.Value,
                Conditions = n.Status.Conditions,
            })
            .OrderBy(n => n.Hostname, StringComparer.Ordinal),
    ];

    /// <summary>One warning for each condition, and one for all beyond the first twenty.</summary>
    public static IReadOnlyList<string> Warnings(IEnumerable<NodeHealth> nodes)
    {
        const int MaxLines = 20;
        var lines = nodes.SelectMany(n => n.Conditions, (n, c) => $"WARNING: node {n.Hostname}: {c.Message}").ToList();
        return lines.Count <= MaxLines
            ? lines
            : [.. lines[..MaxLines], "WARNING: the nodes have more conditions: \"orch node inspect --pretty NODE\" shows those of one"];
    }
}

/// <summary>The state of a manager's scheduled backups.</summary>
public sealed record BackupReport
{
    /// <summary>The time of the newest backup; null before the first one.</summary>
    public DateTimeOffset? Newest { get; init; }

    /// <summary>The error of the last attempt; empty if it did not fail.</summary>
    public string Problem { get => field ?? ""; init; } = "";
}

/// <summary>One manager's entry in the response of <c>GET /orch/health</c>.</summary>
public sealed record ManagerHealth
{
    [JsonPropertyName("NodeID")] public string NodeId { get => field ?? ""; init; } = "";
    public string Hostname { get => field ?? ""; init; } = "";
    public ManagerStatus ManagerStatus { get => field ?? new(); init; } = new();
}

/// <summary>One line of <c>GET /events</c>.</summary>
public sealed record EventMessage
{
    /// <summary><c>container</c>, <c>image</c>, <c>network</c>, <c>service</c>, <c>node</c>, <c>daemon</c>…</summary>
    public string Type { get => field ?? ""; init; } = "";
    public string Action { get => field ?? ""; init; } = "";
    public EventActor Actor { get => field ?? new(); init; } = new();
    /// <summary><c>local</c> or <c>swarm</c>.</summary>
    [JsonPropertyName("scope")] public string Scope { get => field ?? "local"; init; } = "local";
    /// <summary>Unix seconds.</summary>
    [JsonPropertyName("time")] public long Time { get; init; }
    [JsonPropertyName("timeNano")] public long TimeNano { get; init; }
    [JsonPropertyName("status")] public string? Status { get; init; }
    [JsonPropertyName("id")] public string? LegacyId { get; init; }
    [JsonPropertyName("from")] public string? From { get; init; }

    /// <summary>The action of the event that stands for events that a client does not get. Its type is <c>daemon</c>.</summary>
    public const string DroppedAction = "events_dropped";

    public static EventMessage Dropped(string scope, string reason) => new()
    {
        Type = "daemon",
        Action = DroppedAction,
        Scope = scope,
        Actor = new() { Attributes = new Dictionary<string, string>(StringComparer.Ordinal) { ["reason"] = reason } },
    };
}

/// <summary>The object that an event of <c>GET /events</c> is about, with its attributes.</summary>
public sealed record EventActor
{
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Attributes { get; init => field = value ?? Empty.Map; } = Empty.Map;
}
