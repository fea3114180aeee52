using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.State;
using Orchestrator.Shim.Containers;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Oci;

/// <summary>Starts the process of a <see cref="HeldPlan"/> and follows it until it waits for <c>start</c>.</summary>
internal sealed class HeldLaunch(ContainerFolder folder, LaunchRequest request, LaunchPlan plan, Cgroup cgroup, HeldOptions options)
    : IDisposable
{
    private readonly List<string> warnings = [];
    private SafeFileHandle? progress;
    private SafeFileHandle? gate;
    private SafeFileHandle? terminal;
    private LaunchProgram? program;
    private LaunchedProcess? process;

    internal IReadOnlyList<string> Warnings => warnings;

    internal LaunchedProcess Begin()
    {
        using var files = new OpenFiles();
        var lowest = HeldPlan.LowestFile(options);
        Fifo.Make(folder.GatePath);
        // Open for reading and writing: the container waits although nobody writes yet, and a writer finds a reader as long as it waits.
        gate = KernelFile.Open(folder.GatePath, KernelFile.ReadWrite);
        (progress, var theirs) = KernelFile.Pipe();
        using (theirs)
            files.Own(HeldPlan.Progress, Fifo.Duplicate(theirs, lowest));
        files.Own(HeldPlan.Gate, Fifo.Duplicate(gate, lowest));
        OpenStdio(files);
        PlannedFiles.Open(request, plan, cgroup, files, warnings);
        using var unified = cgroup.OpenUnified();
        program = new LaunchProgram(plan.Steps, files.Numbers, LaunchMemory.Copied);
        try
        {
            return process = program.Fork(plan.Namespaces, unified is null ? null : (int)unified.DangerousGetHandle());
        }
        catch (LaunchFailedException failed)
        {
            throw ExecPlan.Explain(request.Spec.Process, failed);
        }
    }

    /// <summary>Returns when the process waits for its start.</summary>
    /// <param name="runHooks">Called while the process waits before it changes its root, if the plan says so.</param>
    internal void Finish(Action runHooks)
    {
        Span<byte> stage = stackalloc byte[1];
        while (Fifo.Read(progress!, stage) == 1 && stage[0] == HeldPlan.Hooks)
        {
            runHooks();
            Fifo.Write(gate!, "h"u8);
            stage[0] = 0;
        }
        if (stage[0] != HeldPlan.Ready)
        {
            throw program!.Failure is { } failure
                ? ExecPlan.Explain(request.Spec.Process, failure)
                : new RuntimeException($"The process of container {folder.Id} was killed while it was being created.");
        }
        if (DeferredExecPlan.LookupError(request.Spec.Process, program!.Kept) is { } missing)
            throw missing;
    }

    /// <summary>Kills the process of a launch that failed.</summary>
    internal void End()
    {
        if (process is null)
            return;
        using (process.PidFd)
        {
            PidFd.Signal(process.PidFd, 9);
            PidFd.Wait(process.PidFd);
        }
    }

    /// <summary>The terminal's master end, which the caller has to close.</summary>
    internal SafeFileHandle? TakeTerminal()
    {
        var taken = terminal;
        terminal = null;
        return taken;
    }

    public void Dispose()
    {
        progress?.Dispose();
        gate?.Dispose();
        terminal?.Dispose();
        program?.Dispose();
    }

    /// <summary>The container gets this process's own stdin, stdout and stderr, or a terminal.</summary>
    private void OpenStdio(OpenFiles files)
    {
        var user = Launcher.OnHost(request.Spec);
        if (plan.Terminal is { } mount)
        {
            terminal = Launcher.OpenTerminal(request, mount, user, files);
            return;
        }
        foreach (var (name, number) in new[] { (FifoNames.Stdin, 0), (FifoNames.Stdout, 1), (FifoNames.Stderr, 2) })
            files.Borrow(name, InheritedStdio.Give(number, user));
    }
}
