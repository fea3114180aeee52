using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime;

/// <summary>Runs containers. One implementation uses the host's shim, another one is a fake for tests.</summary>
public interface IRuntime
{
    /// <summary>Creates and starts a container in one round trip; returns once its program has been executed.</summary>
    /// <exception cref="RuntimeException">The container could not be started. Everything created for it was removed.</exception>
    Task<StartedContainer> StartAsync(LaunchRequest request, CancellationToken stop);

    /// <summary>Sends a signal to the container's first process. Does nothing if it has ended.</summary>
    /// <exception cref="RuntimeException">There is no such container.</exception>
    Task SignalAsync(string id, int signal, CancellationToken stop);

    /// <summary>
    /// Kills the remaining processes, closes the log, removes the cgroups and forgets the exit. Does nothing if there is no such container.
    /// </summary>
    Task DeleteAsync(string id, CancellationToken stop);

    /// <summary>Every container that is running, or has ended and has not been deleted.</summary>
    Task<IReadOnlyList<ContainerRecord>> ListAsync(CancellationToken stop);

    /// <summary>
    /// First yields the exit of every ended container that has not been deleted, then each new exit. A restarted daemon misses none, but
    /// may see one twice.
    /// </summary>
    IAsyncEnumerable<ContainerExit> WatchExitsAsync(CancellationToken stop);

    /// <summary>Runs another program in a running container; returns once it has been executed.</summary>
    /// <exception cref="RuntimeException">The program could not be executed; exit codes 127 and 126 mean the same as for a
    /// start.</exception>
    Task<IExecSession> ExecAsync(string id, ExecLaunch launch, CancellationToken stop);

    /// <summary>Attaches to the container's own stdio. The session of an unknown container waits for its start.</summary>
    /// <exception cref="RuntimeException">The container has ended.</exception>
    Task<IAttachSession> AttachAsync(string id, CancellationToken stop);

    /// <summary>Sets the size of the container's terminal.</summary>
    /// <exception cref="RuntimeException">The container does not exist, does not run, or has no terminal.</exception>
    Task ResizeAsync(string id, int rows, int columns, CancellationToken stop);

    /// <summary>Freezes every process of the container and returns when all are frozen. Does nothing if they already are.</summary>
    /// <exception cref="RuntimeException">The container does not exist, does not run, or cannot be frozen.</exception>
    Task PauseAsync(string id, CancellationToken stop);

    /// <summary>Thaws the processes of a container.</summary>
    /// <exception cref="RuntimeException">There is no such container.</exception>
    Task ResumeAsync(string id, CancellationToken stop);

    /// <summary>Yields the id of each container that runs out of memory from now on. Such a container may keep running.</summary>
    IAsyncEnumerable<string> WatchOutOfMemoryAsync(CancellationToken stop);

    /// <summary>
    /// Changes the limits of a running container; absent ones stay as they are. Returns a warning for each limit that this host cannot
    /// enforce.
    /// </summary>
    /// <exception cref="RuntimeException">
    /// The container does not exist, or the kernel refused a limit. Then no limit has changed.
    /// </exception>
    Task<IReadOnlyList<string>> UpdateAsync(string id, OciResources resources, CancellationToken stop);

    /// <summary>Reads the container's resource usage.</summary>
    /// <exception cref="RuntimeException">There is no such container, or it does not run.</exception>
    Task<ContainerUsage> ReadUsageAsync(string id, CancellationToken stop);

    /// <summary>The pids on the host of all processes in the container.</summary>
    /// <exception cref="RuntimeException">There is no such container, or it does not run.</exception>
    Task<IReadOnlyList<int>> ListProcessesAsync(string id, CancellationToken stop);
}
