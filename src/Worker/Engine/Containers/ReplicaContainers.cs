namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The operations by which the containers of a replica's tasks stand for one container, and never run side by side.</summary>
internal sealed class ReplicaContainers(ContainerIndex index)
{
    internal ReplicaAliases Aliases => index.Aliases;

    /// <summary>
    /// Lets the task of a replica with Compose's dialect outlast the stop that follows. Any other task ends and is replaced, as in Swarm.
    /// </summary>
    /// <returns>The container's id, because an alias may soon mean another container.</returns>
    internal async Task<string> AnnounceClientStopAsync(string reference, string? signal, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        if (Aliases.Contains(supervisor.Snapshot.Container.Name))
            await supervisor.AnnounceClientStopAsync(signal, stop);
        return supervisor.Id;
    }

    /// <summary>Leaves the first start of a task's container to the agent: the task that it replaces may still run.</summary>
    /// <returns>The container's id.</returns>
    /// <exception cref="ContainerConflictException">The container's task has not started.</exception>
    internal string AdmitClientStart(string reference)
    {
        var found = index.Find(reference).Snapshot;
        if (found is { IsTask: true, State.Status: ContainerStatus.Created })
        {
            throw new ContainerConflictException($"the task of container {found.Container.Name} has not started, and another task may "
                + $"have its data: \"orch service ps {found.ServiceName}\" shows the reason");
        }

        return found.Id;
    }

    /// <summary>Refuses all later starts of a task's container.</summary>
    internal Task RetireAsync(ContainerSnapshot container, CancellationToken stop) => index.Find(container.Id).RetireAsync(stop);

    /// <inheritdoc cref="ContainerSupervisor.InheritLayerAsync"/>
    internal Task InheritLayerAsync(string id, string formerId, CancellationToken stop) =>
        index.Find(id).InheritLayerAsync(index.Find(formerId), stop);
}
