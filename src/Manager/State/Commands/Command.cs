using System.Text.Json.Serialization;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.State.Commands;

/// <summary>One log entry's payload. Ids and times are made by the proposer, so that Apply is a function of state and command.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(InitSwarm), "swarm-init")]
[JsonDerivedType(typeof(UpdateSwarm), "swarm-update")]
[JsonDerivedType(typeof(ResumeSwarm), "swarm-resume")]
[JsonDerivedType(typeof(SetSecurity), "swarm-security")]
[JsonDerivedType(typeof(UpdateNode), "node-update")]
[JsonDerivedType(typeof(RemoveNode), "node-remove")]
[JsonDerivedType(typeof(CreateService), "service-create")]
[JsonDerivedType(typeof(UpdateService), "service-update")]
[JsonDerivedType(typeof(ControlUpdate), "service-control-update")]
[JsonDerivedType(typeof(RemoveService), "service-remove")]
[JsonDerivedType(typeof(RunJob), "job-run")]
[JsonDerivedType(typeof(CancelRun), "job-cancel")]
[JsonDerivedType(typeof(AdvanceSchedule), "schedule-advance")]
[JsonDerivedType(typeof(StartRun), "run-start")]
[JsonDerivedType(typeof(EndRun), "run-end")]
[JsonDerivedType(typeof(CreateNetwork), "network-create")]
[JsonDerivedType(typeof(RemoveNetwork), "network-remove")]
[JsonDerivedType(typeof(CreateSecret), "secret-create")]
[JsonDerivedType(typeof(UpdateSecret), "secret-update")]
[JsonDerivedType(typeof(RemoveSecret), "secret-remove")]
[JsonDerivedType(typeof(CreateConfig), "config-create")]
[JsonDerivedType(typeof(UpdateConfigLabels), "config-update")]
[JsonDerivedType(typeof(RemoveConfig), "config-remove")]
[JsonDerivedType(typeof(ReplacePayload), "payload-replace")]
[JsonDerivedType(typeof(DeployStack), "stack-deploy")]
[JsonDerivedType(typeof(AdvanceDeploy), "deploy-advance")]
[JsonDerivedType(typeof(RepeatDeploy), "deploy-repeat")]
[JsonDerivedType(typeof(JudgeRelease), "release-judged")]
[JsonDerivedType(typeof(StopMigration), "migration-stop")]
[JsonDerivedType(typeof(RepeatMigration), "migration-repeat")]
[JsonDerivedType(typeof(SetStackStopped), "stack-stopped-set")]
[JsonDerivedType(typeof(RemoveStack), "stack-remove")]
[JsonDerivedType(typeof(ExpireStack), "stack-expire")]
[JsonDerivedType(typeof(AdvanceRemoval), "stack-removal-advance")]
[JsonDerivedType(typeof(RestoreStack), "stack-restore")]
[JsonDerivedType(typeof(ChangeStackEnv), "stack-env-change")]
[JsonDerivedType(typeof(PutWatch), "watch-put")]
[JsonDerivedType(typeof(SetMaintenance), "stack-maintenance-set")]
[JsonDerivedType(typeof(PermitOneOff), "one-off-permit")]
[JsonDerivedType(typeof(RestoreService), "service-restore")]
[JsonDerivedType(typeof(CreateUser), "user-create")]
[JsonDerivedType(typeof(UpdateUser), "user-update")]
[JsonDerivedType(typeof(RotateUser), "user-rotate")]
[JsonDerivedType(typeof(LogOutUser), "user-logout")]
[JsonDerivedType(typeof(BeginSession), "session-begin")]
[JsonDerivedType(typeof(EndSession), "session-end")]
[JsonDerivedType(typeof(SetQuotaLease), "quota-lease-set")]
[JsonDerivedType(typeof(RemoveUser), "user-remove")]
[JsonDerivedType(typeof(SetRegistry), "registry-set")]
[JsonDerivedType(typeof(CreateRegistryToken), "registry-token-create")]
[JsonDerivedType(typeof(RemoveRegistryToken), "registry-token-remove")]
[JsonDerivedType(typeof(PutManifest), "registry-manifest-put")]
[JsonDerivedType(typeof(RemoveManifest), "registry-manifest-remove")]
[JsonDerivedType(typeof(BeginRebalance), "rebalance-begin")]
[JsonDerivedType(typeof(CancelRebalance), "rebalance-cancel")]
[JsonDerivedType(typeof(AdvanceWireGuard), "wireguard-advance")]
[JsonDerivedType(typeof(AdvanceRebalance), "rebalance-advance")]
[JsonDerivedType(typeof(MoveVolume), "volume-move")]
[JsonDerivedType(typeof(ForgetVolume), "volume-forget")]
[JsonDerivedType(typeof(AbandonVolume), "volume-abandon")]
[JsonDerivedType(typeof(BackUpVolume), "volume-backup")]
[JsonDerivedType(typeof(VerifyVolume), "volume-verify")]
[JsonDerivedType(typeof(RecordSwarmBackup), "swarm-backup-record")]
[JsonDerivedType(typeof(PromoteVolume), "volume-promote")]
[JsonDerivedType(typeof(AdoptVolumeEpochs), "volumes-adopt")]
[JsonDerivedType(typeof(RestoreVolume), "volume-restore")]
[JsonDerivedType(typeof(CancelRestore), "volume-restore-cancel")]
[JsonDerivedType(typeof(SetRepositoryCreator), "repository-creator-set")]
[JsonDerivedType(typeof(EditVolumes), "volumes-edit")]
[JsonDerivedType(typeof(ReportVolumes), "volumes-report")]
[JsonDerivedType(typeof(CreateClusterVolume), "csi-create")]
[JsonDerivedType(typeof(UpdateClusterVolume), "csi-update")]
[JsonDerivedType(typeof(RemoveClusterVolume), "csi-remove")]
[JsonDerivedType(typeof(ReleaseClusterVolume), "csi-release")]
[JsonDerivedType(typeof(RecordClusterVolume), "csi-record")]
[JsonDerivedType(typeof(DeleteClusterVolume), "csi-delete")]
[JsonDerivedType(typeof(HoldClusterVolume), "csi-hold")]
[JsonDerivedType(typeof(BeginPublication), "csi-begin")]
[JsonDerivedType(typeof(AdvancePublication), "csi-advance")]
[JsonDerivedType(typeof(SetAddressRecords), "address-records")]
[JsonDerivedType(typeof(EditCertificates), "certificates-edit")]
[JsonDerivedType(typeof(SetPrivateCa), "private-ca-set")]
[JsonDerivedType(typeof(EditAlerts), "alerts-edit")]
[JsonDerivedType(typeof(EditProblems), "problems-edit")]
[JsonDerivedType(typeof(MarkProblems), "problems-mark")]
[JsonDerivedType(typeof(ConfirmNotification), "notification-confirm")]
[JsonDerivedType(typeof(RecordImageCheck), "image-check-record")]
[JsonDerivedType(typeof(RecordImages), "images-record")]
[JsonDerivedType(typeof(RecordCalls), "calls-record")]
[JsonDerivedType(typeof(AddPart), "part-add")]
[JsonDerivedType(typeof(ApplyParts), "parts-apply")]
[JsonDerivedType(typeof(DiscardParts), "parts-discard")]
[JsonDerivedType(typeof(Turn), "turn")]
[JsonDerivedType(typeof(CreateTasks), "tasks-create")]
[JsonDerivedType(typeof(SetDesiredStates), "tasks-desire")]
[JsonDerivedType(typeof(AttachTasks), "tasks-attach")]
[JsonDerivedType(typeof(PlaceTasks), "tasks-place")]
[JsonDerivedType(typeof(ExplainTasks), "tasks-explain")]
[JsonDerivedType(typeof(DeleteTasks), "tasks-delete")]
[JsonDerivedType(typeof(ReportTasks), "tasks-report")]
[JsonDerivedType(typeof(SetUpdateStatus), "service-update-status")]
[JsonDerivedType(typeof(FailCanary), "service-fail-canary")]
[JsonDerivedType(typeof(SetFailingRequests), "service-requests")]
[JsonDerivedType(typeof(RollBackService), "service-rollback")]
[JsonDerivedType(typeof(SetAutoscaleStatus), "service-autoscale")]
[JsonDerivedType(typeof(SetServicePorts), "service-ports")]
[JsonDerivedType(typeof(SetVirtualAddresses), "service-addresses")]
[JsonDerivedType(typeof(SetSlotAddresses), "service-slot-addresses")]
[JsonDerivedType(typeof(DeleteServices), "services-delete")]
[JsonDerivedType(typeof(AllocateNetwork), "network-allocate")]
[JsonDerivedType(typeof(DeleteNetworks), "networks-delete")]
[JsonDerivedType(typeof(AttachContainers), "containers-attach")]
[JsonDerivedType(typeof(AddressContainers), "containers-address")]
[JsonDerivedType(typeof(JoinNode), "node-join")]
[JsonDerivedType(typeof(RegisterNode), "node-register")]
[JsonDerivedType(typeof(SetNodeState), "node-state")]
[JsonDerivedType(typeof(RecordMeasurements), "measurements-record")]
[JsonDerivedType(typeof(ConfirmNodeTls), "node-tls")]
[JsonDerivedType(typeof(SetManager), "node-manager")]
[JsonDerivedType(typeof(LeaveNode), "node-leave")]
[JsonDerivedType(typeof(ForceNewCluster), "swarm-begin-anew")]
public abstract record Command
{
    /// <summary>The proposer's clock; becomes CreatedAt and UpdatedAt.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>A retried command has the same id, and Apply returns the outcome of the first.</summary>
    public string? RequestId { get; init; }

