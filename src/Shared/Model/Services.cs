using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Shared.Model;

/// <summary>A service as the cluster holds it.</summary>
public sealed record Service
{
    [JsonPropertyName("ID")] public required ServiceId Id { get; init; }
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }
    public required ServiceSpec Spec { get; init; }

    /// <summary>The log index at which <see cref="Spec"/> last changed; tasks name it as the one they were made from.</summary>
    public ObjectVersion SpecVersion { get => field ?? new(0); init; } = new(0);
    public ServiceSpec? PreviousSpec { get; init; }
    /// <summary>Set while it is autoscaled. Read the count through <see cref="ReplicaCount"/>. Not in Docker's API.</summary>
    public AutoscaleStatus? AutoscaleStatus { get; init; }
    public ServiceEndpoint Endpoint { get => field ?? new(); init; } = new();
    public UpdateStatus? UpdateStatus { get; init; }
    /// <summary>An operator has paused the service's updates: no task is replaced for a change of its spec. Not in Docker's API.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool UpdatesPaused { get; init; }
    /// <summary>Set for jobs only.</summary>
    public JobStatus? JobStatus { get; init; }
    /// <summary>Set for a job that has a schedule, or was run on request. Not in Docker's API.</summary>
    public ScheduleStatus? ScheduleStatus { get; init; }
    /// <summary>Set for a migration. Rules before 10 left it out during the first run. Not in Docker's API.</summary>
    public MigrationStatus? Migration { get; init; }
    /// <summary>
    /// For a service that awaits a migration: the spec version that brought its task template, or 0 after a rollback. Null:
    /// <see cref="SpecVersion"/>. Not in Docker's API.
    /// </summary>
    public ulong? TemplateVersion { get; init; }
    /// <summary>Filled in for <c>GET /services?status=true</c> only; never stored.</summary>
    public ServiceStatus? ServiceStatus { get; init; }

    /// <summary>
    /// Its replicas share the volumes that they write, on one node. False for a service whose replicas were spread before the cluster knew
    /// that rule. Not in Docker's API.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool SharesVolumes { get; init; }

    /// <summary>The replicas that the stack's file gave it, while it is scaled to another number by hand. Not in Docker's API.</summary>
    public ulong? ScaledFrom { get; init; }

    /// <summary>Set while the proxies see its requests fail. Not in Docker's API.</summary>
    public RequestFailure? FailingRequests { get; init; }

    /// <summary>The services that have to stop writing its data before its tasks start. Null instead of an empty list.</summary>
    public IReadOnlyList<FormerWriter>? FormerWriters { get; init; }

    /// <summary>Its stack is stopped, so it has no tasks, whatever its spec says. Not in Docker's API.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsStopped { get; init; }

    /// <summary>
    /// A deploy or a rollback has pruned it. It keeps its tasks, routes and ports until the other services work. Not in Docker's API.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPruned { get; init; }

    /// <summary>
    /// Among the stacks with one <c>container_name</c>, the lowest rank has it. 0: no other stack had the name first. Not in Docker's API.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public ulong ContainerNameRank { get; init; }

    /// <summary>Set while the service's tasks are being removed; such a service no longer shows in the API.</summary>
    public bool PendingDelete { get; init; }

    /// <summary>
    /// The nodes on which slots have their local volumes, where only deleted tasks had recorded that. Not in Docker's API.
    /// </summary>
    public IReadOnlyList<VolumeLocation> VolumeLocations { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The host names that slots have from a container's id, where only deleted tasks had recorded them. Null instead of an empty list.
    /// Not in Docker's API.
    /// </summary>
    public IReadOnlyList<InheritedHostname>? InheritedHostnames { get; init; }

    /// <summary>
    /// The target ports that tasks of earlier specs still have, those of each port oldest first. Null instead of an empty list. Not in
    /// Docker's API.
    /// </summary>
    public IReadOnlyList<FormerPort>? FormerPorts { get; init; }

    /// <summary>The addresses that its slots keep, by slot. Null instead of an empty list. Not in Docker's API.</summary>
    public IReadOnlyList<SlotAddress>? SlotAddresses { get; init; }
}

/// <summary>A service from which another service takes over a volume or a path. Not in Docker's API.</summary>
public sealed record FormerWriter([property: JsonPropertyName("ServiceID")] ServiceId ServiceId)
{
    /// <summary>Its spec still writes the data, but no deploy has named it since the other service was created.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsOrphan { get; init; }
}

/// <summary>The host name of one slot's tasks.</summary>
/// <param name="Slot">Its number, or the id of its node.</param>
public sealed record InheritedHostname(string Slot, string Hostname);

/// <summary>The address that every task of one slot gets on one network.</summary>
public sealed record SlotAddress
{
    public int Slot { get; init; }

