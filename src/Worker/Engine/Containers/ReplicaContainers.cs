namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The operations by which the containers of a replica's tasks stand for one container, as under Compose.</summary>
internal sealed class ReplicaContainers(ContainerIndex index)
{
    internal ReplicaAliases Aliases => index.Aliases;

    /// <summary>Lets a replica's task outlast the stop that follows. It does nothing for any other container.</summary>
    /// <returns>The container's id, because an alias may soon mean another container.</returns>
    internal async Task<string> AnnounceClientStopAsync(string reference, string? signal, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        if (Aliases.Contains(supervisor.Snapshot.Container.Name))
            await supervisor.AnnounceClientStopAsync(signal, stop);
        return supervisor.Id;
    }

    /// <summary>Refuses all later starts of a replica's container. It does nothing for any other container.</summary>
    internal Task RetireAsync(ContainerSnapshot container, CancellationToken stop) =>
        Aliases.Contains(container.Container.Name) ? index.Find(container.Id).RetireAsync(stop) : Task.CompletedTask;

    /// <inheritdoc cref="ContainerSupervisor.InheritLayerAsync"/>
    internal Task InheritLayerAsync(string id, string formerId, CancellationToken stop) =>
        index.Find(id).InheritLayerAsync(index.Find(formerId), stop);
}