    /// <summary>
    /// The client whose request it is: a user of the manager's host, such as <c>root</c>, or the subject of a certificate, such as
    /// <c>CN=alice</c>. Null: the cluster's own work.
    /// </summary>
    public string? By { get; init; }

    /// <summary>The client's IP address, or <c>local</c> for a unix socket.</summary>
    public string? ClientAddress { get; init; }

    /// <summary>The user whose request it is. Null: the command needs no check.</summary>
    public string? UserId { get; init; }

    /// <summary>The result of the leader's check of rights. The commands of users who are not admins need one.</summary>
    public RightsVerdict? Verdict { get; init; }

    /// <summary>The stack as its user has seen it. The command is refused if the stack has changed since.</summary>
    public StackStamp? Expected { get; init; }

    /// <summary>The parts of a change's plan that the cluster records; null if there are none.</summary>
    public ChangeEffects? Effects { get; init; }

    /// <summary>
    /// The images with a digest that the manager has found under a name of the stack. Only the check of rights reads them.
    /// </summary>
    public IReadOnlyList<string>? OwnImages { get; init; }

    /// <summary>It is not an entry of the log, so the outcome may differ between releases.</summary>
    internal bool IsDryRun { get; init; }

    /// <summary>
    /// The rules by which every manager applies it (<see cref="Apply.ApplyRules"/>). The leader sets them, for the entry as a whole.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Rules { get; init; }
}

