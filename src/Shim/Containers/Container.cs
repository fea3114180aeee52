using Microsoft.Win32.SafeHandles;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.State;
using Orchestrator.Shim.Consoles;

namespace Orchestrator.Shim.Containers;

/// <summary>The parent of a container's first process. Only the parent can collect its status.</summary>
internal enum Parent
{
    This,

    /// <summary>
    /// The shim that started the container has died, and the process that reaps orphans on this host collects the status.
    /// </summary>
    Other,
}

/// <summary>A container whose program has been executed, until it is deleted.</summary>
internal sealed class Container
{
    private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal required string Id { get; init; }

    internal required StartedRecord Started { get; init; }

    internal int Pid => Started.Pid;

    internal required SafeFileHandle PidFd { get; init; }

    internal DateTimeOffset StartedAt => Started.StartedAt;

    internal required Cgroup Cgroup { get; init; }

    internal ContainerFreezer Freezer => LazyInitializer.EnsureInitialized(ref field, () => new(Cgroup, StateFiles));

    internal required ContainerOutput Output { get; init; }

    internal required Parent Parent { get; init; }

    /// <summary>The state files in the directory of the container's FIFOs.</summary>
    internal required ContainerStateFiles StateFiles { get; init; }

    /// <summary>The container's stdin or terminal, if it has one.</summary>
    internal required ContainerInput? Input { get; init; }

    internal required ProcessSettings Settings { get; init; }

    /// <summary>The event loop's registration of <see cref="PidFd"/>.</summary>
    internal ulong Token { get; set; }

    /// <summary>Set once, under the exit feed's lock.</summary>
    internal ContainerExit? Exit { get; private set; }

    /// <summary>Completes when the exit is known and the log complete.</summary>
    internal Task Ended => ended.Task;

    internal void SetExit(ContainerExit exit)
    {
        Exit = exit;
        ended.SetResult();
    }
}
