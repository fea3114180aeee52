using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Oci;

/// <summary>The commands that move a container from one state to the next.</summary>
internal sealed class LifecycleCommands(RuntimeArguments call, string root, RuncLogWriter report, TimeProvider time)
{
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(10);

    private readonly ContainerFolder folder = new(root, call.Container);
    private readonly CgroupLayout layout = CgroupLayout.Discover();

    internal int Create()
    {
        if (call.Get("console-socket") is null && Bundle.Open(BundlePath).Spec.Process.Terminal)
            throw new RuntimeException("cannot allocate tty without --console-socket: process.terminal is set in config.json");
        var (_, process, terminal) = CreateHeld();
        terminal?.Dispose();
        process.Dispose();
        return 0;
    }

    /// <summary>Creates and starts. Unless detached, waits and returns the exit code of the container's process.</summary>
    internal int Run()
    {
        var detached = call.Has("detach");
        if (detached && call.Get("console-socket") is null && Bundle.Open(BundlePath).Spec.Process.Terminal)
            throw new RuntimeException(
                "cannot allocate tty without --console-socket if --detach is set: process.terminal is set in config.json");
        var (container, process, terminal) = CreateHeld();
        using (process)
        using (terminal)
        {
            Start(container);
            if (detached)
                return 0;
            var status = ForegroundProcess.Wait(process, call.Get("console-socket") is null ? terminal : null);
            if (!call.Has("keep"))
                Remove(container);
            return status.ExitCode;
        }
    }

    internal int Start()
    {
        var container = folder.Load();
        var status = Status(container);
        if (status != OciStatus.Created)
            throw new RuntimeException(status == OciStatus.Stopped
                ? "cannot start a container that has stopped"
                : "cannot start an already running container");
        Start(container);
        return 0;
    }

    internal int Kill()
    {
        var container = folder.Load();
        var name = call.Arguments.Length > 1 ? call.Arguments[1] : "SIGTERM";
        var signal = Signals.Parse(name) ?? throw new RuntimeException($"unknown signal \"{name}\"");
        var cgroup = ContainerFolder.CgroupOf(layout, container);
        if (call.Has("all"))
        {
            foreach (var pid in cgroup.Processes())
                PidFd.Kill(pid, signal);
        }
        else if (!TrySignal(container, signal))
        {
            throw new RuntimeException("container not running");
        }
        // In cgroup v1 a frozen process does not even die.
        if (signal == Signals.Kill && cgroup.IsFrozen)
            cgroup.Thaw();
        return 0;
    }

    internal int Delete()
    {
        if (folder.Find() is not { } container)
        {
            if (!call.Has("force"))
                folder.Load();
            folder.Delete(); // what an interrupted create has left
            return 0;
        }
        var status = Status(container);
        if (status is not (OciStatus.Stopped or OciStatus.Created) && !call.Has("force"))
            throw new RuntimeException($"cannot delete container {container.Id} that is not stopped: {status.ToWireName()}");
        Remove(container);
        return 0;
    }

    private string BundlePath => call.Get("bundle") ?? ".";

    private OciStatus Status(SavedContainer container) => folder.Status(container, ContainerFolder.CgroupOf(layout, container));

    private (SavedContainer Container, SafeFileHandle Process, SafeFileHandle? Terminal) CreateHeld()
    {
        var bundle = Bundle.Open(BundlePath);
        var passed = call.Number("preserve-fds");
        for (var number = 3; number < 3 + passed; number++)
        {
            if (!File.Exists($"/proc/self/fd/{number}") && !Directory.Exists($"/proc/self/fd/{number}"))
                throw new RuntimeException($"--preserve-fds {passed}: descriptor {number} is not open");
        }
        var hooks = bundle.Spec.Hooks is { } h && (h.Prestart.Length + h.CreateRuntime.Length + h.CreateContainer.Length) > 0;
        var creation = new OciContainerCreator(
            folder, bundle, new HeldOptions { PassedFiles = passed, HooksFirst = hooks, NewKeyring = !call.Has("no-new-keyring") }, report,
            time);
        var (container, process, terminal) = creation.Run();
        try
        {
            if (terminal is not null && call.Get("console-socket") is { } socket)
                InheritedStdio.Send(terminal, socket);
            if (call.Get("pid-file") is { } file)
                AtomicFile.ReplaceUnsynced(Path.GetFullPath(file), System.Text.Encoding.UTF8.GetBytes($"{container.Pid}"));
            return (container, process, terminal);
        }
        catch
        {
            terminal?.Dispose();
            process.Dispose();
            Remove(container);
            throw;
        }
    }

    private void Start(SavedContainer container)
    {
        var hooks = container.Spec.Hooks;
        if (hooks is { StartContainer.IsEmpty: false })
        {
            using var process = PidFd.Open(container.Pid);
            OrRemove(container,
                () => HookRunner.InContainer("startContainer", hooks.StartContainer, ContainerState.From(container, OciStatus.Created),
                    HookTarget.In(process, container.Spec, "/")));
        }
        using (var gate = OpenGate())
            Fifo.Write(gate, "s"u8);
        File.Delete(folder.GatePath);
        foreach (var hook in hooks?.Poststart ?? [])
            Warn(() => HookRunner.OnHost("poststart", [hook], ContainerState.From(container, OciStatus.Running)));
    }

    private SafeFileHandle OpenGate()
    {
        try
        {
            return KernelFile.Open(folder.GatePath, KernelFile.WriteOnly | KernelFile.NonBlocking);
        }
        catch (LinuxException error)
        {
            // ENXIO: nobody reads the FIFO.
            throw new RuntimeException($"container {folder.Id} does not wait for its start any more", error);
        }
    }

    /// <summary>Kills what still runs and removes everything, in an order in which a repeated delete finds what is left.</summary>
    private void Remove(SavedContainer container)
    {
        using var process = PidFd.Find(container.Pid);
        var runs = TrySignal(container, Signals.Kill);
        var cgroup = ContainerFolder.CgroupOf(layout, container);
        cgroup.Remove();
        if (container.CgroupsPath == $"{OciContainerCreator.DefaultGroup}/{container.Id}")
        {
            foreach (var group in cgroup.Directories)
                CgroupParents.RemoveEmpty(Path.GetDirectoryName(group)!);
        }
        // Its parent collects it. Until then it is a zombie, which has left its cgroup.
        if (runs && process is not null && !PidFd.WaitForExit(process, EndTimeout))
            throw new RuntimeException($"process {container.Pid} of container {container.Id} does not end");
        folder.Delete();
        foreach (var hook in container.Spec.Hooks?.Poststop ?? [])
            Warn(() => HookRunner.OnHost("poststop", [hook], ContainerState.From(container, OciStatus.Stopped)));
    }

    /// <summary>False when the container's first process has ended.</summary>
    private static bool TrySignal(SavedContainer container, int signal)
    {
        using var process = PidFd.Find(container.Pid);
        // Opened first: then the pid cannot pass to another process after the check.
        return process is not null && ProcessStat.Read(container.Pid) is { Ended: false } stat && stat.StartTime == container.StartTime
            && PidFd.Signal(process, signal);
    }

    private void OrRemove(SavedContainer container, Action work)
    {
        try
        {
            work();
        }
        catch
        {
            Remove(container);
            throw;
        }
    }

    /// <summary>Hooks after the start and the stop cannot fail the container any more (runtime-spec, lifecycle).</summary>
    private void Warn(Action hook)
    {
        try
        {
            hook();
        }
        catch (RuntimeException error)
        {
            report.Warning(error.Message);
        }
    }
}
