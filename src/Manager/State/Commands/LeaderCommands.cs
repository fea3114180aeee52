using System.Text.Json.Serialization;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Commands;

// Commands of the leader's own control plane. None of them is ever refused: if an object has changed since the command was planned, the
// step does nothing, and the part that proposed it plans again with the next state.

/// <summary>A command that only the present leader may write. It is never forwarded, because a new leader decides for itself.</summary>
internal abstract record LeaderCommand : Command;

/// <summary>The commands of one turn of the control loop, applied in this order in one entry.</summary>
internal sealed record Turn(IReadOnlyList<Command> Steps) : LeaderCommand
{
    public IReadOnlyList<Command> Steps { get; init => field = value ?? []; } = Steps ?? [];
}

/// <summary>Makes tasks from their service's spec, which is therefore not in the entry.</summary>
internal sealed record CreateTasks(IReadOnlyList<NewTask> Tasks) : Command
{
    public IReadOnlyList<NewTask> Tasks { get; init => field = value ?? []; } = Tasks ?? [];
}

/// <summary>One task that <c>CreateTasks</c> is to create from its service's spec.</summary>
/// <param name="SpecVersion">The spec version that the task was planned for. If the service has another one by now, the task is not
/// created.</param>
/// <param name="NodeId">Given for global services, empty otherwise.</param>
/// <param name="NotBefore">When the restart policy's delay ends; only for a desired state of ready.</param>
/// <param name="Replaces">The task on a drained or silent node that is stopped when this one runs.</param>
internal sealed record NewTask(
    TaskId Id, ServiceId ServiceId, ulong SpecVersion, int Slot, NodeId NodeId, TaskState DesiredState, DateTimeOffset? NotBefore = null,
    [property: JsonPropertyName("Relief")] TaskReplacement? Replaces = null)
{
    public TaskHandover? Handover { get; init; }
    public IReadOnlyList<NodePenalty>? Penalties { get; init; }
    public FailureStreak? EarlierFailures { get; init; }
    public string? PreemptedBy { get; init; }

    /// <summary>A task whose version the new one gets instead of the spec's, because the update has not reached the slot.</summary>
    public TaskId? TemplateOf { get; init; }
}

/// <summary>Changes desired states, which only ever move forward.</summary>
internal sealed record SetDesiredStates(IReadOnlyList<DesiredChange> Tasks) : Command
{
    public IReadOnlyList<DesiredChange> Tasks { get; init => field = value ?? []; } = Tasks ?? [];
}

/// <summary>A task's new desired state, as an item of <c>SetDesiredStates</c>.</summary>
internal sealed record DesiredChange(TaskId Id, TaskState State);

/// <summary>Gives tasks their addresses; a new task becomes pending.</summary>
internal sealed record AttachTasks(IReadOnlyList<TaskAttachments> Tasks) : Command
{
    public IReadOnlyList<TaskAttachments> Tasks { get; init => field = value ?? []; } = Tasks ?? [];
}

/// <summary>The networks and addresses that <c>AttachTasks</c> gives one task.</summary>
internal sealed record TaskAttachments(TaskId Id, IReadOnlyList<NetworkAttachment> Attachments)
{
    public IReadOnlyList<NetworkAttachment> Attachments { get; init => field = value ?? []; } = Attachments ?? [];
}

/// <summary>Gives pending tasks their nodes; they become assigned.</summary>
internal sealed record PlaceTasks(IReadOnlyList<TaskPlacement> Tasks) : Command
{
    public IReadOnlyList<TaskPlacement> Tasks { get; init => field = value ?? []; } = Tasks ?? [];
}

/// <summary>The node that the scheduler chose for one task, as an item of <c>PlaceTasks</c>.</summary>
internal sealed record TaskPlacement(TaskId Id, NodeId NodeId)
{
    /// <summary>The id of a volume for each of the task's mounts of type <c>cluster</c>; null if it has none.</summary>
    public IReadOnlyList<string>? ClusterVolumeIds { get; init; }

    /// <summary>Null if the task needs none.</summary>
    public IReadOnlyList<GenericResource>? AssignedGenericResources { get; init; }

    /// <summary>With victims, the task is only prepared. No node has seen it yet, so its desired state may go back to ready.</summary>
    public IReadOnlyList<TaskId>? Preempts { get; init; }
}

/// <summary>Records why tasks wait.</summary>
internal sealed record ExplainTasks(IReadOnlyList<TaskExplanation> Tasks) : Command
{
    public IReadOnlyList<TaskExplanation> Tasks { get; init => field = value ?? []; } = Tasks ?? [];
}

/// <summary>The reason why one task waits, as an item of <c>ExplainTasks</c>.</summary>
/// <param name="Cause">See <see cref="ServiceTaskStatus.Cause"/>.</param>
internal sealed record TaskExplanation(TaskId Id, string Error, string? Cause = null);

/// <summary>Deletes tasks whose containers are gone.</summary>
internal sealed record DeleteTasks(IReadOnlyList<TaskId> Ids) : Command
{
    public IReadOnlyList<TaskId> Ids { get; init => field = value ?? []; } = Ids ?? [];
}

/// <summary>The states that nodes reported for their own tasks.</summary>
internal sealed record ReportTasks(IReadOnlyList<NodeReport> Nodes) : LeaderCommand
{
    public IReadOnlyList<NodeReport> Nodes { get; init => field = value ?? []; } = Nodes ?? [];
}

/// <summary>The task status updates that one node has reported.</summary>
internal sealed record NodeReport(NodeId NodeId, IReadOnlyList<TaskStatusUpdate> Updates)
{
    public IReadOnlyList<TaskStatusUpdate> Updates { get; init => field = value ?? []; } = Updates ?? [];
}