/// <summary>The result of the leader's dry run of a command, with the rights of its user.</summary>
/// <param name="Index">The log index of the state on which it ran.</param>
public sealed record RightsVerdict(ulong Index, Refusal? Refusal);

/// <summary>The first entry of a cluster: creates the cluster and its first node.</summary>
public sealed record InitSwarm(Swarm Swarm, Node FirstNode) : Command
{
    /// <summary>The cluster's CA and tokens. Null in the entries of clusters that were created before nodes had certificates.</summary>
    public ClusterSecurity? Security { get; init; }
}

/// <summary>Replaces the swarm's spec, if the swarm is still at the given version.</summary>
internal sealed record UpdateSwarm(ulong Version, SwarmSpec Spec) : Command
{
    /// <summary>New tokens or a rotation of the CA. Either the spec and these change or neither does.</summary>
    public SetSecurity? Security { get; init; }
}

/// <summary>Replaces the cluster's security as a whole.</summary>
/// <param name="Version">The version that the new one was made from; zero if there was none.</param>
public sealed record SetSecurity(ulong Version, ClusterSecurity Security) : Command;

/// <summary>Replaces a node's spec, if the node is still at the given version.</summary>
internal sealed record UpdateNode(NodeId Id, ulong Version, NodeSpec Spec) : Command;

/// <summary>Removes a node from the cluster and revokes its certificates.</summary>
internal sealed record RemoveNode(NodeId Id, bool Force) : Command;

/// <summary>A node leaves the cluster: it becomes a worker that is down, and its tasks are replaced.</summary>
internal sealed record LeaveNode(NodeId Id) : Command;

/// <summary>
/// Raft was started again with one manager (<c>--force-new-cluster</c>). Every other manager becomes a worker that is down until it reports
/// again.
/// </summary>
/// <param name="Address">The remaining manager's present address, <c>host:port</c>.</param>
/// <param name="Member">Its member number, which stays the same, as its journal does. Null: derived from its node's id.</param>
public sealed record ForceNewCluster(NodeId Self, string Address, ulong? Member = null) : Command;

/// <summary>Adds a service to the cluster state; later commands create its tasks.</summary>
internal sealed record CreateService(ServiceId Id, ServiceSpec Spec) : Command
{
    /// <summary>Credentials for the registry of its image, if there are any.</summary>
    public RegistryAuth? Registry { get; init; }
}

/// <summary>Replaces or rolls back a service's spec, if the service is still at the given version.</summary>
/// <param name="Rollback">True: the previous spec becomes the spec again; <paramref name="Spec"/> is ignored.</param>
internal sealed record UpdateService(ServiceId Id, ulong Version, ServiceSpec Spec, bool Rollback = false) : Command
{
    /// <summary>Credentials for the registry of its image; null keeps the present ones.</summary>
    public RegistryAuth? Registry { get; init; }
}

/// <summary>Removes a service, for <c>DELETE /services/{id}</c> or as part of a stack.</summary>
internal sealed record RemoveService(ServiceId Id) : Command;

/// <summary>Lets a node run a one-off command of a service.</summary>
internal sealed record PermitOneOff(OneOffPermit Permit) : Command
{
    /// <summary>Null unless the user has a quota.</summary>
    public QuotaLease? Lease { get; init; }

