using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>The promises of deploys, stated without the plans, and with the true time where they are about time.</summary>
internal sealed class DeployRules
{
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<NodeId, DateTimeOffset> downSince = [];
    private readonly Dictionary<TaskId, DateTimeOffset> runsSince = [];
    private DateTimeOffset canarySince;

    /// <summary>The slots that the update had taken when a version that always crashes paused it; null otherwise.</summary>
    private HashSet<int>? takenAtFailure;

    private ClusterState before = ClusterState.Empty;
    private ClusterState after = ClusterState.Empty;
    private DateTimeOffset now;

    private Service Service => after.Services[DeployEvents.Id];

    /// <summary>A task that awaits its handover shares the reservation of the tasks that end before it starts.</summary>
    internal static void NoNodeIsOverbooked(ClusterState state) => Assert.All(state.Nodes.Values, node => Assert.InRange(
        state.Tasks.OnNode(node.Id).Where(t => t.OccupiesNode && (t is { Handover: null, Preempts: null } || MayRun(t)))
            .Sum(t => t.Spec.Resources?.Reservations?.MemoryBytes ?? 0),
        0, node.Description!.Resources.MemoryBytes));

    internal static string Describe(ClusterState state) => $"{state.Services[DeployEvents.Id].UpdateStatus}\n" + string.Concat(
        state.Tasks.OfService(DeployEvents.Id).Select(t => $"{t.Slot} {t.Spec.ContainerSpec!.Image} {t.NodeId} "
            + $"{t.Status.State}/{t.DesiredState} {t.Handover?.Evicts.Count} {t.Status.Err}\n"));

    internal void Check(ClusterState old, Command command, ClusterState state, DateTimeOffset time)
    {
        (before, after, now) = (old, state, time);
        if (command is SetNodeState down)
            downSince[down.Id] = now;
        if (!before.Services.TryGetValue(DeployEvents.Id, out var was))
            return;
        foreach (var (_, earlier, task) in after.Tasks.ChangesSince(before.Tasks))
        {
            if (task is not null)
                CheckTask(earlier, task);
        }

        if (command is SetDesiredStates change)
            ScalingDownKeepsTheBest([.. change.Tasks.Where(t => t.State == TaskState.Remove).Select(t => before.Tasks[t.Id])]);
        CheckStatus(was, command);
        NoNodeIsOverbooked(after);
    }

    private static bool MayRun(ServiceTask task) =>
        task.OccupiesNode && (task.DesiredState == TaskState.Running || task.Status.State >= TaskState.Starting);

    private static List<ServiceTask> Others(ClusterState state, ServiceTask task) =>
        [.. state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Where(t => t.Id != task.Id)];

    private bool IsNewest(ServiceTask task) => ReferenceEquals(task.Spec, Service.Spec.TaskTemplate);

