using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>An immutable view of a container at one moment, for everything except its supervisor.</summary>
/// <param name="LogEnded">
/// Completes when the current run has written its last log line. Already complete when the container is not running.
/// </param>
public sealed record ContainerSnapshot(StoredContainer Container, StoredState State, Task LogEnded)
{
    internal string Id => Container.Id;

    /// <summary>Completes when the container's health changes, or when the container starts or ends.</summary>
    internal Task HealthChanged { get; init; } = Task.CompletedTask;

    /// <summary>Incomplete while the runtime starts a run, whose cgroup and process may exist before the state shows them.</summary>
    internal Task Launched { get; init; } = Task.CompletedTask;

    /// <summary>
    /// The published ports: none while the container runs on no network. The record keeps them for the time when it is connected again.
    /// </summary>
    internal IReadOnlyList<StoredPort> Ports => IsRunning && !HasAddress ? [] : State.Ports;

    /// <summary>Whether the container has an address of its own.</summary>
    internal bool HasAddress => State.Endpoints.Any(e => e.Addresses.Any());

    internal bool IsRunning => State.Status == ContainerStatus.Running;

    /// <summary>The container is running, and its processes are paused.</summary>
    internal bool IsPaused => IsRunning && State.Paused;

    /// <summary>The number of its processes that were killed for memory, without those of consoles.</summary>
    internal int OwnOomKills => int.CreateSaturating(State.OomKills - State.ConsoleOomKills);

    /// <summary>A client has stopped the container, and may start it again.</summary>
    internal bool AwaitsStart => State is { Status: ContainerStatus.Exited, IsHeldByClient: true, IsRetired: false };

    /// <summary>The container belongs to a task, so only the task's own state can let it run.</summary>
    internal bool IsTask => TaskLabels.IsTask(Container);

    /// <summary>
    /// The policy by which the engine restarts the container. A task has none here, because the managers replace it. A retired container
    /// was a task's too, although an earlier release may have let a client rename it.
    /// </summary>
    internal ContainerRestartPolicy? RestartPolicy => IsTask || State.IsRetired ? null : Container.HostConfig.RestartPolicy;

    internal string? ServiceName => Container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceName);

    /// <summary>The container is that of a task, and has run for the last time.</summary>
    internal bool IsEndedTask =>
        State.Status == ContainerStatus.Exited && !AwaitsStart && Container.Config.Labels.ContainsKey(TaskLabels.TaskId);

    /// <exception cref="ContainerConflictException">The container is being removed, or its task has ended.</exception>
    internal void RefuseUnlessStartable()
    {
        if (State.Status is ContainerStatus.Removing or ContainerStatus.Dead)
            throw new ContainerConflictException("container is marked for removal and cannot be started");

        // The exit alone ends a task. A start may come before the agent has seen that exit, or before the agent runs.
        var hasEnded = State.IsRetired || (IsTask && IsEndedTask);
        if (hasEnded)
        {
            throw new ContainerConflictException($"the task of container {Container.Name} has ended, and another task may have its "
                + $"address and its data: if none runs, use \"orch service restart {ServiceName}\"");
        }
    }

    /// <summary>Refuses work that needs the container's processes to run.</summary>
    /// <param name="work">As in "unpause the container before exec".</param>
    /// <param name="reference">The name by which the client knows the container; null: its id.</param>
    /// <exception cref="ContainerConflictException">The container is not running, or is paused.</exception>
    internal void RefuseUnlessUsable(string work, string? reference = null)
    {
        if (IsPaused)
            throw new ContainerConflictException($"Container {reference ?? Id} is paused, unpause the container before {work}");
        if (State.Status == ContainerStatus.Restarting)
            throw new ContainerConflictException($"Container {Id} is restarting, wait until the container is running");
        if (!IsRunning)
            throw new ContainerConflictException($"container {Id} is not running");
    }
}
