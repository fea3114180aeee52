using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// Carries out the agent's decisions on the host. One implementation runs containers, the other belongs to the simulation.
/// </summary>
internal interface ITaskExecutor
{
    /// <summary>Sets up the routes to tasks on other nodes exactly as in the table.</summary>
    Task ApplyOverlayAsync(OverlayTable table, CancellationToken stop);

    /// <summary>Resets the connections that exist now with these tasks of other nodes.</summary>
    Task ResetConnectionsAsync(IReadOnlyList<RemoteEndpoint> lost, CancellationToken stop);

    /// <summary>
    /// Creates these networks. The list is complete: other networks of the cluster are removed once no container is attached to them.
    /// </summary>
    Task EnsureNetworksAsync(IReadOnlyList<Shared.Model.Network> networks, CancellationToken stop);

    /// <summary>Lets only those connect whom the table admits.</summary>
    Task ApplyAccessAsync(AccessTable table, CancellationToken stop);

    /// <summary>Sets names, virtual addresses and published ports exactly as in the table.</summary>
    Task ApplyEndpointsAsync(EndpointTable table, CancellationToken stop);

    /// <summary>
    /// Replaces the secrets, configs and registry credentials of this node's tasks. Tasks that need any wait for the first call.
    /// </summary>
    void UsePayloads(NodePayloads payloads);

    /// <summary>
    /// Gives a container from an earlier daemon its secrets and configs again. Does nothing if there is no container or it needs none.
    /// </summary>
    Task RestoreFilesAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Downloads the task's image unless this host has it.</summary>
    /// <param name="report">Called when the download has to wait after an earlier failure, and with null when the wait is over.</param>
    /// <exception cref="TaskFailedException">The image cannot be downloaded.</exception>
    Task FetchImageAsync(TaskAssignment task, Func<ImageWait?, ValueTask> report, CancellationToken stop);

    /// <summary>Lets prunes remove the task's image and volumes again. They are kept from <see cref="FetchImageAsync"/> on.</summary>
    void EndClaim(TaskAssignment task);

    /// <summary>Gives the task's container its aliases, and keeps prunes from it while its slot needs its volumes.</summary>
    void UseAssignment(TaskAssignment task);

    /// <summary>Creates the task's container unless it exists.</summary>
    /// <exception cref="TaskFailedException">The container cannot be created on this host.</exception>
    Task PrepareAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Starts the task's container unless it runs or has already run.</summary>
    /// <exception cref="TaskFailedException">The container could not be started.</exception>
    Task<TaskStart> StartAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Runs a hook in the task's container to its end; null when the container does not run.</summary>
    /// <exception cref="OperationCanceledException">The hook was killed because the call was cancelled.</exception>
    Task<ExecResult?> RunHookAsync(TaskAssignment task, LifecycleHook hook, CancellationToken stop);

    /// <summary>Completes when the task's container has ended; at once if it has already ended or does not exist.</summary>
    Task<TaskExit> WaitAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Kills the container of an ended task if it still runs, and refuses all its later starts.</summary>
    Task RetireAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Completes when a container that a tool has stopped was started again, or is gone.</summary>
    Task WaitForStartAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Yields the container's health now and at each change; ends when the container is gone.</summary>
    IAsyncEnumerable<TaskHealth> WatchHealthAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Runs a readiness check in the task's container once; null when the container does not run.</summary>
    Task<ProbeResult?> ProbeAsync(TaskAssignment task, HealthConfig check, CancellationToken stop);

    /// <summary>Runs a metric's command in the task's container, like a check: it is no exec, and makes no events.</summary>
    /// <exception cref="OperationCanceledException">The command was killed because the call was cancelled.</exception>
    Task<MetricOutput> RunMetricAsync(TaskAssignment task, IReadOnlyList<string> command, CancellationToken stop);

