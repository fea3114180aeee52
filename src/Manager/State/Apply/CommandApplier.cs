using System.Collections.Immutable;
using System.Diagnostics;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>The result of applying one entry.</summary>
internal sealed record Applied(ClusterState State, Outcome Outcome, ImmutableArray<ObjectChange> Changes)
{
    /// <summary>The exception that the command threw, if any. The command is then refused, and the state is as it was.</summary>
    internal Exception? Fault { get; init; }

    /// <summary>The audit trail's new records of the client's changes.</summary>
    internal IReadOnlyList<AuditRecord> Audited { get; init; } = [];
}

/// <summary>Applies one command to the draft. Only a command for several objects returns a reply.</summary>
internal delegate StackReply? ApplyStep(Draft draft, Command command);

/// <summary>
/// The state machine: the same state, index and command give the same result on every manager and in every replay. It handles every
/// command: one that throws is refused, because an entry that stopped one manager would stop all of them, at every start.
/// </summary>
internal static class CommandApplier
{
    /// <param name="step">Applies the command; by default <see cref="Step"/>.</param>
    internal static Applied Run(ClusterState state, ulong index, Command command, ApplyStep? step = null) =>
        RightsFence.Advance(state, command, RunOnce(OwnershipSteps.Migrate(state, index, command), index, command, step));

    private static Applied RunOnce(ClusterState state, ulong index, Command command, ApplyStep? step)
    {
        if (command.RequestId is { Length: > 0 } known && state.Requests.Find(known) is { } earlier)
            return new(state with { Index = index }, earlier, []);
        if (RightsFence.Check(state, command) is { } refusal)
        {
            var (next, outcome) = (state with { Index = index }, new Outcome(index, refusal));
            return new(ReferenceEquals(refusal, RightsFence.Outdated) ? next : Remember(next, command, outcome), outcome, []);
        }

        try
        {
            return command is ApplyParts last && PartSteps.Assemble(state, last) is { } assembled
                ? Run(assembled.State, index, assembled.Command, step)
                : RunAtomic(state, index, command, step ?? Step);
        }
        catch (Exception fault) when (!IsOfThisProcess(fault))
        {
            var refused = Refuse(state, index, command.GetType().Name, fault);
            return refused with { State = Remember(refused.State, command, refused.Outcome) };
        }
    }

    /// <summary>Computes what the command would do if it were the next entry.</summary>
    internal static Applied DryRun(ClusterState state, Command command) =>
        Run(state, state.Index + 1, command with { RequestId = null, Rules = ApplyRules.InForce(state), IsDryRun = true });

    /// <summary>The entry has no effect. Its outcome contains no text of the exception, because that may differ between machines.</summary>
    internal static Applied Refuse(ClusterState state, ulong index, string what, Exception fault) => new(
        state with { Index = index },
        new(index,
            new(RefusalKind.OutOfSequence,
                [new("", $"{what} failed inside orch and changed nothing: the managers' logs have the reason under entry {index}")])
            {
                IsFault = true,
            }),
        [])
    {
        Fault = fault,
    };

    private static Applied RunAtomic(ClusterState state, ulong index, Command command, ApplyStep step)
    {
        var draft = new Draft(state, index, command);
        var stack = StackStamp.RefuseOutdated(draft, state, command) ? null : step(draft, command);
        DeployLock.RefuseUpdates(draft, state, command);
        if (draft.Refused is null)
            MigrationSteps.Record(draft, state, command);
        LifetimeSteps.Record(draft, state, command);
        RouteSteps.RefuseConflicts(draft, state, command);
        UserSteps.RefuseDenied(draft, state, command);
        var refused = draft.Refused is not null;
        if (!refused)
        {
            ChangeSteps.Record(draft, state, command);
            OutdatedMigrationSteps.Record(draft, state);
            HistorySteps.Record(draft, state, command);
            OwnershipSteps.Record(draft, state, command);
        }

        ImmutableArray<ObjectChange> changes = refused ? [] : [.. draft.Changes()];
        var outcome = new Outcome(index, draft.Refused is { } why ? new(why, [.. draft.Problems]) : null, refused ? null : stack);
        var audited = refused ? [] : AuditPlan.Plan(state, index, command, changes);
        var next = refused ? state with { Index = index } : AuditPlan.Record(draft.Finish(), command, audited);
        return new(Remember(next, command, outcome), outcome, changes) { Audited = audited };
    }

    private static ClusterState Remember(ClusterState state, Command command, Outcome outcome) =>
        command.RequestId is { Length: > 0 } id ? state with { Requests = state.Requests.Remember(id, outcome) } : state;

    /// <summary>
    /// Failures that depend on this process and not on the entry. If the entry were refused for them, this manager's state would differ
    /// from the others'.
    /// </summary>
    private static bool IsOfThisProcess(Exception failure) =>
        LoopWork.EndsProcess(failure)
            || failure is InsufficientExecutionStackException or TypeInitializationException or TypeLoadException or FileNotFoundException;

