using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shim.Consoles;

namespace Orchestrator.Shim.Containers;

/// <summary>The runtime, inside the process that is the containers' parent.</summary>
internal sealed class LocalRuntime : IRuntime, IDisposable
{
    private const int LaunchThreads = 6;

    private readonly string directory;
    private readonly ILogger log;
    private readonly TimeProvider time;
    private readonly Launcher launcher;
    private readonly WorkThreads threads = new(LaunchThreads);
    private readonly EventLoop loop;
    private readonly LoopWork work;
    private readonly ContainerTable containers = new();
    private readonly StartGate starts = new();
    private readonly CgroupParentTracker parents = new();
    private readonly ExitFeed exits = new();
    private readonly OomFeed oomFeed = new();
    private readonly OomWatcher oomWatch;
    private readonly OrphanReaper orphans;
    private readonly ContainerResources limits;
    private readonly ContainerExitHandler ends;
    private readonly ContainerRemoval removal;
    private readonly LeaseTable leases;
    private readonly TaskCompletionSource<Exception> broken = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="directory">The directory with the FIFOs.</param>
    /// <param name="time">The clock for the times of starts, exits and log lines.</param>
    internal LocalRuntime(string directory, TimeProvider time, ILogger log)
    {
        this.directory = directory;
        this.log = log;
        this.time = time;
        launcher = new Launcher(directory, time);
        work = new LoopWork("shim", time, log);
        loop = new EventLoop(time, error => work.ReportFailure("handling an event of a container", error), error =>
        {
            log.LoopDied(error);
            exits.Fail(error);
            broken.TrySetResult(error);
        });
        oomWatch = new OomWatcher(loop, container => oomFeed.Publish(container.Id));
        orphans = new OrphanReaper(pid => containers.Started.Any(c => c.Pid == pid) || Execs!.Has(pid));
        limits = new ContainerResources(containers, threads, launcher.Layout, log);
        removal = new ContainerRemoval(containers, threads, Broken, RunStopHooks, log);
        ends = new ContainerExitHandler(loop, work, exits, time, log);
        Sessions = new AttachedSessions(containers, loop, directory, log);
        Execs = new ExecLauncher(containers, launcher, loop, orphans, new(time, log));
        leases = new LeaseTable(directory, containers, work, log);
        Freezer = new FreezerService(containers, leases, time);
    }

    /// <summary>
    /// Completes when the event loop has failed. The process has to end then, because it would not notice the end of containers.
    /// </summary>
    internal Task<Exception> Broken => broken.Task;

    /// <summary>The number of containers that are running or being started.</summary>
    internal int Running => containers.Running;

    internal AttachedSessions Sessions { get; }

    internal ExecLauncher Execs { get; }

    internal FreezerService Freezer { get; }

    public Task<StartedContainer> StartAsync(LaunchRequest request, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        return starts.StartAsync(request.Id, async () =>
        {
            if (!containers.Reserve(request.Id))
                throw new RuntimeException($"A container {request.Id} already exists.");
            var container = await threads.RunAsync(() => orphans.Launch(() => Launch(request)));
            return new StartedContainer(container.Id, container.Pid, container.StartedAt);
        });
    }

    public Task SignalAsync(string id, int signal, CancellationToken stop)
    {
        var container = containers.Get(id);
        if (container.Exit is null)
            PidFd.Signal(container.PidFd, signal);
        if (container.Exit is null && signal == Signals.Kill)
            container.Freezer.KillIfSuspended();
        return Task.CompletedTask;
    }

    public Task DeleteAsync(string id, CancellationToken stop) => removal.RemoveAsync(id, stop);

    /// <summary>
    /// Waits for launches in progress, so that each container is either listed as started or not listed. A new daemon removes its
    /// containers that are missing from this list.
    /// </summary>
    public async Task<IReadOnlyList<ContainerRecord>> ListAsync(CancellationToken stop)
    {
        await starts.EndedAsync(stop);
        return [.. containers.Started.Select(
            c => new ContainerRecord(c.Id, c.Pid, c.StartedAt, c.Exit) { Paused = c.Exit is null && c.Freezer.IsPaused })];
    }

