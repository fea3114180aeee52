using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker;

/// <summary>Ends the work of a node that has been replaced.</summary>
public static class TaskKill
{
    /// <summary>Kills the containers of tasks and of one-off commands, and deletes none of the tasks' data. No agent may run.</summary>
    public static Task KillTasksAsync(this WorkerHost worker, CancellationToken stop) => Task.WhenAll(
        worker.Containers.Snapshots().Where(found => found.Container.Config.Labels.ContainsKey(TaskLabels.TaskId))
            .Select(found => worker.OwnedVolumes.Services.Containers.KillAsync(found.Id, stop)).Append(worker.EndOneOffsAsync(stop)));
}