    /// <summary>The slot of a global service; null for a replica.</summary>
    [JsonPropertyName("NodeID")] public NodeId? NodeId { get; init; }
    [JsonPropertyName("NetworkID")] public NetworkId NetworkId { get; init; }

    /// <summary>In CIDR form.</summary>
    public string Addr { get => field ?? ""; init; } = "";
}

/// <summary>A port of the routing mesh with the target that it had before a change of the service's spec.</summary>
public sealed record FormerPort
{
    public required PortConfig Port { get; init; }

    /// <summary>The first spec version with another target.</summary>
    public ulong UntilVersion { get; init; }
}

/// <summary>The node on which a slot last used local volumes.</summary>
public sealed record VolumeLocation
{
    public int Slot { get; init; }
    [JsonPropertyName("NodeID")] public NodeId NodeId { get; init; }

    /// <summary>The volumes' names, as the service's spec has them.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];
}

/// <summary>The ports and virtual IPs that the allocator gave the service.</summary>
public sealed record ServiceEndpoint
{
    public EndpointSpec Spec { get => field ?? new(); init; } = new();
    public IReadOnlyList<PortConfig> Ports { get; init => field = value ?? []; } = [];
    [JsonPropertyName("VirtualIPs")] public IReadOnlyList<VirtualIp> VirtualIps { get; init => field = value ?? []; } = [];
}

/// <summary>A service's load-balanced address on one network, as part of its endpoint.</summary>
public sealed record VirtualIp
{
    [JsonPropertyName("NetworkID")] public NetworkId NetworkId { get; init; }
    /// <summary>In CIDR form.</summary>
    public string Addr { get => field ?? ""; init; } = "";
}

/// <summary>The progress of a service's latest rolling update or rollback.</summary>
public sealed record UpdateStatus
{
    public UpdateState? State { get; init; }
    public DateTimeOffset? StartedAt { get; init; }
    public DateTimeOffset? CompletedAt { get; init; }
    public string? Message { get; init; }

    /// <summary>The reason why the update waits, which begins with <c>waits for</c>. Not in Docker's API, like the members below.</summary>
    public string? WaitReason { get; init; }

    /// <summary>The update was paused and goes on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsResumed { get; init; }

    /// <summary>The time at which the leader learned of that. Failures of tasks that are older do not pause the update again.</summary>
    public DateTimeOffset? ResumedAt { get; init; }

    /// <summary>The time from which all canary tasks have run and the other slots wait.</summary>
    public DateTimeOffset? CanarySince { get; init; }

    /// <summary>Says how many of the canary's requests have failed, once their share is above the limit.</summary>
    public string? CanaryFailure { get; init; }

    /// <summary>The update is paused because its canary has failed, by its tasks or by its requests.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasCanaryFailed { get; init; }

    /// <summary>The update is past its canary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPromoted { get; init; }

    /// <summary>The update or its rollback is in progress.</summary>
    [JsonIgnore] public bool IsInProgress => State is UpdateState.Updating or UpdateState.RollbackStarted;

    /// <summary>The update or its rollback has stopped, after a failure or on request.</summary>
    [JsonIgnore] public bool IsPaused => State is UpdateState.Paused or UpdateState.RollbackPaused;

    /// <summary>The update or its rollback has reached its end.</summary>
    [JsonIgnore] public bool IsCompleted => State is UpdateState.Completed or UpdateState.RollbackCompleted;
}

/// <summary>The current run of a job.</summary>
public sealed record JobStatus
{
    /// <summary>Identifies the run by the log index of the request for it. Each of its tasks carries this value.</summary>
    public ObjectVersion JobIteration { get => field ?? new(0); init; } = new(0);
    /// <summary>The default value while a job with a schedule waits for its first run.</summary>
    public DateTimeOffset LastExecution { get; init; }
}

/// <summary>A service's task counts, which <c>GET /services</c> adds on request.</summary>
public sealed record ServiceStatus
{
    public ulong RunningTasks { get; init; }
    public ulong DesiredTasks { get; init; }
    public ulong CompletedTasks { get; init; }

    /// <summary>The tasks whose readiness check does not pass. They do not count as running. Not in Docker's API.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public ulong NotReadyTasks { get; init; }

    /// <summary>The tasks of a job that had begun before its last change. The new run waits for their end. Not in Docker's API.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public ulong PreviousRunTasks { get; init; }

    public ServiceVerdict? Verdict { get; init; }
}

/// <summary>Response of <c>POST /services/create</c>.</summary>
public sealed record ServiceCreateReply
{
    [JsonPropertyName("ID")] public required ServiceId Id { get; init; }
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];

    public ChangePlan? Plan { get; init; }
}

/// <summary>Response of <c>POST /services/{id}/update</c>.</summary>
public sealed record ServiceUpdateReply
{
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];

    public ChangePlan? Plan { get; init; }
}