    public IAsyncEnumerable<ContainerExit> WatchExitsAsync(CancellationToken stop) => exits.WatchAsync(() => containers.Started, stop);

    public IAsyncEnumerable<string> WatchOutOfMemoryAsync(CancellationToken stop) => oomFeed.WatchAsync(stop);

    public Task PauseAsync(string id, CancellationToken stop) => limits.PauseAsync(id);

    public Task ResumeAsync(string id, CancellationToken stop) => limits.ResumeAsync(id);

    public Task<IReadOnlyList<string>> UpdateAsync(string id, OciResources resources, CancellationToken stop) =>
        limits.UpdateAsync(id, resources);

    public Task<ContainerUsage> ReadUsageAsync(string id, CancellationToken stop) => limits.ReadUsageAsync(id);

    public Task<IReadOnlyList<int>> ListProcessesAsync(string id, CancellationToken stop) => limits.ListProcessesAsync(id);

    public async Task<IAttachSession> AttachAsync(string id, CancellationToken stop)
    {
        var files = await Sessions.OpenAsync(id, stop);
        return new AttachSession(
            files, loop,
            () => Sessions.MarkInputFinalAsync(id, files.Id), (rows, columns) => AttachSession.ResizeQuietlyAsync(this, id, rows, columns),
            () =>
            {
                Sessions.Leave(id, files.Id);
                return ValueTask.CompletedTask;
            });
    }

    public Task ResizeAsync(string id, int rows, int columns, CancellationToken stop) => Sessions.ResizeAsync(id, rows, columns);

    public async Task<IExecSession> ExecAsync(string id, ExecLaunch launch, CancellationToken stop)
    {
        // Code that awaits this continues on another thread than the launching one and, at the end, the loop's.
        var (exec, stdio) = await Execs.LaunchAsync(id, launch, stop).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Execs.Watch(exec);
        var program = new ExecProgram(exec.Pid, ElsewhereAsync(exec.Ended), number =>
        {
            Execs.Signal(exec, number);
            return Task.CompletedTask;
        });
        return new ExecSession(program, stdio, loop, () => ValueTask.CompletedTask);
    }

    /// <summary>
    /// Returns the file that another process must hold open so that the container survives the shim: a duplicate of its terminal's master
    /// (closing the last one hangs up the terminal) or of its stdin's writing end (closing the last one ends the stdin). Hold it until
    /// <see cref="ContainerInput.Released"/>. Null: the container has no input, or no longer has one.
    /// </summary>
    internal (SafeFileHandle File, Task Released)? HoldInput(string id) =>
        containers.Find(id)?.Input is { } input && input.Duplicate() is { } file ? (file, input.Released) : null;

    /// <summary>
    /// Takes over the containers that an earlier shim started, including those that have ended since. Removes containers that it was
    /// creating or removing when it died. Call this once, before anything else.
    /// </summary>
    /// <param name="instanceGroup">The cgroup that contains only this runtime's containers and the shim's own group; null: unknown.</param>
    internal Task TakeOverAsync(string? instanceGroup)
    {
        new ShimRecovery(directory, launcher, parents, time, log).TakeOver(instanceGroup, Continue);
        leases.Recover();
        return loop.CallAsync(() => true); // after everything that was posted for the containers
    }

    /// <summary>
    /// Replaces the program of this process, which remains the containers' parent. Returns only if that fails; the shim then continues.
    /// </summary>
    internal Task<LinuxException> BecomeAsync(IReadOnlyList<string> arguments, IReadOnlyList<string> environment) =>
        starts.PausedAsync(async () =>
    {
        log.Becoming(arguments[0]);
        // On the loop's thread, so that no output is between a FIFO and a log, and no status between its collection and its state file.
        var reason = await loop.CallAsync(() => Become(arguments, environment));
        log.BecomingFailed(reason.Message);
        return reason;
    });

