using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.WhatIf;

/// <summary>
/// The reports of nodes on which everything works at once: each image is there, each task starts, and each volume gets its data and
/// its files. A job's task runs on, and keeps its resources.
/// </summary>
internal static class IdealNodePlan
{
    /// <param name="tasks">The tasks that may have a step to take.</param>
    /// <param name="volumes">The same for owned volumes.</param>
    internal static List<Command> Plan(ClusterState state, IEnumerable<TaskId> tasks, IEnumerable<string> volumes, DateTimeOffset now)
    {
        var commands = new List<Command>();
        var reports = new List<NodeReport>();
        foreach (var task in tasks.Select(state.Tasks.Find).OfType<ServiceTask>())
        {
            if (task.OccupiesNode && IsUp(state, task.NodeId) && NextStatus(state, task) is { } status)
                reports.Add(new(task.NodeId, [new() { TaskId = task.Id, Status = status with { Timestamp = now } }]));
        }

        if (reports.Count > 0)
            commands.Add(new ReportTasks(reports) { At = now });
        var copies = volumes.Select(state.Volumes.GetValueOrDefault).OfType<OwnedVolume>().Select(volume => Report(state, volume));
        if (copies.OfType<NodeVolumeReport>().ToList() is [_, ..] copied)
            commands.Add(new ReportVolumes(copied) { At = now });
        return commands;
    }

    private static bool IsUp(ClusterState state, NodeId node) => state.Nodes.GetValueOrDefault(node)?.Status.State == NodeState.Ready;

    private static ServiceTaskStatus? NextStatus(ClusterState state, ServiceTask task)
    {
        if (!task.IsLive)
            return new() { State = TaskState.Shutdown };
        if (task.Status.State >= task.DesiredState)
            return null;
        if (task.DesiredState == TaskState.Running && FindHeldVolume(state, task) is { } problem)
            return task.Status.Err == problem ? null : new() { State = task.Status.State, Err = problem };
        return new() { State = task.DesiredState };
    }

    /// <summary>A cluster volume for one node or one writer stays with a node that is down, until an operator releases it.</summary>
    private static string? FindHeldVolume(ClusterState state, ServiceTask task) => (
        from attached in task.Volumes ?? []
        let volume = state.ClusterVolumes.GetValueOrDefault(attached.Id)
        where volume is not null
        from publication in volume!.Publications
        where ClusterVolumeRules.IsOnDownNode(state, publication)
            && (volume.IsForOneNode || (ClusterVolumeRules.MustHold(volume, task) && volume.Holder?.NodeId == publication.NodeId))
        select ClusterVolumeRules.DescribeProblem(state, volume!, publication)).FirstOrDefault();

    private static NodeVolumeReport? Report(ClusterState state, OwnedVolume volume)
    {
        if (!IsUp(state, volume.Primary) || volume.HasLostData)
            return null;
        var progress = volume.Move is { } move && IsUp(state, move.Target)
            ? new MoveProgress { Number = move.Number, IsCaughtUp = true, IsComplete = move.IsFinal }
            : volume.Progress;
        var files = volume.Files is { } order && (order.Number != volume.Status.Files?.Number || volume.Status.Files.Image is null)
            ? new VolumeFilesStatus { Number = order.Number, Image = order.Image, HasTrialCopy = order.Trial is not null }
            : volume.Status.Files;
        var stopsServer = SharedFolderRules.MayServeWrites(volume);
        if (volume.IsActive && progress == volume.Progress && ReferenceEquals(files, volume.Status.Files) && !stopsServer)
            return null;
        var status = volume.Status with { ActiveEpoch = volume.Epoch, Move = progress, Files = files, IsServerStopped = stopsServer };
        return new(volume.Primary, new() { Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch, Status = status });
    }
}
