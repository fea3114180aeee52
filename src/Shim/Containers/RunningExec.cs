using Microsoft.Win32.SafeHandles;
using Orchestrator.Runtime;

namespace Orchestrator.Shim.Containers;

/// <summary>An exec that has been started and has not been collected.</summary>
internal sealed class RunningExec(string container, string id, int pid, SafeFileHandle pidFd)
{
    private readonly TaskCompletionSource<ContainerExit> ended = new();
    private int endingSignal;

    internal string Container { get; } = container;

    internal string Id { get; } = id;

    internal int Pid { get; } = pid;

    internal SafeFileHandle PidFd { get; } = pidFd;

    /// <summary>The event loop's registration of <see cref="PidFd"/>.</summary>
    internal ulong Token { get; set; }

    /// <summary>Completes with the exit. Code that awaits it continues on the event loop's thread and must not block.</summary>
    internal Task<ContainerExit> Ended => ended.Task;

    /// <summary>False if it has got this signal to end before. A process can have only one tracer.</summary>
    internal bool TryBeginEnd(int signal) => Interlocked.Exchange(ref endingSignal, signal) != signal;

    internal void SetExit(ContainerExit exit) => ended.SetResult(exit);
}