    /// <summary>Collects orphans that became children of this process (of containers that share the host's pid namespace).</summary>
    /// <remarks>Call this only if all children of this process belong to this runtime.</remarks>
    internal void ReapOrphans() => loop.Post(orphans.Adopt);

    public void Dispose()
    {
        leases.Dispose();
        threads.Dispose();
        Execs.Dispose();
        loop.Dispose();
        oomWatch.Dispose();
        launcher.Dispose();
        parents.RemoveEmpty(launcher.CgroupMounts);
    }

    private static async Task<ContainerExit> ElsewhereAsync(Task<ContainerExit> ended) =>
        await ended.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    private Container Launch(LaunchRequest request)
    {
        try
        {
            parents.AddParentOf(request.Spec.Linux.CgroupsPath);
            var (container, warnings) = launcher.Launch(request, error => log.LogBroken(error, request.Id));
            foreach (var warning in warnings)
                log.Warned(request.Id, warning);
            containers.Add(container);
            leases.Check();
            loop.Post(() => Watch(container));
            log.Started(container.Id, container.Pid);
            return container;
        }
        catch
        {
            containers.Remove(request.Id);
            throw;
        }
    }

    /// <summary>The hooks are children of this process, which must not be collected as orphans.</summary>
    private void RunStopHooks(Container container) => orphans.Launch(() =>
    {
        ContainerHooks.AfterStop($"{directory}/{container.Id}", warning => log.Warned(container.Id, warning));
        return true;
    });

    /// <summary>Continues with a container that an earlier shim started.</summary>
    private void Continue(Container container)
    {
        containers.Add(container);
        if (container.StateFiles.Exit is { } exit)
        {
            loop.Post(() => ends.EndAsRecorded(container, exit));
        }
        else if (!container.PidFd.IsInvalid)
        {
            log.TookOver(container.Id, container.Pid);
            loop.Post(() => Watch(container));
        }
        else
        {
            log.EndedUnseen(container.Id);
            loop.Post(() => ends.End(container, null));
        }
    }

    /// <summary>
    /// Starts all watches of a container, and repeats each one that fails at first: without the last one its end would never be noticed.
    /// </summary>
    private void Watch(Container container)
    {
        bool Runs() => container.Exit is null;
        loop.RetryUntilDone(() => Sessions.Begin(container), Runs);
        loop.RetryUntilDone(() => container.Output.Start(loop), Runs);
        loop.RetryUntilDone(() => WatchMemory(container), Runs);
        loop.RetryUntilDone(() => container.Token = loop.Watch(container.PidFd, () => Collect(container)), Runs);
    }

    /// <summary>If the cgroup has already been removed, there is nothing to watch.</summary>
    private void WatchMemory(Container container)
    {
        try
        {
            oomWatch.Start(container);
        }
        catch (LinuxException refused)
        {
            log.Warned(container.Id, $"it will only be known at the container's end that it ran out of memory: {refused.Message}");
        }
    }

    private void Collect(Container container)
    {
        var status = container.Parent == Parent.This ? PidFd.TryWait(container.PidFd) : PidFd.StatusOfOther(container.PidFd, container.Pid);
        if (status is null && (container.Parent == Parent.This || !PidFd.HasEnded(container.PidFd)))
            return;
        loop.Unwatch(container.PidFd, container.Token);
        work.Try($"watching the memory of container {container.Id}", () => oomWatch.Stop(container));
        ends.End(container, status);
        orphans.Collect();
    }

    private LinuxException Become(IReadOnlyList<string> arguments, IReadOnlyList<string> environment)
    {
        var inputs = containers.Started.Select(c => (c.Id, File: c.Input?.Duplicate())).Where(i => i.File is not null).ToList();
        foreach (var (_, file) in inputs)
            CurrentProcess.KeepOverExecute((int)file!.DangerousGetHandle(), keep: true);
        var failure = CurrentProcess.Execute(
            arguments, [.. environment, ShimInputs.Variable(inputs.Select(i => (i.Id, (int)i.File!.DangerousGetHandle())))]);
        foreach (var (_, file) in inputs)
            file!.Dispose();
        return failure;
    }
}
