using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>The next step of one service's update, planned from the present state.</summary>
/// <param name="lost">Nodes that have been silent for too long. The update does not wait for what runs there.</param>
internal sealed class ServiceUpdate(
    Service service, IReadOnlyList<Slot> slots, DependencyConditions dependencies, IReadOnlySet<NodeId> lost, DateTimeOffset now)
{
    /// <summary>
    /// The time for which a new task may be without a node before the update's status says so: the old one's resources are free a moment
    /// after its end.
    /// </summary>
    private static readonly TimeSpan PlacementGrace = TimeSpan.FromSeconds(2);

    private readonly List<NewTask> create = [];
    private readonly List<DesiredChange> change = [];
    private readonly List<Command> commands = [];
    private readonly bool rollingBack = IsRollback(service);
    private readonly Rollout rollout = Rollout.From(IsRollback(service) ? service.Spec.RollbackConfig : service.Spec.UpdateConfig);
    private readonly DateTimeOffset? restartsSince = dependencies.RestartsSince(service);
    private DateTimeOffset? wake;
    private DateTimeOffset began = service.UpdateStatus?.StartedAt ?? now;

    internal Decision Plan(IdSource ids)
    {
        var stale = slots.Where(IsStale).ToList();
        if (service.UpdateStatus is { IsPaused: true })
            return Decision.Nothing;
        var under = service.UpdateStatus is { IsInProgress: true };
        if (!under && stale.Count == 0)
            return Decision.Nothing;
        if (!under)
        {
            began = now;
            WriteStatus(UpdateState.Updating, "update in progress", completed: null);
        }

        if (under && Failed())
            return new(commands);
        RetireReplaced();
        var (moving, withoutNode) = Moving();
        var held = DependencyWait();
        ReportWaiting(held ?? withoutNode);
        var next = stale.Where(s => !s.Live.Any(IsFresh) && (held is null || !s.Live.Any(HasBegun))).ToLookup(HasNoNode);
        var some = next[false].OrderBy(s => s.Live.Any(Serves)).ThenBy(s => s.Number).ThenBy(s => s.Node)
            .Take(Math.Max(0, rollout.Parallelism - moving));
        foreach (var slot in next[true].Concat(some).ToList())
            Replace(slot, ids);
        if (stale.Count == 0 && moving == 0)
            Complete();
        return new([.. commands, .. SlotCommands.Build(create, change, now)], wake);
    }

    /// <summary>The update cannot go on until one of its new tasks gets a node, and it waits for no other service.</summary>
    internal bool IsStalled() => Moving().WithoutNode is not null && DependencyWait() is null;

    private static bool IsRollback(Service service) =>
        service.UpdateStatus?.State is UpdateState.RollbackStarted or UpdateState.RollbackPaused;

    private string? DependencyWait() => slots.Any(IsStale) ? dependencies.HoldsUpdate(service) : null;

    private bool IsFresh(ServiceTask task) =>
        ReferenceEquals(task.Spec, service.Spec.TaskTemplate) && !(task.CreatedAt < restartsSince) && !MeshAddress.IsMissing(service, task)
        && task.HostPorts.SequenceEqual((service.Spec.EndpointSpec?.Ports ?? []).Where(p => p.PublishMode == "host"));

    private bool IsStale(Slot slot) => slot.HasLive ? slot.Live.Any(t => !IsFresh(t)) && !IsLeftAlone(slot) : !IsFresh(slot.Newest);

    /// <summary>The new task was started first and failed for good. Another one would fail as well, so the old task stays.</summary>
    private bool IsLeftAlone(Slot slot) => IsFresh(slot.Newest) && slot.IsGivenUp(slot.Newest);

    private bool IsOfThisUpdate(ServiceTask task) => IsFresh(task) && task.CreatedAt >= began;

    private static bool HasBegun(ServiceTask task) => task.Status.State is TaskState.Starting or TaskState.Running;

    /// <summary>The task ended by itself, and so early that this counts as a failure of the update.</summary>
    private bool FailedHere(ServiceTask task) =>
        task.Status.State is TaskState.Failed or TaskState.Rejected or TaskState.Complete && !RestartRule.IsDone(task)
            && IsOfThisUpdate(task)
        && !(task.Status.Timestamp > task.RunningSince + rollout.Monitor);

    /// <summary>Counts the slots that the update works on. The next ones have to wait while they are as many as the parallelism.</summary>
    /// <remarks>
    /// A slot that had no node before the update may go on without one. If it takes the node of another slot, that one may do without, too.
    /// But if fewer tasks find a node than before, the new version may fit nowhere: then the update leaves the old tasks alone.
    /// </remarks>
    /// <returns>The count, and the reason for the wait if all of the counted slots lack a node.</returns>
    private (int Count, string? WithoutNode) Moving()
    {
        string? withoutNode = null;
        var (moving, waiting, displaced, gained) = (0, 0, 0, 0);
        foreach (var slot in slots)
        {
            // If the new task failed, the update goes on to the next slot.
            if (slot.Tasks.Any(FailedHere) || slot.Live.FirstOrDefault(t => IsOfThisUpdate(t) && !lost.Contains(t.NodeId)) is not { } task)
                continue;
            var served = slot.Tasks.Where(HasServed).ToList();
            if (task.Status.State >= TaskState.Assigned ? IsMoving(task) : served.Count > 0 && MayGetNode(task, served))
                moving++;
            else if (task.Status.State >= TaskState.Assigned)
                gained += served.Count == 0 ? 1 : 0;
            else if (served.Any(t => t.DesiredState <= TaskState.Running))
                waiting++; // it was started first, and the old task serves on
            else if (served.Count > 0)
                displaced++;
            else
                continue;
            if (task.Status.State < TaskState.Assigned)
                withoutNode ??= $"waits for a node for {Name(slot)} ({task.Status.Err ?? "no suitable node"})";
        }

        var missing = waiting + Math.Max(0, displaced - gained);
        return (moving + missing, moving > 0 || missing == 0 ? null : withoutNode);
    }

    private string Name(Slot slot) =>
        slot.Number > 0 ? FormattableString.Invariant($"{service.Spec.Name}.{slot.Number}") : service.Spec.Name;

    /// <summary>The old task serves, or served until this update stopped it.</summary>
    private bool HasServed(ServiceTask task) => !IsFresh(task) && task.RunningSince is not null && !lost.Contains(task.NodeId)
        && (!task.Status.State.IsTerminal() || (task.Status.State == TaskState.Shutdown && task.UpdatedAt >= began));

    /// <summary>The new task has no node yet, but the old one still stops or ended only a moment ago.</summary>
    private bool MayGetNode(ServiceTask task, IReadOnlyList<ServiceTask> served)
    {
        if (served.Any(t => t.DesiredState > TaskState.Running && !t.Status.State.IsTerminal()))
            return true;
        var due = served.Select(t => t.UpdatedAt).Append(task.CreatedAt).Max() + PlacementGrace;
        if (due <= now)
            return false;
        wake = Decision.Earlier(wake, due);
        return true;
    }

    /// <summary>No task of the slot has a node, so nothing is lost when all such slots get their new tasks at once.</summary>
    private static bool HasNoNode(Slot slot) => slot.HasLive && slot.Live.All(t => t.Status.State < TaskState.Assigned);

    private bool Serves(ServiceTask task) => task.Status.State == TaskState.Running && !lost.Contains(task.NodeId);

    /// <summary>The new task does not run yet, or not for long enough.</summary>
    private bool IsMoving(ServiceTask task)
    {
        if (task.Status.State != TaskState.Running || task.DesiredState != TaskState.Running)
            return true;
        var due = (task.RunningSince ?? task.UpdatedAt) + rollout.Delay;
        if (due <= now)
            return false;
        wake = Decision.Earlier(wake, due);
        return true;
    }

    /// <summary>Stops old tasks whose new task was started first, when that runs. Nobody waits for old tasks on lost nodes.</summary>
    private void RetireReplaced()
    {
        foreach (var slot in slots.Where(s => s.Live.Any(IsFresh)))
            change.AddRange(
                slot.Live.Where(t => !IsFresh(t) && lost.Contains(t.NodeId)).Select(t => new DesiredChange(t.Id, TaskState.Shutdown)));
        foreach (var slot in slots.Where(s => s.Live.Any(t => IsFresh(t) && Serves(t))))
            change.AddRange(slot.Live.Where(t => !IsFresh(t)).Select(t => new DesiredChange(t.Id, TaskState.Shutdown)));
    }

    private void Replace(Slot slot, IdSource ids)
    {
        if (rollout.StartFirst)
        {
            // Tasks of an earlier update that do not run yet are useless, and would pile up beside the one that runs.
            change.AddRange(slot.Live.Where(t => !Serves(t)).Select(t => new DesiredChange(t.Id, TaskState.Shutdown)));
            create.Add(slot.CreateTask(service, ids.NextTask(), Slot.FirstDesired(dependencies.HoldsStart(service))));
            return;
        }

        change.AddRange(slot.Live.Select(t => new DesiredChange(t.Id, TaskState.Shutdown)));
        create.Add(slot.CreateTask(service, ids.NextTask(), TaskState.Ready));
    }

    private bool Failed()
    {
        var failed = slots.SelectMany(s => s.Tasks.Where(FailedHere).Take(1)).ToList();
        if (rollout.OnFailure == FailureAction.Continue || failed.Count == 0
            || (double)failed.Count / slots.Count <= rollout.MaxFailureRatio)
            return false;
        var reason = $"due to failure or early termination of task {failed[0].Id}";
        if (rollingBack)
            WriteStatus(UpdateState.RollbackPaused, "rollback paused " + reason, completed: null);
        else if (rollout.OnFailure == FailureAction.RollBack && service.PreviousSpec is not null)
            commands.Add(new RollBackService(service.Id, service.SpecVersion.Index, "update rolled back " + reason) { At = now });
        else
            WriteStatus(UpdateState.Paused, "update paused " + reason, completed: null);
        return true;
    }

    private void Complete()
    {
        var since = slots.SelectMany(s => s.Live).Where(IsOfThisUpdate).Select(t => t.RunningSince).Max();
        if (rollout.OnFailure != FailureAction.Continue && since + rollout.Monitor is { } due && due > now)
            wake = Decision.Earlier(wake, due);
        else if (rollingBack)
            WriteStatus(UpdateState.RollbackCompleted, "rollback completed", now);
        else
            WriteStatus(UpdateState.Completed, "update completed", now);
    }

    /// <summary>Writes into the update's status that it waits for another service, and when it goes on.</summary>
    private void ReportWaiting(string? held)
    {
        var state = rollingBack ? UpdateState.RollbackStarted : UpdateState.Updating;
        var message = held is not null ? UpdateWaitMessage.Format(held) : rollingBack ? "rollback in progress" : "update in progress";
        var stored = service.UpdateStatus?.Message;
        // Any other message, such as the cause of a rollback, stays.
        if (stored != message && (held is not null || UpdateWaitMessage.Parse(stored) is not null))
            WriteStatus(state, message, completed: null);
    }

    private void WriteStatus(UpdateState state, string message, DateTimeOffset? completed) =>
        commands.Add(new SetUpdateStatus(
            service.Id, service.SpecVersion.Index, new() { State = state, StartedAt = began, CompletedAt = completed, Message = message })
            {
                At = now,
            });
}
