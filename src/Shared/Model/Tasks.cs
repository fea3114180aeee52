using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Model;

/// <summary>The stage of a task's lifecycle. A task's observed state only moves forward.</summary>
[JsonNames]
public enum TaskState
{
    [JsonStringEnumMemberName("new")] New = 0,
    [JsonStringEnumMemberName("pending")] Pending = 64,
    [JsonStringEnumMemberName("assigned")] Assigned = 192,
    [JsonStringEnumMemberName("accepted")] Accepted = 256,
    [JsonStringEnumMemberName("preparing")] Preparing = 320,
    [JsonStringEnumMemberName("ready")] Ready = 384,
    [JsonStringEnumMemberName("starting")] Starting = 448,
    [JsonStringEnumMemberName("running")] Running = 512,
    [JsonStringEnumMemberName("complete")] Complete = 576,
    [JsonStringEnumMemberName("shutdown")] Shutdown = 640,
    [JsonStringEnumMemberName("failed")] Failed = 704,
    [JsonStringEnumMemberName("rejected")] Rejected = 768,
    [JsonStringEnumMemberName("remove")] Remove = 800,
    [JsonStringEnumMemberName("orphaned")] Orphaned = 832,
}

/// <summary>Classifies task states by their position in the lifecycle.</summary>
public static class TaskStates
{
    /// <summary>Whether the state is final.</summary>
    public static bool IsTerminal(this TaskState state) => state > TaskState.Running;
}

/// <summary>One slot's (or one node's) unit of work: it is placed once, runs at most once, and is replaced rather than restarted.</summary>
/// <remarks>
/// Not called <c>Task</c>, because the framework has a type of that name. In the store, all tasks of a spec version share one
/// <see cref="Spec"/>.
/// </remarks>
public sealed record ServiceTask
{
    [JsonPropertyName("ID")] public required TaskId Id { get; init; }
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }
    public string? Name { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public required TaskSpec Spec { get; init; }
    [JsonPropertyName("ServiceID")] public ServiceId ServiceId { get; init; }
    /// <summary>From 1 for replicated services; 0 for global ones.</summary>
    public int Slot { get; init; }
    /// <summary>Empty until the scheduler has placed the task.</summary>
    [JsonPropertyName("NodeID")] public NodeId NodeId { get; init; }
    public ServiceTaskStatus Status { get => field ?? new(); init; } = new();
    public TaskState DesiredState { get; init; }
    public IReadOnlyList<NetworkAttachment> NetworksAttachments { get; init => field = value ?? []; } = [];
    public ObjectVersion? JobIteration { get; init; }

    /// <summary>The <see cref="JobRun.Number"/> of its run, if that was scheduled or requested; else 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public int Run { get; init; }

    /// <summary>The generic resources and CDI devices of its node that the scheduler gave it; null instead of an empty list.</summary>
    public IReadOnlyList<GenericResource>? AssignedGenericResources { get; init; }

    /// <summary>The service's spec version this task was made from.</summary>
    public ObjectVersion? SpecVersion { get; init; }

    /// <summary>The time from which the replacement's desired state may become running: after the restart policy's delay.</summary>
    public DateTimeOffset? NotBefore { get; init; }

    /// <summary>
    /// The time at which the manager learned that the task is running. A task with a health check is running once it is healthy.
    /// </summary>
    public DateTimeOffset? RunningSince { get; init; }

    /// <summary>
    /// The service's name when the task was created. The task's container is named <c>NAME.SLOT.ID</c>, and the task's history outlives the
    /// service.
    /// </summary>
    public string ServiceName { get => field ?? ""; init; } = "";

    /// <summary>The host name that its slot keeps. Null: the template, the node or the container's id decides it.</summary>
    public string? SlotHostname { get; init; }

    /// <summary>The ports of the service that this task publishes on its own host (mode <c>host</c>).</summary>
    public IReadOnlyList<PortConfig> HostPorts { get; init => field = value ?? []; } = [];

    /// <summary>Set when the task replaces one on a drained or unresponsive node, or one that a rebalancing moves.</summary>
    [JsonPropertyName("Relief")]
    public TaskReplacement? Replaces { get; init; }

    /// <summary>Set when the task is prepared while the slot's old task still serves, and must not run beside it.</summary>
    public TaskHandover? Handover { get; init; }

    /// <summary>The tasks of its node whose room it gets. It starts when they have ended. Null instead of an empty list.</summary>
    public IReadOnlyList<TaskId>? Preempts { get; init; }

    /// <summary>The name of the task that has preempted the slot's task before this one, such as <c>shop_db.1</c>.</summary>
    public string? PreemptedBy { get; init; }

    /// <summary>The nodes on which the slot's earlier tasks of this template could not start; null instead of an empty list.</summary>
    public IReadOnlyList<NodePenalty>? Penalties { get; init; }

    /// <summary>The failures in a row of the slot's tasks before this one; null if the last of them did not fail.</summary>
    public FailureStreak? EarlierFailures { get; init; }

    /// <summary>The volumes of its mounts of type <c>cluster</c>, in their order, once it has a node; null if it has none.</summary>
    public IReadOnlyList<VolumeAttachment>? Volumes { get; init; }
}

/// <summary>
/// The order of a <c>stop-first</c> replacement: the new task is prepared, then the old one stops, then the new one starts. So the new
/// task may be placed on the resources and host ports that the old one still holds.
/// </summary>
public sealed record TaskHandover
{
    /// <summary>Old tasks of other slots that stop too, because the new task needs more than its own slot frees.</summary>
    public IReadOnlyList<TaskId> Evicts { get; init => field = value ?? []; } = [];
}