    private bool IsEligible(Node node) => node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active }
        && PlacementConstraint.AllHold(Service.Spec.TaskTemplate.Placement, node);

    private bool Serves(ServiceTask task) => task.IsServing && before.Nodes[task.NodeId].Status.State == NodeState.Ready;

    private void Require(bool holds, string rule)
    {
        if (!holds)
            throw new InvalidOperationException($"broken at entry {after.Index}: {rule}\n{Describe(before)}then {Describe(after)}");
    }

    private void CheckTask(ServiceTask? earlier, ServiceTask task)
    {
        if (earlier is null)
            CheckCreation(task);
        else if (Serves(earlier) && task.DesiredState == TaskState.Shutdown)
            AServingTaskStopsOnlyForOneThatCanStart(task);
        else if (earlier.Status.State == TaskState.Pending && task.Status.State == TaskState.Assigned)
            FaultyNodesComeLast(task);
        if (task.Status.State == TaskState.Running)
            runsSince.TryAdd(task.Id, now);
        if (MayRun(task) && !(earlier is not null && MayRun(earlier)))
            NoTwoTasksRunThatExcludeEachOther(task);
    }

    private void AServingTaskStopsOnlyForOneThatCanStart(ServiceTask task)
    {
        var next = Others(before, task).Where(t => t.IsLive)
            .Concat(before.Tasks.Scan().Where(t => t.IsLive && t.Handover?.Evicts.Contains(task.Id) == true)).ToList();
        if (next.Exists(t => t.Status.State is TaskState.Ready or TaskState.Running))
            return;

        // A task that has to leave its node waits for its replacement, but not for ever, and not if there can be none.
        Require(!IsEligible(before.Nodes[task.NodeId]), "a serving task stops only for one that is prepared");
        Require(
            !before.Nodes.Values.Any(IsEligible)
                || Others(before, task).Exists(t => t.Replaces?.TaskId == task.Id || (t.IsLive && t.CreatedAt > task.CreatedAt)),
            "a serving task leaves its node only after a replacement was tried");
    }

    private void NoTwoTasksRunThatExcludeEachOther(ServiceTask task)
    {
        var rivals = Others(after, task).Where(MayRun).Where(t => after.Nodes[t.NodeId].Status.State != NodeState.Down
            || now - downSince[t.NodeId] < LostAfter - Tolerance);
        Require(Service.Spec.UpdateConfig!.Order != "stop-first" || !rivals.Any(), "stop-first never runs two tasks of a slot");
        var neighbours = after.Tasks.OnNode(task.NodeId).Where(t => t.Id != task.Id && MayRun(t)).ToList();
        Require(task.HostPorts.Count == 0 || neighbours.Count == 0, "two tasks never run on one host port");
        Require(
            task.Spec.Placement!.MaxReplicas is not (> 0 and var max) || (ulong)neighbours.Count(t => t.IsLive) < max,
            "no node runs more replicas than allowed");
    }

    /// <summary>Only for tasks that fit on every eligible node.</summary>
    private void FaultyNodesComeLast(ServiceTask task)
    {
        if (task is not { HostPorts.Count: 0, Spec: { Resources: null, Placement.MaxReplicas: 0, ContainerSpec.Mounts.Count: 0 } })
            return;
        var last = Others(before, task).LastOrDefault(t => ReferenceEquals(t.Spec, task.Spec));
        var penalized = (task.Penalties ?? []).Where(p => p.Until > task.UpdatedAt).Select(p => p.NodeId).ToList();
        Require(
            last?.Status.State != TaskState.Rejected || last.CreatedAt > task.CreatedAt
                || task.Penalties?.Any(p => p.NodeId == last.NodeId) == true,
            "a rejection is remembered");
        Require(
            IsSound(before.Nodes[task.NodeId]) || !before.Nodes.Values.Any(n => IsEligible(n) && IsSound(n)),
            "a node with a condition or a rejection gets a task only if no other can");

        bool IsSound(Node node) => node.Status.Conditions.Count == 0 && !penalized.Contains(node.Id);
    }

    private void CheckCreation(ServiceTask task)
    {
        var others = Others(before, task);
        Require(others.TrueForAll(t => t.CreatedAt <= task.CreatedAt), "a slot's tasks have the order of their creation");
        var follows = others.MaxBy(t => t.UpdatedAt);
        var attempts = others.Where(t => t.SpecVersion == task.SpecVersion).TakeLast(3).ToList();
        Require(
            task.NotBefore is null || task.Spec.RestartPolicy!.MaxAttempts == 0 || attempts.Count < 3
                || !ReferenceEquals(follows!.Spec, task.Spec) || !attempts.TrueForAll(t => t.Status.State == TaskState.Rejected),
            "a window that is shorter than the delay limits the attempts");
        if (!IsNewest(task) || others.Exists(IsNewest) || !others.Exists(t => t.IsLive && t.OccupiesNode))
            return;

        // The update, or a restart, has given the new version to one more slot.
        Require(!Service.UpdatesPaused && Service.UpdateStatus is not { State: UpdateState.Paused }, "a paused update takes no slot");
        Require(takenAtFailure?.Contains(task.Slot) != false || !others.Exists(Serves), "a failing spec takes no further replica");
        if (Service is { Spec.Orch.Canary: not null, UpdateStatus: { State: UpdateState.Updating, IsPromoted: false } })
            Require(!before.Tasks.Scan().Any(t => t.IsLive && IsNewest(t)), "only the canary's slot gets the new version");
    }

    private void ScalingDownKeepsTheBest(List<ServiceTask> removed)
    {
        var kept = before.Tasks.Scan().Where(t => after.Tasks[t.Id].DesiredState < TaskState.Remove).GroupBy(t => t.Slot).ToList();
        if (!removed.Exists(Serves))
            return;

        // A single replica is one that has the owned data, whether it serves or not.
        if (Service.Spec.Mode.Replicated?.Replicas == 1
            && kept.Exists(slot => slot.Any(t => t.IsLive && before.Volumes.Values.Any(v => v.Primary == t.NodeId))))
            return;
        Require(kept.TrueForAll(slot => slot.Any(Serves)), "scaling down removes what does not serve first");
        var live = before.Tasks.Scan().Where(t => t.IsLive).ToList();

        // Of several versions, a task of the old one is kept wherever it runs.
        if (live.DistinctBy(t => t.Slot).Count() < live.Count || live.Exists(t => !ReferenceEquals(t.Spec, live[0].Spec))
            || !live.TrueForAll(t => t is { IsServing: true, NotBefore: null } && IsEligible(before.Nodes[t.NodeId])))
            return;
        var left = after.Tasks.IndexFor(DeployEvents.Id).LiveByNode;
        Require(
            removed.Where(Serves).All(t => left.GetValueOrDefault(t.NodeId) + 1 >= left.Values.Max()), "scaling down keeps the spread");
    }

    private void CheckStatus(Service was, Command command)
    {
        var (old, status) = (was.UpdateStatus, Service.UpdateStatus);
        if (!ReferenceEquals(was.Spec.TaskTemplate, Service.Spec.TaskTemplate) || was.Spec.Mode != Service.Spec.Mode)
            takenAtFailure = null;
        else if (old is { IsCompleted: false } && command is UpdateService { Rollback: false })
            Require(ReferenceEquals(was.PreviousSpec, Service.PreviousSpec), "a spec that is sent again keeps the rollback's target");
        if (command is not SetUpdateStatus || old is null || status is null)
            return;
        if (status.State == UpdateState.Paused && !Service.UpdatesPaused
            && after.Tasks.Scan().Any(t => IsNewest(t) && t.Status.State == TaskState.Failed && t.DesiredState < TaskState.Remove)
            && Service.Spec.TaskTemplate.ContainerSpec!.Image.StartsWith(DeployEvents.Crashing, StringComparison.Ordinal))
            takenAtFailure ??= [.. after.Tasks.Scan().Where(IsNewest).Select(t => t.Slot)];
        if (old.CanarySince is null && status.CanarySince is not null)
            canarySince = now;
        if (old is { IsInProgress: true, IsPromoted: false } && status.IsPromoted)
            Require(now - canarySince >= Service.Spec.Orch!.Canary!.For - Tolerance, "a canary runs for its time");
        if (old.IsInProgress && status.IsCompleted && Service.Spec.UpdateConfig!.FailureAction != "continue")
        {
            Require(
                after.Tasks.Scan().Where(t => t.IsServing && t.CreatedAt >= status.StartedAt && IsNewest(t))
                    .All(t => now - runsSince[t.Id] >= DeployEvents.Monitor - Tolerance),
                "an update ends after its tasks have run for the monitor period");
        }
    }
}
