using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Protocol;

/// <summary>The node that opens a session, and its resources.</summary>
public sealed record SessionRequest
{
    public required NodeId NodeId { get; init; }
    public required NodeDescription Description { get; init; }
    /// <summary>The address at which other nodes reach this one; empty when it does not know.</summary>
    public string Address { get => field ?? ""; init; } = "";
    /// <summary>The address of the node's tunnels, if its operator set one; empty: <see cref="Address"/>.</summary>
    public string DataAddress { get => field ?? ""; init; } = "";
    /// <summary>The volumes in which the node has had a role until now.</summary>
    public IReadOnlyList<VolumeEpoch> VolumeEpochs { get; init => field = value ?? []; } = [];
    /// <summary>See <see cref="Node.BoundAddr"/>.</summary>
    public string? BoundAddress { get; init; }
    /// <summary>The node's conditions.</summary>
    public IReadOnlyList<NodeCondition> Conditions { get; init => field = value ?? []; } = [];
    /// <summary>Every node sets it, because a leader of 0.15.0 would otherwise send whole tables and no volumes.</summary>
    public bool AcceptsDifferences { get; init; }

    /// <summary>Null if the node has no tables.</summary>
    public TableDigest? Tables { get; init; }

    /// <summary>Null unless the node takes part in a planned stop.</summary>
    public PlannedStop? Stop { get; init; }
}

/// <summary>A manager and the address of its cluster port.</summary>
public sealed record ManagerPeer
{
    /// <summary>Empty when only the address is known.</summary>
    public NodeId NodeId { get; init; }

    /// <summary><c>host:port</c>.</summary>
    public required string Address { get; init; }

    /// <summary>The manager's number in Raft; null: not known, or derived from its node's id.</summary>
    public ulong? Member { get; init; }

    /// <summary>A node that has lost the manager looks this name up.</summary>
    public string? Hostname { get; init; }

    /// <summary>
    /// The manager to expect at an address. While addresses are being swapped, two managers may be listed with one, and either will do.
    /// </summary>
    public static ManagerPeer At(string address, IEnumerable<ManagerPeer> managers) =>
        managers.Where(peer => peer.Address == address).DistinctBy(peer => peer.NodeId).ToList() is [var only]
            ? only
            : new() { Address = address };
}

