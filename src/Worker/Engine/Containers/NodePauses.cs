namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The reasons for which a node pauses a container. Each has one loop, which resumes only its own pauses.</summary>
internal enum PauseCause
{
    Disk,
    Quota,
    Folder,
}

/// <summary>The node's own pauses. Each call returns false if the container has ended, or a person has paused it.</summary>
internal sealed class NodePauses(Func<string, ContainerSupervisor> find)
{
    internal Task<bool> TryPauseAsync(string id, PauseCause cause, CancellationToken stop) =>
        TryAsync(id, container => container.PauseAsync(cause, stop));

    internal Task<bool> TryResumeAsync(string id, PauseCause cause, CancellationToken stop) =>
        TryAsync(id, container => container.ResumeAsync(cause, stop));

    /// <inheritdoc cref="Supervision.ContainerProcesses.ThawAsync"/>
    internal Task<bool> TryThawAsync(string id, Func<Task> watch, CancellationToken stop) =>
        TryAsync(id, container => container.ThawAsync(watch, stop));

    private async Task<bool> TryAsync(string id, Func<ContainerSupervisor, Task> call)
    {
        try
        {
            await call(find(id));
            return true;
        }
        catch (Exception changed) when (changed is ContainerNotFoundException or ContainerConflictException)
        {
            return false;
        }
    }
}