/// <summary>Records the progress of a service's rolling update or rollback.</summary>
/// <param name="SpecVersion">The spec version that is being rolled out. If the service has another one by now, nothing is written.</param>
internal sealed record SetUpdateStatus(ServiceId Id, ulong SpecVersion, UpdateStatus Status) : LeaderCommand;

/// <summary>Restores the previous spec after an update failed by its own rule.</summary>
internal sealed record RollBackService(ServiceId Id, ulong SpecVersion, string Message) : Command;

/// <summary>Records the published ports allocated to a service, with the endpoint spec that they were allocated for.</summary>
internal sealed record SetServicePorts(ServiceId Id, EndpointSpec Spec, IReadOnlyList<PortConfig> Ports) : Command
{
    public IReadOnlyList<PortConfig> Ports { get; init => field = value ?? []; } = Ports ?? [];
}

/// <summary>Records the virtual IP addresses allocated to a service on its networks.</summary>
internal sealed record SetVirtualAddresses(ServiceId Id, IReadOnlyList<VirtualIp> Addresses) : Command
{
    public IReadOnlyList<VirtualIp> Addresses { get; init => field = value ?? []; } = Addresses ?? [];
}

/// <summary>Records all addresses that the slots of a service keep.</summary>
internal sealed record SetSlotAddresses(ServiceId Id, IReadOnlyList<SlotAddress> Addresses) : Command
{
    public IReadOnlyList<SlotAddress> Addresses { get; init => field = value ?? []; } = Addresses ?? [];
}

/// <summary>Deletes removed services that have no task left.</summary>
internal sealed record DeleteServices(IReadOnlyList<ServiceId> Ids) : Command
{
    public IReadOnlyList<ServiceId> Ids { get; init => field = value ?? []; } = Ids ?? [];
}

/// <summary>Records the subnets and the VXLAN id allocated to a network.</summary>
/// <param name="Vxlan">The network's tunnel id; 0 in entries from before hosts shared networks.</param>
internal sealed record AllocateNetwork(NetworkId Id, IReadOnlyList<IpamConfig> Config, int Vxlan = 0) : Command
{
    public IReadOnlyList<IpamConfig> Config { get; init => field = value ?? []; } = Config ?? [];
}

/// <summary>Deletes removed networks that no task uses any more.</summary>
internal sealed record DeleteNetworks(IReadOnlyList<NetworkId> Ids) : Command
{
    public IReadOnlyList<NetworkId> Ids { get; init => field = value ?? []; } = Ids ?? [];
}

/// <summary>Records which of a node's manually attached containers are new, have changed or are gone.</summary>
internal sealed record AttachContainers(NodeId NodeId) : LeaderCommand
{
    public IReadOnlyList<AttachedContainer> Containers { get; init => field = value ?? []; } = [];

    /// <summary>The keys of attachments that no longer exist.</summary>
    public IReadOnlyList<string> Gone { get; init => field = value ?? []; } = [];
}

/// <summary>Gives manually attached containers their addresses, or says why they get none.</summary>
internal sealed record AddressContainers(IReadOnlyList<ContainerAddress> Containers) : Command
{
    public IReadOnlyList<ContainerAddress> Containers { get; init => field = value ?? []; } = Containers ?? [];
}

/// <summary>The address that <c>AddressContainers</c> gives a standalone container on a cluster network.</summary>
/// <param name="Key">The <see cref="Attachment.Key"/>.</param>
internal sealed record ContainerAddress(string Key, AttachedAddress Given);

/// <summary>Adds a node that proved its right to join. It is ready when its agent has opened a session.</summary>
internal sealed record JoinNode(Node Node) : Command;

/// <summary>A node's agent has a session: the node is ready, and these are its description and conditions.</summary>
internal sealed record RegisterNode(NodeId Id, NodeDescription Description, string Address, string DataAddress = "") : LeaderCommand
{
    /// <summary>See <see cref="Node.BoundAddr"/>.</summary>
    public string? BoundAddress { get; init; }

    public PlannedStop? Stop { get; init; }

    public IReadOnlyList<NodeCondition> Conditions { get; init => field = value ?? []; } = [];
}

/// <summary>Replaces the measurements of some nodes and services.</summary>
internal sealed record RecordMeasurements : LeaderCommand
{
    public IReadOnlyList<MeasuredNode> Nodes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<MeasuredService> Services { get; init => field = value ?? []; } = [];
    public IReadOnlyList<MeasuredStacks>? Stacks { get; init; }
}

/// <summary>A node proved that it uses a certificate of this issuer, and reported which roots it trusts.</summary>
internal sealed record ConfirmNodeTls(NodeId Id, TlsInfo Tls) : Command;

/// <summary>Records a change of a node's state that the leader observed, such as down after missed heartbeats.</summary>
/// <param name="SilentSince">When the last heartbeat of a node that is down arrived.</param>
internal sealed record SetNodeState(NodeId Id, NodeState State, string Message, DateTimeOffset? SilentSince = null) : LeaderCommand;

/// <summary>
/// Puts the role requested in a node's spec into effect: before a promoted node joins the Raft group, and after a demoted one has left it.
/// </summary>
/// <param name="Address">The manager's address, <c>host:port</c>; null if the node is no longer a manager.</param>
/// <param name="Member">Its member number, which it sends when it asks to be admitted; null keeps the present one.</param>
internal sealed record SetManager(NodeId Id, string? Address, ulong? Member = null) : LeaderCommand;