/// <summary>
/// A session's message to a node: its tasks, and the cluster's data that it needs. <see cref="Complete"/> says whether this replaces or
/// changes what the agent has.
/// </summary>
public sealed record Assignments : IWritesEmpty
{
    /// <summary>Identifies the session in heartbeats and reports.</summary>
    public required string SessionId { get; init; }
    /// <summary>
    /// Increases by one with every message of a session. A gap means that a message was lost, and the agent opens a new session.
    /// </summary>
    public required ulong Sequence { get; init; }
    /// <summary>True: this is the complete set, and the agent removes everything that is not in it.</summary>
    public bool Complete { get; init; }
    /// <summary>
    /// True: this is the session's first message, or a part of a message that would be too large. The last part is not partial, and the
    /// first message that is not partial is complete. A part has secrets, configs, tasks and differences of tables.
    /// </summary>
    public bool Partial { get; init; }
    /// <summary>Secrets that this node's tasks need and that were not sent in this session before. Keep them in memory only.</summary>
    public IReadOnlyList<AssignedPayload> Secrets { get; init => field = value ?? []; } = [];
    public IReadOnlyList<AssignedPayload> Configs { get; init => field = value ?? []; } = [];
    /// <summary>Registry credentials for the images of this node's tasks. Keep them in memory only.</summary>
    public IReadOnlyList<AssignedLogin> Logins { get; init => field = value ?? []; } = [];
    /// <summary>Ids of secrets, configs and log-ins that no task of this node needs any more. The node forgets them.</summary>
    public IReadOnlyList<string> RemovedPayloads { get; init => field = value ?? []; } = [];
    public IReadOnlyList<TaskAssignment> Tasks { get; init => field = value ?? []; } = [];
    public IReadOnlyList<TaskId> RemovedTasks { get; init => field = value ?? []; } = [];
    /// <summary>All networks of the node's tasks; null: unchanged, empty: none.</summary>
    public IReadOnlyList<Network>? Networks { get; init; }
    /// <summary>All names, backends and published ports; null: unchanged.</summary>
    public EndpointTable? Endpoints { get; init; }
    /// <summary>The overlay table for reaching tasks on other nodes; null: unchanged.</summary>
    public OverlayTable? Overlay { get; init; }
    /// <summary>Travels in place of <see cref="Endpoints"/>. A session begins with empty tables.</summary>
    public EndpointChanges? EndpointChanges { get; init; }
    /// <summary>Travels in place of <see cref="Overlay"/>.</summary>
    public OverlayChanges? OverlayChanges { get; init; }
    /// <summary>
    /// With the first tables: a byte for each bucket of <see cref="SessionRequest.Tables"/>. If it is not 0, the node adds its own entries.
    /// </summary>
    public IReadOnlyList<NetworkBuckets> Kept { get; init => field = value ?? []; } = [];
    /// <summary>Travels in place of <see cref="Registry"/>.</summary>
    public RegistryChanges? RegistryChanges { get; init; }
    /// <summary>Null: unchanged, or empty in a complete message.</summary>
    public AccessTable? Access { get; init; }
    /// <summary>Travels in place of <see cref="Access"/>.</summary>
    public AccessChanges? AccessChanges { get; init; }
    /// <summary>Whether a stop may wait for the node to confirm these endpoints. Null in a message without any.</summary>
    public bool? NeedsConfirmation { get; init; }
    /// <summary>In the session's first message: see <see cref="HeartbeatReply.Spread"/>.</summary>
    [JsonAs(typeof(NanosecondsContract)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan Spread { get; init; }
    /// <summary>In the session's first message: the node's boot that the cluster has known until now, if any.</summary>
    public NodeBoot? StoredBoot { get; init; }
    /// <summary>
    /// All managers of the cluster; null: unchanged. The node stores them, so that it finds another manager when this one is gone.
    /// </summary>
    public IReadOnlyList<ManagerPeer>? Managers { get; init; }
    /// <summary>The node's current role; null: unchanged. The node starts or stops being a manager accordingly.</summary>
    public NodeRole? Role { get; init; }
    /// <summary>
    /// The root certificates that members trust, PEM, the newest first; null: unchanged. A node renews its certificate if it was
    /// not issued under the newest root.
    /// </summary>
    public string? TrustedRoots { get; init; }
    /// <summary>The floating addresses that the node may hold; null: unchanged, or none in a complete message.</summary>
    public FloatingAssignment? Floating { get; init; }
    /// <summary>The cluster's registry; null: unchanged.</summary>
    public RegistryTable? Registry { get; init; }
    /// <summary>All volumes in which the node has a role; null: unchanged.</summary>
    public IReadOnlyList<VolumeAssignment>? Volumes { get; init; }
    /// <summary>Null: unchanged, or none in a complete message.</summary>
    public ClusterVolumeTable? ClusterVolumes { get; init; }
    /// <summary>Null: unchanged, or in a complete message: the node runs no proxy. Nor does it after a table without routes.</summary>
    public ProxyChanges? Proxy { get; init; }
    /// <summary>Travels in place of the backends in <see cref="Proxy"/>.</summary>
    public IReadOnlyList<BackendChanges> BackendChanges { get; init => field = value ?? []; } = [];
    /// <summary>Those that were not sent in this session before.</summary>
    public IReadOnlyList<LostEndpoint> LostEndpoints { get; init => field = value ?? []; } = [];
    /// <summary>Removed nodes whose certificates may still be valid, and that were not sent in this session before.</summary>
    public IReadOnlyList<NodeId> RemovedNodes { get; init => field = value ?? []; } = [];

    /// <summary>An empty list of networks or volumes means none, and an absent one means no change.</summary>
    bool IWritesEmpty.WritesEmpty(object collection) => ReferenceEquals(collection, Networks) || ReferenceEquals(collection, Volumes);
}

/// <summary>A task as its node needs it: the stored task and its service's labels.</summary>
public sealed record TaskAssignment
{
    public required ServiceTask Task { get; init; }
    public IReadOnlyDictionary<string, string> ServiceLabels { get; init => field = value ?? NoLabels; } = NoLabels;

    /// <summary>The ports on which another task of the service listens or listened, on whichever node, such as <c>80/tcp</c>.</summary>
    public IReadOnlyList<string> OthersListen { get; init => field = value ?? []; } = [];

    /// <summary>The task replaces one that listens, so it gets no traffic until it does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool MustListen { get; init; }

    /// <summary>For a task that has to stop: its service's present grace period, if that differs from the task's own.</summary>
    public TimeSpan? StopGracePeriod { get; init; }

    /// <summary>The slot's next task is not prepared yet, perhaps has no node, and will need local volumes of this one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HoldsVolumes { get; init; }

    /// <summary>The slot's tasks on this node whose container's files the task may take over, the newest first.</summary>
    public IReadOnlyList<FormerTask> FormerTasks { get; init => field = value ?? []; } = [];

    /// <summary>The names that Compose would give the task's container.</summary>
    public IReadOnlyList<string> ContainerNames { get; init => field = value ?? []; } = [];

    /// <summary>The node reports the task's CPU and memory, for autoscaling.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsSampled { get; init; }

    /// <summary>The metrics that are read in this task; null instead of an empty list.</summary>
    public IReadOnlyList<MetricOrder>? Metrics { get; init; }

    /// <summary>The stored values in the task's spec, as <c>NAME=VALUE</c>, which the node's log hides. Null if it has none.</summary>
    public IReadOnlyList<string>? StoredValues { get; init; }

    /// <summary>The node gives the volumes that the image declares the names that a deploy would have given them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool NamesImageVolumes { get; init; }

    /// <summary>The task gives way first when its node lacks memory or disk space.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPreview { get; init; }

    /// <summary>Null unless a route leads to the task.</summary>
    public RoutePorts? RoutePorts { get; init; }

    private static readonly IReadOnlyDictionary<string, string> NoLabels = System.Collections.Frozen.FrozenDictionary<string, string>.Empty;
}

/// <summary>An earlier task of a slot.</summary>
/// <param name="FailedToStart">It has failed before it was healthy, listened, or had run its hooks.</param>
public sealed record FormerTask([property: JsonPropertyName("ID")] TaskId Id, bool FailedToStart);

/// <summary>A secret or a config as a node needs it.</summary>
public sealed record AssignedPayload
{
    [JsonPropertyName("ID")] public required string Id { get; init; }
    public string Name { get => field ?? ""; init; } = "";
    public byte[] Data { get => field ?? []; init; } = [];
    /// <summary>True: the data is a template to be filled in for each task.</summary>
    public bool Template { get; init; }

    public static AssignedPayload From(StoredPayload stored) => new()
    {
        Id = stored.Id, Name = stored.Content.Name, Data = stored.Content.Data ?? [],
        Template = stored.Content.Templating?.Name == "golang",
    };

    /// <summary>Without its bytes.</summary>
    public override string ToString() => $"{Name} ({Id})";
}

/// <summary>Credentials for the registry of a service's image.</summary>
public sealed record AssignedLogin
{
    [JsonPropertyName("ID")] public required string Id { get; init; }
    [JsonPropertyName("ServiceID")] public required ServiceId ServiceId { get; init; }
    public required RegistryAuth Credentials { get; init; }

    /// <summary>The only repository that it is for, that of an earlier version of the service. Null: the registry's other ones.</summary>
    public string? Repository { get; init; }
}

/// <summary>Every published port, and every name that the node's containers can look up.</summary>
public sealed record EndpointTable
{
    /// <summary>The version of the state from which this was made. A node ignores older ones.</summary>
    public required ulong Version { get; init; }
    public IReadOnlyList<PublishedEndpoint> Ports { get; init => field = value ?? []; } = [];
    public IReadOnlyList<NamedEndpoint> Names { get; init => field = value ?? []; } = [];
    public IReadOnlyList<VirtualEndpoint> VirtualAddresses { get; init => field = value ?? []; } = [];
}

/// <summary>A port published in mode <c>ingress</c> and the healthy tasks behind it.</summary>
/// <remarks>While an update changes the target port, there is one entry for each target, with the tasks that have it.</remarks>
public sealed record PublishedEndpoint
{
    [JsonPropertyName("ServiceID")] public required ServiceId ServiceId { get; init; }
    public required string ServiceName { get; init; }
    public required string Protocol { get; init; }
    public required int PublishedPort { get; init; }
    public required int TargetPort { get; init; }
    /// <summary>The only host address on which the port is published; null: all addresses.</summary>
    public string? HostIp { get; init; }
    /// <summary>The service has only internal networks, so the port is closed to other machines.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsInternal { get; init; }
    /// <summary>Addresses without a prefix length.</summary>
    public IReadOnlyList<string> Backends { get; init => field = value ?? []; } = [];
    /// <summary>The first spec version whose tasks have this target; null: all earlier ones have it too.</summary>
    public ulong? SinceVersion { get; init; }
    /// <summary>The first later spec version whose tasks have another target; null: this is the present target.</summary>
    public ulong? UntilVersion { get; init; }

    /// <summary>Whether this is the target of a task that was made from this version of the service's spec.</summary>
    public bool AppliesTo(ObjectVersion? version) => (version?.Index ?? 0) is var index && !(index < SinceVersion || index >= UntilVersion);
}

/// <summary>A service's virtual address on a network, and its healthy tasks. Addresses have no prefix length.</summary>
public sealed record VirtualEndpoint
{
    [JsonPropertyName("NetworkID")] public required NetworkId NetworkId { get; init; }
    public required string Address { get; init; }
    public IReadOnlyList<string> Backends { get; init => field = value ?? []; } = [];
}

/// <summary>A name on a network: a service, <c>tasks.NAME</c>, an alias, or a task's own name or hostname.</summary>
public sealed record NamedEndpoint
{
    [JsonPropertyName("NetworkID")] public required NetworkId NetworkId { get; init; }
    public required string Name { get; init; }
    /// <summary>
    /// The service's virtual address, or its tasks' addresses; empty when the name exists and no task is healthy. Without a prefix length.
    /// </summary>
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];
}

/// <summary>A node's periodic message to the dispatcher, which keeps its session alive and reports changes of the node.</summary>
public sealed record HeartbeatRequest : IWritesEmpty
{
    public required NodeId NodeId { get; init; }
    public required string SessionId { get; init; }
    /// <summary>The message (<see cref="Assignments.Sequence"/>) whose endpoints and routes are in force; 0: none so far.</summary>
    public ulong Endpoints { get; init; }
    /// <summary>The node's description, if it has changed since the node last sent it in this session.</summary>
    public NodeDescription? Description { get; init; }
    /// <summary>All of the node's conditions, if they have changed since the node last sent them in this session.</summary>
    public IReadOnlyList<NodeCondition>? Conditions { get; init; }
    /// <summary>Null unless the node's proxy has sent requests to a canary.</summary>
    public IReadOnlyList<CanarySample>? Canaries { get; init; }
    /// <summary>Null unless requests have failed at the node's proxy lately.</summary>
    public IReadOnlyList<RequestSample>? Requests { get; init; }
    /// <summary>Null unless the node has tasks or routes of autoscaled services.</summary>
    public LoadReport? Load { get; init; }
    /// <summary>Null if it has not changed since the node last sent it in this session.</summary>
    public CapacityReport? Capacity { get; init; }
    /// <summary>Null unless the node has had <see cref="HeartbeatReply.DiskQuotas"/>, and has measured their stacks.</summary>
    public IReadOnlyList<StackDisk>? StackDisks { get; init; }