    internal static StackReply? Step(Draft draft, Command command)
    {
        if (draft.Swarm is null && command is not InitSwarm)
        {
            draft.Refuse(RefusalKind.Conflict, "this node is not part of a cluster: run \"orch swarm init\" first");
            return null;
        }

        switch (command)
        {
            case InitSwarm init: SwarmSteps.Init(draft, init); break;
            case UpdateSwarm update: SwarmSteps.Update(draft, update); break;
            case ResumeSwarm: PauseSteps.Resume(draft); break;
            case SetSecurity set: SwarmSteps.SetSecurity(draft, set); break;
            case UpdateNode update: NodeSteps.Update(draft, update); break;
            case RemoveNode remove: NodeSteps.Remove(draft, remove); break;
            case JoinNode join: NodeSteps.Join(draft, join); break;
            case RegisterNode register: NodeSteps.Register(draft, register); break;
            case SetNodeState set: NodeSteps.SetState(draft, set); break;
            case RecordMeasurements record: MeasurementSteps.Record(draft, record); break;
            case ConfirmNodeTls confirm: NodeSteps.ConfirmTls(draft, confirm); break;
            case SetManager set: NodeSteps.SetManager(draft, set); break;
            case LeaveNode leave: NodeSteps.Leave(draft, leave); break;
            case ForceNewCluster force: NodeSteps.ForceNewCluster(draft, force); break;
            case CreateService create: ServiceSteps.Create(draft, create); break;
            case UpdateService update: ServiceSteps.Update(draft, update); break;
            case ControlUpdate control: UpdateSteps.Control(draft, control); break;
            case FailCanary fail: UpdateSteps.FailCanary(draft, fail); break;
            case SetFailingRequests requests: RouteSteps.SetFailingRequests(draft, requests); break;
            case RemoveService remove: ServiceSteps.Remove(draft, remove); break;
            case SetUpdateStatus set: ServiceSteps.SetUpdateStatus(draft, set); break;
            case RollBackService back: ServiceSteps.RollBack(draft, back); break;
            case SetAutoscaleStatus set: AutoscaleSteps.Set(draft, set); break;
            case SetServicePorts set: ServiceSteps.SetPorts(draft, set); break;
            case SetVirtualAddresses set: ServiceSteps.SetAddresses(draft, set); break;
            case SetSlotAddresses set: ServiceSteps.SetAddresses(draft, set); break;
            case DeleteServices delete: ServiceSteps.Delete(draft, delete); break;
            case RunJob run: ScheduleSteps.Request(draft, run); break;
            case CancelRun cancel: MigrationRunSteps.Cancel(draft, cancel); break;
            case AdvanceSchedule advance: ScheduleSteps.Advance(draft, advance); break;
            case StartRun start: ScheduleSteps.Start(draft, start); break;
            case EndRun end: ScheduleSteps.End(draft, end); break;
            case PermitOneOff permit: OneOffSteps.Permit(draft, permit); break;
            case ChangeStackEnv change: StackEnvSteps.Change(draft, change); break;
            case PutWatch put: WatchSteps.Put(draft, put); break;
            case SetMaintenance set: RouteSteps.SetMaintenance(draft, set); break;
            case CreateNetwork create: NetworkSteps.Create(draft, create.Id, create.Spec); break;
            case RemoveNetwork remove: NetworkSteps.Remove(draft, remove); break;
            case AllocateNetwork allocate: NetworkSteps.Allocate(draft, allocate); break;
            case DeleteNetworks delete: NetworkSteps.Delete(draft, delete); break;
            case AttachContainers attach: AttachmentSteps.Attach(draft, attach); break;
            case AddressContainers address: AttachmentSteps.Address(draft, address); break;
            case CreateTasks create: TaskSteps.Create(draft, create); break;
            case SetDesiredStates set: TaskSteps.SetDesired(draft, set); break;
            case AttachTasks attach: TaskSteps.Attach(draft, attach); break;
            case PlaceTasks place: TaskSteps.Place(draft, place); break;
            case ExplainTasks explain: TaskSteps.Explain(draft, explain); break;
            case DeleteTasks delete: TaskSteps.Delete(draft, delete); break;
            case ReportTasks report: TaskSteps.Report(draft, report); break;
            case CreateSecret create: PayloadSteps.Create(draft, new Secret { Id = create.Id, Spec = create.Spec }, ""); break;
            case UpdateSecret update: PayloadSteps.Update(
                draft, PayloadSteps.Secrets(draft), update.Id, update.Version, update.Spec); break;
            case RemoveSecret remove: PayloadSteps.Remove(draft, PayloadSteps.Secrets(draft), remove.Id); break;
            case CreateConfig create: PayloadSteps.Create(draft, new Config { Id = create.Id, Spec = create.Spec }, ""); break;
            case UpdateConfigLabels update: PayloadSteps.Update(
                draft, PayloadSteps.Configs(draft), update.Id, update.Version, update.Spec); break;
            case RemoveConfig remove: PayloadSteps.Remove(draft, PayloadSteps.Configs(draft), remove.Id); break;
            case UserCommand change: UserSteps.Apply(draft, change); break;
            case BeginSession begin: SessionSteps.Begin(draft, begin); break;
            case EndSession end: SessionSteps.End(draft, end); break;
            case SetRegistry set: RegistrySteps.Set(draft, set); break;
            case CreateRegistryToken create: RegistrySteps.Create(draft, create); break;
            case RemoveRegistryToken remove: RegistrySteps.Remove(draft, remove); break;
            case PutManifest put: RegistrySteps.Put(draft, put); break;
            case RemoveManifest remove: RegistrySteps.Remove(draft, remove); break;
            case BeginRebalance begin: RebalanceSteps.Begin(draft, begin); break;
            case CancelRebalance: RebalanceSteps.Cancel(draft); break;
            case AdvanceWireGuard step: WireGuardSteps.Advance(draft, step); break;
            case AdvanceRebalance advance: RebalanceSteps.Advance(draft, advance); break;
            case MoveVolume move: VolumeRequestSteps.Move(draft, move); break;
            case ForgetVolume forget: VolumeRequestSteps.Forget(draft, forget); break;
            case AbandonVolume abandon: VolumeRequestSteps.Abandon(draft, abandon); break;
            case BackUpVolume backup: VolumeBackupSteps.BackUp(draft, backup); break;
            case VerifyVolume verify: VolumeBackupSteps.Verify(draft, verify); break;
            case RecordSwarmBackup saved: SwarmSteps.RecordBackup(draft, saved); break;
            case CancelRestore cancel: VolumeRequestSteps.CancelRestore(draft, cancel); break;
            case SetRepositoryCreator set: SwarmSteps.SetRepositoryCreator(draft, set); break;
            case PromoteVolume promote: VolumePromotionSteps.Promote(draft, promote); break;
            case AdoptVolumeEpochs adopt: VolumeSteps.Adopt(draft, adopt); break;
            case RestoreVolume restore: VolumeBackupSteps.Restore(draft, restore); break;
            case EditVolumes edit: VolumeSteps.Edit(draft, edit); break;
            case ReportVolumes report: VolumeSteps.Report(draft, report); break;
            case CreateClusterVolume create: ClusterVolumeSteps.Create(draft, create.Id, create.Request); break;
            case UpdateClusterVolume update: ClusterVolumeSteps.Update(draft, update); break;
            case RemoveClusterVolume remove: ClusterVolumeSteps.Remove(draft, remove); break;
            case ReleaseClusterVolume release: ClusterVolumeSteps.Release(draft, release); break;
            case RecordClusterVolume record: PublicationSteps.Record(draft, record); break;
            case DeleteClusterVolume delete: PublicationSteps.Delete(draft, delete); break;
            case HoldClusterVolume hold: PublicationSteps.Hold(draft, hold); break;
            case BeginPublication begin: PublicationSteps.Begin(draft, begin); break;
            case AdvancePublication advance: PublicationSteps.Advance(draft, advance); break;
            case SetAddressRecords records: RouteSteps.SetAddressRecords(draft, records); break;
            case EditCertificates edit: CertificateSteps.Edit(draft, edit); break;
            case SetPrivateCa set: CertificateSteps.SetCa(draft, set); break;
            case EditAlerts edit: AlertSteps.Edit(draft, edit); break;
            case EditProblems edit: AlertSteps.Edit(draft, edit); break;
            case MarkProblems mark: AlertSteps.Mark(draft, mark); break;
            case ConfirmNotification confirm: AlertSteps.Confirm(draft, confirm); break;
            case RecordImageCheck check: AlertSteps.Record(draft, check); break;
            case RecordImages record: ImageSteps.Record(draft, record); break;
            case RecordCalls record: AuditSteps.Record(draft, record); break;
            case AddPart add: PartSteps.Add(draft, add.Part); break;
            case ApplyParts: PartSteps.RefuseIncomplete(draft); break; // Run has not found its parts
            case DiscardParts: PartSteps.Discard(draft); break;
            case AdvanceDeploy advance: DeploySteps.Advance(draft, advance); break;
            case JudgeRelease judge: StackHistorySteps.SetVerdict(draft, judge); break;
            case RepeatDeploy repeat: DeployRequestSteps.Repeat(draft, repeat); break;
            case ExpireStack expire: ExpirySteps.Expire(draft, expire); break;
            case AdvanceRemoval advance: ExpirySteps.Advance(draft, advance); break;
            case StopMigration stop: MigrationRunSteps.Stop(draft, stop); break;
            case RepeatMigration repeat: MigrationRunSteps.Repeat(draft, repeat); break;
            case SetStackStopped set: return StackStopSteps.Set(draft, set);
            case DeployStack deploy: return VolumeFillSteps.Deploy(draft, deploy);
            case RemoveStack remove: return StackSteps.Remove(draft, remove);
            case RestoreStack restore: return DeployRequestSteps.BeginRollback(draft, restore);
            case RestoreService restore: RestoreSteps.Restore(draft, restore); break;
            case ReplacePayload replace: return RetiredPayloadSteps.Replace(draft, replace);
            case Turn turn:
                foreach (var step in turn.Steps)
                    Step(draft, step);
                break;
            default: throw new UnreachableException($"no step for a {command.GetType().Name}");
        }

        return null;
    }
}