/// <summary>Failures in a row of one slot's tasks with the same template.</summary>
/// <param name="Since">The time of the first failure, by the leader's clock.</param>
public sealed record FailureStreak(int Count, DateTimeOffset Since)
{
    /// <summary>Two failures within this time are a crash loop.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    /// <summary>The streak that ends with this failed task. A task that ran for a while begins a new streak.</summary>
    public static FailureStreak EndingWith(ServiceTask failed) =>
        failed.EarlierFailures is { } earlier && failed.Status.RanFor < Window
            ? earlier with { Count = earlier.Count + 1 }
            : new(1, failed.UpdatedAt);
}

/// <summary>A node that the scheduler takes last for a task, because the slot's earlier tasks could not run there.</summary>
public sealed record NodePenalty
{
    [JsonPropertyName("NodeID")] public NodeId NodeId { get; init; }
    public int Failures { get; init; }
    public DateTimeOffset Until { get; init; }
}

/// <summary>
/// The link from a replacement to the task that it replaces. A task on a drained or unresponsive node keeps its slot until its replacement
/// runs.
/// </summary>
public sealed record TaskReplacement
{
    /// <summary>The task to stop.</summary>
    [JsonPropertyName("TaskID")] public required TaskId TaskId { get; init; }

    /// <summary>The time at which the old task is stopped even if the replacement does not run.</summary>
    public DateTimeOffset Until { get; init; }

    /// <summary>Set by a rebalancing: the only node for the replacement. If it does not come up there, the old task stays.</summary>
    public NodeId? Target { get; init; }

    /// <summary>True: the old task's node is down and not lost yet. If that node comes back in time, the old task stays.</summary>
    public bool? IsStandIn { get; init; }

    /// <summary>Set by a rebalancing: its reason, for people.</summary>
    public string? Reason { get; init; }
}

/// <summary>The observed part of a task: its state, the time of that state, and any error.</summary>
public sealed record ServiceTaskStatus
{
    public DateTimeOffset Timestamp { get; init; }
    public TaskState State { get; init; }
    public string? Message { get; init; }
    /// <summary>The error that keeps the task from making progress.</summary>
    public string? Err { get; init; }
    /// <summary>The code of <see cref="Err"/> in <see cref="Problems.ProblemTypes"/>. Releases before 0.12.0 stored none.</summary>
    public string? Cause { get; init; }
    /// <summary>
    /// The time at which the failed step is retried. The node reports it for an image that it waits for; the API fills it in otherwise.
    /// </summary>
    public DateTimeOffset? NextAttempt { get; init; }
    /// <summary>The reason why the failed step is not retried. Filled in by the API, never stored.</summary>
    public string? GivenUp { get; init; }
    /// <summary>
    /// The time from the task's first report as running to this report, by its node's clock. Zero if it never ran, or if a manager of an
    /// older release stored the report.
    /// </summary>
    [JsonAs(typeof(NanosecondsContract)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan RanFor { get; init; }
    /// <summary>Whether the container has been started and its <c>post_start</c> hooks have not ended yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool RunsHooks { get; init; }
    /// <summary>Whether the task has no health check, and is starting only because its program has not opened its ports yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool AwaitsListener { get; init; }
    /// <summary>
    /// Whether the task's readiness check fails; <see cref="Err"/> has its output. A task is starting until the check has passed once.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool NotReady { get; init; }

    /// <summary>The task is not ready because its container is paused. It gets connections only while no other task serves.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPaused { get; init; }

    /// <summary>The program has exited with 0, but too late to have completed, so it is restarted. Only the managers set it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsRecycled { get; init; }

    /// <summary>The number of the task's processes that the kernel has killed for memory. The task may have gone on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public int OomKills { get; init; }
    /// <summary>The reason why the task did not get the container's files of the slot's last task on its node.</summary>
    public string? CleanStart { get; init; }
    /// <summary>Whether the task was rejected because its host uses the addresses of one of its networks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool RangeTaken { get; init; }
    /// <summary>
    /// The ports on which its program listens, such as <c>80/tcp</c>. Reported by some tasks of a service, so that its next task can
    /// wait for them. May be empty for a task with a health check, which shows that better.
    /// </summary>
    public IReadOnlyList<string> Listens { get; init => field = value ?? []; } = [];
    /// <summary>Set while the task's program, after its time to start, does not listen on a port that its service publishes.</summary>
    public PortMismatch? PortMismatch { get; init; }
    public TaskContainerStatus? ContainerStatus { get; init; }
    /// <summary>Stored only if the node has chosen a port. The API fills it in for other tasks with ports in host mode.</summary>
    public TaskPortStatus? PortStatus { get; init; }
}

/// <summary>The id, process id and exit code of a task's container, as part of the task's status.</summary>
public sealed record TaskContainerStatus
{
    [JsonPropertyName("ContainerID")] public string ContainerId { get => field ?? ""; init; } = "";
    [JsonPropertyName("PID")] public int Pid { get; init; }
    public int ExitCode { get; init; }
}

/// <summary>The ports that a task publishes on its own node, as part of the task's status.</summary>
public sealed record TaskPortStatus
{
    public IReadOnlyList<PortConfig> Ports { get; init => field = value ?? []; } = [];
}

/// <summary>A task's attachment to a network. In the store it has the network's id only; REST responses include the network.</summary>
public sealed record NetworkAttachment
{
    public TaskNetwork? Network { get; init; }
    /// <summary>In CIDR form.</summary>
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Aliases { get; init => field = value ?? []; } = [];
    [JsonPropertyName("NetworkID")] public NetworkId NetworkId { get; init; }
}
