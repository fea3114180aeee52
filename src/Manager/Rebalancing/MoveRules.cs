using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>The reason why a rebalancing leaves tasks on their nodes.</summary>
/// <param name="IsTemporary">It passes by itself.</param>
internal sealed record MoveBlocker(string Reason, bool IsTemporary = false);

/// <summary>Decides which tasks a rebalancing may move. The dry run asks, and the leader asks again before each move.</summary>
internal static class MoveRules
{
    private const string Flag = "--with-data moves it";

    /// <summary>Reads only the indexes, and the tasks' nodes if a node is down.</summary>
    internal static MoveBlocker? Check(ServiceContext context)
    {
        var (service, index) = (context.Service, context.Index);
        if (service.Spec.Mode.IsJob)
            return new("a job's tasks run to their end");
        if (service.Spec.Mode.IsGlobal)
            return new("a global service runs on every node");
        if (service.Spec.TaskTemplate.RestartPolicy?.Condition == RestartCondition.None)
            return new("its restart condition is none, so its tasks are not interrupted");
        if (AffinityRules.ListFollowers(context.State, service).FirstOrDefault() is { } follower)
            return new($"service {follower.Spec.Name} runs with it, and would have to move too");
        if (context.IsPaused)
            return new("its updates are paused", IsTemporary: true);
        if (service.UpdateStatus is { IsInProgress: true })
            return new("it is being updated", IsTemporary: true);
        if (context.HoldsStart is { } wait)
            return new($"a new task could not start: {wait}", IsTemporary: true);
        var isServing = index.Counts.Serving >= index.HeldSlots - index.Templates.Sum(template => template.DoneSlots)
            && !context.State.NodeIndex.Down.Keys.Any(index.LiveByNode.ContainsKey);
        return isServing ? null : new("not all of its tasks serve", IsTemporary: true);
    }

    /// <summary>For a task of a service that <see cref="Check(ServiceContext)"/> has passed.</summary>
    internal static MoveBlocker? Check(ServiceContext context, ServiceTask task, bool withData)
    {
        var slot = new Slot(context, new(task.Slot));
        if (task.HostPorts.Count > 0)
            return new("it publishes a port in host mode, which clients call at its node's address");
        if (FindWritableBind(task.Spec) is { } path)
            return new($"it writes to {path} on its host");
        if (CheckVolumes(context, task, withData) is { } blocker)
            return blocker;
        if (!withData && slot.IsExclusive(task))
            return new($"{ExplainExclusion(slot, task)}, so it would stop before its replacement starts; {Flag}");
        if (!withData && MemberSets.AreNamedBySlot(context.Service.Spec))
            return new($"it is a member of a set; {Flag}");
        return slot.Live.Length == 1 && task.IsServing && context.IsUpToDate(task) && context.MayStay(task)
            ? null
            : new("its task is being replaced", IsTemporary: true);
    }

    /// <summary>The reason why the node does not get the task; null if it may. A task that runs is not moved into a shortage.</summary>
    internal static string? ExplainRefusal(Candidate target, ServiceTask task) =>
        target.ExplainRefusal(task) ?? (target.MemoryShortage(task) > 0 ? "too little free memory on 1 node" : null);

    private static string? FindWritableBind(TaskSpec template) =>
        template.ContainerSpec?.Mounts.FirstOrDefault(mount => mount is { Type: "bind", ReadOnly: false })?.Source;

    private static MoveBlocker? CheckVolumes(ServiceContext context, ServiceTask task, bool withData)
    {
        if (OnlyCopies.LeftBehindBy(context.State, task) is [_, ..] left)
            return new($"it has a local volume that the cluster cannot copy ({string.Join(", ", left)})");
        var owned = TaskVolumes.Used(context.State, task).ToList();
        if (owned.Count == 0)
            return null;
        if (owned.Find(volume => volume.NodePath is not null) is { } path)
            return new($"it stays with {path.Title}");
        if (owned.Find(volume => volume.Users.Count > 1 && PlacementGroup.Find(task.Spec, volume.Name) is not null) is { } group)
            return new($"it belongs to {group.Title}; \"orch volume move {group.Name} NODE\" moves them together");
        if (owned.Find(volume => volume.Users.Count > 1) is { } shared)
        {
            return new($"it shares volume {shared.Name} with other tasks; \"orch volume move\" moves them together"
                + (shared.KeepsReplicasOnOneNode ? $". To run them on several nodes, {ReplicaSharing.Advice}" : ""));
        }

        if (!withData)
            return new($"{ExplainData(owned)}; {Flag}");
        return owned.Find(volume => volume.IsChanging || !volume.IsActive) is { } busy
            ? new($"{busy.Title} is being moved or restored", IsTemporary: true)
            : null;
    }

    private static string ExplainData(List<OwnedVolume> owned) => owned.WithData().ToList() is [_, ..] data
        ? $"it has data in volume {string.Join(", ", data.Select(volume => volume.Name))}"
        : $"it belongs to {owned[0].Title}";

    private static string ExplainExclusion(Slot slot, ServiceTask task) => slot.KeepsAddresses(task) ? "it keeps its address"
        : slot.Service.Spec.UpdateConfig?.Order == "stop-first" ? "its update order is stop-first"
        : "it writes to a volume";
}
