using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.State;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shim.Oci;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Runs the OCI hooks of an engine's container, which its CDI devices bring, at the pauses of its launch.</summary>
/// <param name="bundle">The container's state directory. Hooks look there for config.json, and so does the next shim.</param>
internal sealed class ContainerHooks(string bundle, LaunchRequest request, EnteredContainer entered, LaunchFacts host)
{
    private const string ConfigName = "config.json";

    private readonly OciHooks hooks = request.Spec.Hooks!;

    /// <summary>Runs the <c>poststop</c> hooks of a container that has ended, if it has any.</summary>
    internal static void AfterStop(string bundle, Action<string> warn)
    {
        var path = Path.Combine(bundle, ConfigName);
        if (!File.Exists(path))
            return;
        var spec = OciJson.OciSpec.Read(File.ReadAllBytes(path))!;
        RunEach("poststop", spec.Hooks!.Poststop, State(bundle, spec, OciStatus.Stopped, 0), warn);
    }

    /// <summary>As <see cref="LaunchProgram.Run"/>. That blocks this thread until the exec, so another one runs the hooks.</summary>
    /// <exception cref="RuntimeException">A hook has failed, and the process was killed.</exception>
    internal LaunchedProcess Launch(LaunchPlan plan, Cgroup cgroup, OpenFiles files, List<string> warnings)
    {
        var config = request.Spec with { Root = (request.Spec.Root ?? new()) with { Path = request.Root.Merged } };
        var path = Path.Combine(bundle, ConfigName);
        File.WriteAllBytes(path + ".new", OciJson.OciSpec.Write(config));
        File.Move(path + ".new", path);
        using var pipes = new OpenFiles();
        var ((progress, reporter), (waiter, gate)) = (KernelFile.Pipe(), KernelFile.Pipe());
        foreach (var (name, end) in new[] { ("progress", progress), ("reporter", reporter), ("waiter", waiter), ("gate", gate) })
            pipes.Own(name, end);
        files.Own(HeldPlan.Progress, Fifo.Duplicate(reporter, HookPausePlan.LowestFile));
        files.Own(HeldPlan.Gate, Fifo.Duplicate(waiter, HookPausePlan.LowestFile));
        using var unified = cgroup.OpenUnified();
        using var program = new LaunchProgram(plan.Steps, files.Numbers);
        Exception? failure = null;
        var thread = new Thread(() => failure = Serve(program, cgroup, progress, gate)) { IsBackground = true, Name = "hooks" };
        thread.Start();
        LaunchedProcess process;
        try
        {
            process = program.Run(plan.Namespaces, unified is null ? null : (int)unified.DangerousGetHandle());
        }
        finally
        {
            Fifo.Write(reporter, [0]); // other launches may hold copies of this end, so closing it would not end the thread
            thread.Join();
        }

        if (failure is not null)
        {
            using (process.PidFd)
                PidFd.Wait(process.PidFd);
            throw new RuntimeException(failure.Message, failure);
        }

        RunEach("poststart", hooks.Poststart, State(bundle, request.Spec, OciStatus.Running, process.Pid), warnings.Add);
        return process;
    }

    /// <summary>Hooks after the start and the stop cannot fail the container (runtime-spec, lifecycle).</summary>
    private static void RunEach(string name, ImmutableArray<OciHook> all, ContainerState state, Action<string> warn)
    {
        foreach (var hook in all)
        {
            try
            {
                HookRunner.OnHost(name, [hook], state);
            }
            catch (Exception error) when (error is RuntimeException or IOException)
            {
                warn(error.Message);
            }
        }
    }

    private static ContainerState State(string bundle, OciSpec spec, OciStatus status, int pid) => new()
    {
        OciVersion = spec.OciVersion, Id = Path.GetFileName(bundle), Pid = pid, Status = status, Bundle = bundle,
        Annotations = spec.Annotations.IsEmpty ? null : spec.Annotations,
    };

    /// <summary>Returns the failure for which it has killed the process; null if the launch could go on.</summary>
    private Exception? Serve(LaunchProgram program, Cgroup cgroup, SafeFileHandle progress, SafeFileHandle gate)
    {
        var stage = new byte[1];
        try
        {
            while (Fifo.Read(progress, stage) == 1 && stage[0] != 0)
            {
                using var process = PidFd.Open(program.RunningPid);
                if (stage[0] == HeldPlan.Hooks)
                    OnCreation(process, program.RunningPid);
                else
                    BeforeStart(process, program.RunningPid, cgroup);
                Fifo.Write(gate, stage);
            }

            return null;
        }
        catch (Exception error) // the edge of this thread: the launching one throws it
        {
            using var process = PidFd.Find(program.RunningPid);
            if (process is not null)
                PidFd.Signal(process, Signals.Kill);
            return error;
        }
    }

    private void OnCreation(SafeFileHandle process, int pid)
    {
        var state = State(bundle, request.Spec, OciStatus.Creating, pid);
        HookRunner.OnHost("prestart", hooks.Prestart, state);
        HookRunner.OnHost("createRuntime", hooks.CreateRuntime, state);

        // A container's init expects the program as process 2.
        var target = HookTarget.In(process, request.Spec, bundle) with { KeepsHostPids = true };
        HookRunner.InContainer("createContainer", hooks.CreateContainer, state, target);
    }

    /// <summary>Such a hook is a program of the image, so it gets the container's rights and no others, like an exec.</summary>
    private void BeforeStart(SafeFileHandle process, int pid, Cgroup cgroup)
    {
        foreach (var hook in hooks.StartContainer)
        {
            HookRunner.Run("startContainer", hook, State(bundle, request.Spec, OciStatus.Created, pid), (files, input, output) =>
            {
                var groups = cgroup.OpenJoinFiles().ToList();
                foreach (var (name, file) in groups)
                    files.Own(name, file);
                files.Borrow(EnterPlan.Container, process);
                files.Borrow(FifoNames.Stdin, input);
                files.Borrow(FifoNames.Stdout, output);
                files.Borrow(FifoNames.Stderr, output);
                var own = request.Spec.Process;
                var launch = new ExecLaunch
                {
                    ExecId = "hook",
                    Process = own with { Args = [hook.Path, .. hook.Args.Skip(1)], Env = hook.Env ?? own.Env, Terminal = false },
                };
                var steps = EnterPlan.For(
                    entered with { LegacyGroups = groups.Select(g => g.Name) }, launch, host, ImmutableArray.CreateBuilder<string>());
                using var program = new LaunchProgram(steps, files.Numbers);
                return cgroup.CloneInto(pid, group => program.Run(0, group, process));
            });
        }

        if (!request.Init || hooks.StartContainer.IsEmpty)
            return;
        using var none = new OpenFiles();
        using var reset = new LaunchProgram(HookPausePlan.ResetPids(), none.Numbers);
        using var ended = reset.Run(0, cgroup: null, process).PidFd;
        PidFd.Wait(ended);
    }
}