    /// <summary>The masked command, for the audit trail.</summary>
    public string? Text { get; init; }
}

/// <summary>Sets and removes variables of a stack.</summary>
internal sealed record ChangeStackEnv(string Stack, StackEnvChange Change) : Command;

internal sealed record SetMaintenance(string Stack, bool IsOn) : Command
{
    /// <inheritdoc cref="StackMaintenance.Key"/>
    public string? Key { get; init; }
}

/// <summary>Adds a network to the cluster state, for <c>POST /networks/create</c>.</summary>
internal sealed record CreateNetwork(NetworkId Id, NetworkCreateRequest Spec) : Command;

/// <summary>Removes a cluster network, for <c>DELETE /networks/{id}</c> or as part of a stack.</summary>
internal sealed record RemoveNetwork(NetworkId Id) : Command;

/// <summary>Stores a new secret and its data, for <c>POST /secrets/create</c>.</summary>
internal sealed record CreateSecret(string Id, SecretSpec Spec) : Command;

/// <summary>Replaces a secret's labels; a change of its name, data or templating is refused.</summary>
internal sealed record UpdateSecret(string Id, ulong Version, SecretSpec Spec) : Command;

/// <summary>Removes a secret, for <c>DELETE /secrets/{id}</c> or as part of a stack.</summary>
internal sealed record RemoveSecret(string Id) : Command;

/// <summary>Stores a new config and its data, for <c>POST /configs/create</c>.</summary>
internal sealed record CreateConfig(string Id, ConfigSpec Spec) : Command;

/// <summary>Replaces a config's labels; a change of its name, data or templating is refused.</summary>
public sealed record UpdateConfigLabels(string Id, ulong Version, ConfigSpec Spec) : Command;

/// <summary>Removes a config, for <c>DELETE /configs/{id}</c> or as part of a stack.</summary>
internal sealed record RemoveConfig(string Id) : Command;

/// <summary>Removes a stack's services, secrets, configs and networks in one step.</summary>
internal sealed record RemoveStack(string Name) : Command
{
    /// <summary>Also begins the removal of the stack's data. Refused unless the stack is a preview.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool RemovesPreview { get; init; }
}

/// <summary>
/// Begins the deploy of a whole stack. There is an id for each of the spec's objects, in their order; an object that exists keeps its own.
/// </summary>
internal sealed record DeployStack(
    string Name, StackSpec Spec, IReadOnlyList<NetworkId> NetworkIds, IReadOnlyList<ServiceId> ServiceIds) : Command
{
    public IReadOnlyList<NetworkId> NetworkIds { get; init => field = value ?? []; } = NetworkIds ?? [];
    public IReadOnlyList<ServiceId> ServiceIds { get; init => field = value ?? []; } = ServiceIds ?? [];
    public IReadOnlyList<string> SecretIds { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> ConfigIds { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> ClusterVolumeIds { get; init => field = value ?? []; } = [];

    /// <summary>Registry credentials, by the name of the service whose image needs them.</summary>
    public IReadOnlyDictionary<string, RegistryAuth> Registries { get; init => field = value ?? NoRegistries; } = NoRegistries;

    /// <summary>Services keep their specs until the jobs that they await have completed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HoldsDependents { get; init; }

    /// <summary>The command is refused while another deploy updates the stack. Otherwise it takes over from that deploy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsExclusive { get; init; }

    /// <summary>The time since the client has begun the deploy, with its builds.</summary>
    public TimeSpan? Waited { get; init; }

    /// <summary>Replaces the monitor period of every service for the deploy's state.</summary>
    public TimeSpan? Monitor { get; init; }

    /// <summary>The services on which a migration depends, and which it does not need at their new version.</summary>
    public IReadOnlyList<string> UpdatedLast { get; init => field = value ?? []; } = [];

    /// <summary>The <see cref="Skipped"/> services, for Apply: a deploy after a failed one does not wait for them.</summary>
    public IReadOnlyList<string> Unawaited { get; init => field = value ?? []; } = [];

    /// <summary>The new volumes that begin with a backup of another stack.</summary>
    public IReadOnlyList<VolumeFill>? Fills { get; init; }

    /// <summary>The services of the file that the request leaves out. Only the plan reads them, so they are not stored.</summary>
    internal IReadOnlyList<string> Skipped { get; init => field = value ?? []; } = [];

    /// <summary>The services of the file whose profiles are not enabled. Only the plan's texts read them.</summary>
    internal IReadOnlyList<string> Disabled { get; init => field = value ?? []; } = [];

    private static readonly IReadOnlyDictionary<string, RegistryAuth> NoRegistries =
        System.Collections.Frozen.FrozenDictionary<string, RegistryAuth>.Empty;
}
