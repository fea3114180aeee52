namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The operations by which containers that have ended give space back.</summary>
internal sealed class EndedContainers(ContainerIndex index, TaskClaims claims)
{
    /// <summary>Deletes the own files of an ended task's container. Its log and its volumes stay.</summary>
    /// <exception cref="ContainerConflictException">It is not such a container.</exception>
    internal Task DiscardFilesAsync(string id, CancellationToken stop) => index.Find(id).WhileEndedAsync(own => own.DeleteOwnFiles(), stop);

    /// <inheritdoc cref="ContainerSupervisor.WhileEndedAsync"/>
    internal Task WhileEndedAsync(string id, Action work, CancellationToken stop) => index.Find(id).WhileEndedAsync(_ => work(), stop);

    /// <summary>Whether a prune removes the container. It keeps a task's while that task, or its slot's next, is about to start.</summary>
    internal bool IsPrunable(ContainerSnapshot container)
    {
        var status = container.State.Status;
        if (container.Container.Config.Labels.TryGetValue(TaskLabels.TaskId, out var task))
            return status is ContainerStatus.Exited or ContainerStatus.Dead && !claims.HasContainer(new(task));
        return status is ContainerStatus.Created or ContainerStatus.Exited or ContainerStatus.Dead;
    }
}