    /// <summary>Null unless the node takes part in a planned stop.</summary>
    public PlannedStop? Stop { get; init; }

    /// <summary>The caller is a refused clone of the node, and has no session.</summary>
    public NodeBoot? CloneBoot { get; init; }

    /// <summary>An empty list of conditions says that all were cleared.</summary>
    bool IWritesEmpty.WritesEmpty(object collection) => true;
}

/// <summary>The dispatcher's reply to a node's heartbeat, which schedules the next one.</summary>
public sealed record HeartbeatReply
{
    /// <summary>The time until the next heartbeat is due.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan Period { get; init; }

    /// <summary>No leader gives this node's volumes to a standby before this time has passed since the heartbeat was sent.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? VolumeLease { get; init; }

    /// <summary>The leader's clock.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Null if no planned stop concerns the node.</summary>
    public StopReply? Stop { get; init; }

    /// <summary>Null if no user has a disk quota.</summary>
    public IReadOnlyList<DiskQuota>? DiskQuotas { get; init; }

    /// <summary>
    /// The time over which the nodes of a large cluster spread what all of them would do at once: the search for a new leader, and their
    /// first heartbeats. Their timeouts grow with it. Zero in a small cluster.
    /// </summary>
    [JsonAs(typeof(NanosecondsContract)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan Spread { get; init; }
}

/// <summary>A batch of task statuses that a node sends to the dispatcher.</summary>
public sealed record TaskStatusReport
{
    public required NodeId NodeId { get; init; }
    public required string SessionId { get; init; }
    public IReadOnlyList<TaskStatusUpdate> Updates { get; init => field = value ?? []; } = [];
    public IReadOnlyList<UnpublishReport> Unpublished { get; init => field = value ?? []; } = [];
    public IReadOnlyList<VolumeReport> Volumes { get; init => field = value ?? []; } = [];
}

/// <summary>The new status of one task in a node's report.</summary>
public sealed record TaskStatusUpdate
{
    public required TaskId TaskId { get; init; }
    public required ServiceTaskStatus Status { get; init; }
}

/// <summary>The dispatcher's empty acknowledgement of a node's <c>TaskStatusReport</c>.</summary>
public sealed record TaskStatusReply;