    /// <summary>
    /// The ports on which the task's program can be reached from outside its container; null when the container does not run.
    /// </summary>
    Task<ImmutableHashSet<ContainerPort>?> ReadListeningPortsAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>The ports on which the task's program listens where no client can reach it: on loopback, or in the other family.</summary>
    Task<ImmutableHashSet<ContainerPort>> ReadLocalOnlyPortsAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>The CPU time that the task's program has used so far.</summary>
    Task<TimeSpan> ReadCpuTimeAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>
    /// The ports on which another task of the same service listens on this host or, if none runs here, on which the last one listened.
    /// </summary>
    Task<ImmutableHashSet<ContainerPort>> ReadSiblingPortsAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>Whether clients are connected to the task now, and whether one of them waits for a response.</summary>
    Task<ClientActivity> ReadClientsAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>
    /// Sends the container the task's stop signal and kills it after the grace period. Does nothing if the container does not run.
    /// </summary>
    Task<TaskContainerStatus?> StopAsync(TaskAssignment task, TimeSpan grace, CancellationToken stop);

    /// <summary>Removes the container, if it exists, and everything it wrote.</summary>
    Task RemoveAsync(TaskAssignment task, CancellationToken stop);

    /// <summary>
    /// Removes the containers of all other tasks: those left from an earlier cluster or from task records that were lost.
    /// </summary>
    Task RemoveStraysAsync(IReadOnlySet<TaskId> known, CancellationToken stop);

    /// <summary>Removes the cluster's networks that are no longer needed and have no endpoints.</summary>
    Task PruneNetworksAsync(CancellationToken stop);
}

/// <summary>The result of starting a task: its container and the time at which that started.</summary>
/// <param name="Earlier">An earlier daemon started the container.</param>
internal sealed record TaskStart(TaskContainerStatus Container, bool Earlier, DateTimeOffset At)
{
    /// <summary>The task's ports in host mode with their numbers, if this host has chosen any of them.</summary>
    public TaskPortStatus? ChosenPorts { get; init; }

    /// <summary>The container has the files of the slot's last one.</summary>
    public bool HasKeptFiles { get; init; }

    /// <inheritdoc cref="ServiceTaskStatus.CleanStart"/>
    public string? CleanStart { get; init; }
}

/// <summary>The exit status of a task's container.</summary>
internal sealed record TaskExit
{
    public required TaskContainerStatus Container { get; init; }

    /// <summary>A tool has stopped the container, which does not end the task. It may already have started it again.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>A kill for memory has ended the container.</summary>
    public bool OutOfMemory { get; init; }

    /// <summary>That kill came below the task's own limit.</summary>
    public bool KilledForNode { get; init; }

    /// <summary>The number of its processes that were killed for memory, also long before.</summary>
    public int OomKills { get; init; }

    /// <summary>The reason why the exit code is not known, for example because the container was removed; null when it is known.</summary>
    public string? Unknown { get; init; }
}

/// <summary>The result of a container's health check.</summary>
internal enum HealthState
{
    /// <summary>The container has no health check and counts as healthy.</summary>
    Unchecked,
    Starting,
    Healthy,
    Unhealthy,
}

/// <summary>The health of a task's container, as the executor reports it to the agent.</summary>
/// <param name="FailureOutput">The output of the last probe if it failed; else null.</param>
internal sealed record TaskHealth(HealthState State, string? FailureOutput)
{
    internal static TaskHealth Unchecked { get; } = new(HealthState.Unchecked, null);

    /// <summary>The number of its processes that the kernel has killed for memory.</summary>
    internal int OomKills { get; init; }

    /// <summary>A client or a guard has paused the container. The short freeze for a copy of its volume is no pause.</summary>
    internal bool IsPaused { get; init; }
}

/// <summary>The result of one run of a readiness check.</summary>
/// <param name="FailureOutput">Null if it passed.</param>
internal sealed record ProbeResult(string? FailureOutput);

/// <summary>The beginning of what a metric's command has printed.</summary>
/// <param name="ExitCode">Negative if it could not be started.</param>
/// <param name="Error">The standard error, or the reason why it could not be started.</param>
internal sealed record MetricOutput(int ExitCode, string Output, string Error);

/// <summary>A task cannot go on; the message is the error that <c>service ps</c> shows.</summary>
internal sealed class TaskFailedException(string message, Exception? inner = null) : Exception(message, inner)
{
    public TaskContainerStatus? Container { get; init; }

    /// <summary>Null unless the cause is more specific than a rejection or a failure.</summary>
    public ProblemType? Cause { get; init; }
}
