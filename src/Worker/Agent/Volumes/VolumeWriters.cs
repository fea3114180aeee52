using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// The node's tasks that write named volumes. The leader starts a slot's next task after the end of the last one, unless it was restored
/// from a backup that lacks that task. Then the node has to wait for it. Thread-safe.
/// </summary>
internal sealed class VolumeWriters(AsyncSignal admissions)
{
    private readonly Lock guard = new();
    private readonly Dictionary<TaskId, TaskAssignment> writers = [];
    private HashSet<TaskId> unknown = [];

    internal static IEnumerable<(string Name, bool ReadOnly)> MountedBy(TaskAssignment task)
    {
        var template = new TaskTemplate(task, Environment.MachineName);
        return NamedMounts(task).Select(mount => (template.Expand(mount.Source!), mount.ReadOnly));
    }

    internal void Add(TaskAssignment task)
    {
        if (NamedMounts(task).All(mount => mount.ReadOnly))
            return;
        lock (guard)
            writers[task.Task.Id] = task;
    }

    /// <summary>The leader has changed a task, such as its desired state.</summary>
    internal void Update(TaskAssignment task)
    {
        lock (guard)
        {
            if (writers.ContainsKey(task.Task.Id))
                writers[task.Task.Id] = task;
        }
    }

    /// <summary>
    /// Whether a service that is no job should have a running task that writes the volume. At zero replicas it should not.
    /// </summary>
    internal bool IsExpected(string volume)
    {
        lock (guard)
        {
            return writers.Values.Any(
                task => task.Task.DesiredState is TaskState.Ready or TaskState.Running && MountedBy(task).Contains((volume, false)));
        }
    }

    /// <summary>The task's container is gone.</summary>
    internal void Remove(TaskId task)
    {
        bool wasAwaited;
        lock (guard)
            wasAwaited = writers.Remove(task) && unknown.Remove(task);
        if (wasAwaited)
            admissions.NotifyAll();
    }

    /// <summary>Takes all tasks that the leader knows on this node.</summary>
    internal void Compare(IEnumerable<TaskAssignment> known)
    {
        lock (guard)
            unknown = [.. writers.Keys.Except(known.Select(task => task.Task.Id))];
    }

    internal string? WaitReason(string volume)
    {
        lock (guard)
        {
            return unknown.Any(task => MountedBy(writers[task]).Contains((volume, false)))
                ? $"a task that the managers do not know is still stopping on volume {volume}"
                : null;
        }
    }

    private static IEnumerable<Mount> NamedMounts(TaskAssignment task) =>
        VolumeMounts.All(task.Task.Spec).Where(mount => mount.Source is { Length: > 0 } && !mount.IsSharedFolder);
}
