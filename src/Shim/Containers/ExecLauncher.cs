using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Launches and watches execs in containers. They are launched on separate threads: entering a container can take as long as its file
/// systems need, and must not delay the event loop or the start of other containers.
/// </summary>
internal sealed class ExecLauncher(
    ContainerTable containers, Launcher launcher, EventLoop loop, OrphanReaper orphans, LoopServices services) : IDisposable
{
    private const int Threads = 4;

    private readonly TimeProvider time = services.Time;
    private readonly ILogger log = services.Log;
    private readonly WorkThreads threads = new(Threads);
    private readonly ConcurrentDictionary<(string Container, string Exec), RunningExec?> all = new(); // null: being launched

    /// <summary>Whether an exec that has not been collected has this pid.</summary>
    internal bool Has(int pid) => all.Values.Any(e => e?.Pid == pid);

    /// <summary>
    /// Executes the program. The caller owns its stdio and has to call <see cref="Watch(RunningExec)"/> at once, even if its own work
    /// fails. Code that awaits this task continues on the launching thread, and code that awaits the exec's end on the loop's. It may send
    /// a short message there, but must not block.
    /// </summary>
    internal async Task<(RunningExec Exec, StdioFiles Stdio)> LaunchAsync(string id, ExecLaunch launch, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var container = containers.Find(id) ?? throw new RuntimeException($"There is no container {id}.") { ExitCode = 126 };
        if (container.Exit is not null)
            throw EnterPlan.Ended(container.Id);
        await container.Freezer.UntilReleasedAsync(stop);
        if (!all.TryAdd((container.Id, launch.ExecId), null))
            throw new RuntimeException($"An exec {launch.ExecId} is already running in the container {container.Id}.") { ExitCode = 126 };
        return await threads.RunAsync(() => orphans.Launch(() => Launch(container, launch)), TaskCreationOptions.None);
    }

    /// <summary>
    /// Starts watching for the exec's end. This is a separate step, so that the caller can first report the start: waking the loop
    /// would take the CPU from it.
    /// </summary>
    internal void Watch(RunningExec exec) => loop.Post(() => exec.Token = loop.Watch(exec.PidFd, () => Collect(exec)));

    internal void Signal(string container, string exec, int number)
    {
        if (all.TryGetValue((container, exec), out var found) && found is not null)
            Signal(found, number);
    }

    /// <summary>
    /// Sends a signal to an exec. Does nothing if it has ended. SIGKILL and SIGHUP also reach the programs that it runs, such as those of a
    /// health check's shell.
    /// </summary>
    internal void Signal(RunningExec exec, int number)
    {
        try
        {
            if (exec.Ended.IsCompleted || containers.Find(exec.Container) is not { } container)
                return;
            if (number is not (Signals.Kill or Signals.HangUp))
                PidFd.Signal(exec.PidFd, number);
            else if (exec.TryBeginEnd(number))
                new ExecTerminator(number, () => container.Cgroup.IsFrozen, time, reason => log.ChildrenNotCollected(container.Id, reason))
                    .Begin(exec.Pid, Fifo.Duplicate(exec.PidFd));
        }
        catch (ObjectDisposedException)
        {
            // it has just ended and been collected
        }
    }

    public void Dispose() => threads.Dispose();

    private (RunningExec Exec, StdioFiles Stdio) Launch(Container container, ExecLaunch launch)
    {
        var key = (container.Id, launch.ExecId);
        try
        {
            if (container.Freezer.IsPaused)
                throw new RuntimeException($"Container {container.Id} is paused, unpause the container before exec") { ExitCode = 126 };
            var (process, stdio, warnings) = launcher.Exec(container, launch);
            foreach (var warning in warnings)
                log.Warned(container.Id, warning);
            var exec = new RunningExec(container.Id, launch.ExecId, process.Pid, process.PidFd);
            all[key] = exec;
            return (exec, stdio);
        }
        catch
        {
            all.TryRemove(key, out _);
            throw;
        }
    }

    private void Collect(RunningExec exec)
    {
        if (PidFd.TryWait(exec.PidFd) is not { } status)
            return;
        loop.Unwatch(exec.PidFd, exec.Token);
        exec.PidFd.Dispose();
        all.TryRemove((exec.Container, exec.Id), out _);
        exec.SetExit(new ContainerExit
        {
            Id = exec.Id,
            Pid = exec.Pid,
            ExitCode = status.ExitCode,
            Signal = status.Signal == 0 ? null : status.Signal,
            ExitedAt = time.GetUtcNow(),
        });
        orphans.Collect();
    }
}
