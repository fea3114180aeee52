using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>The promises of shared folders, stated without the plans.</summary>
internal sealed class SharedFolderInvariants
{
    /// <summary>The tasks that have had a reason of their own to stop.</summary>
    private readonly HashSet<TaskId> excused = [];

    /// <summary>For a control loop at rest: exactly the nodes of the folder's tasks may connect, and they have the program.</summary>
    internal static void ClientsCoverTasks(ClusterState state)
    {
        var uses = (
            from task in state.Tasks.Scan()
            where task.OccupiesNode && state.Nodes.ContainsKey(task.NodeId)
            from name in SharedFolderMounts.Names(task.Spec)
            select (Name: name, Task: task)).ToList();
        foreach (var (name, task) in uses.Where(use => use.Task.MayRun && use.Task.IsLive))
        {
            Assert.True(state.Nodes[task.NodeId].Description!.HasGlusterFs, $"{task.Name} is on a node without GlusterFS");
            Assert.True(
                state.Volumes.GetValueOrDefault(name)?.Share?.Clients.Contains(task.NodeId), $"{task.Name} runs, and may not mount {name}");
        }

        foreach (var volume in state.Volumes.Values)
            Assert.Empty((volume.Share?.Clients ?? []).Except(uses.Where(use => use.Name == volume.Name).Select(use => use.Task.NodeId)));
    }

    /// <summary>No move, failover or reset of a shared folder stops a task. Only its node, its service or its other volumes do.</summary>
    internal void NoTaskIsRestarted(ClusterState before, Command command, ClusterState after)
    {
        foreach (var task in before.Tasks.Scan().Where(task => task.IsLive && SharedFolderMounts.AreMountedBy(task.Spec)))
        {
            if (HasOwnReason(before, task) || (command as UpdateService)?.Id == task.ServiceId)
                excused.Add(task.Id);
            else if (task.Status.State == TaskState.Running && !excused.Contains(task.Id))
                Assert.True(after.Tasks.Find(task.Id)?.IsLive, $"{task.Name} was stopped for its shared folder");
        }
    }

    private static bool HasOwnReason(ClusterState state, ServiceTask task) =>
        SlotVolumes.AreMountedBy(task) || task.Spec != state.Services[task.ServiceId].Spec.TaskTemplate
        || state.Nodes.GetValueOrDefault(task.NodeId) is { Status.State: NodeState.Down } or { Spec.Availability: NodeAvailability.Drain }
        || (task.Replaces is not null && state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Count(other => other.IsServing) > 1);
}
