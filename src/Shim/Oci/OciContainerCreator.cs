using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shim.Containers;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Oci;

/// <summary>
/// Creates a container whose process waits for <c>start</c>. It outlives this process, and then belongs to the nearest subreaper above it:
/// conmon or containerd's shim.
/// </summary>
internal sealed class OciContainerCreator(
    ContainerFolder folder, Bundle bundle, HeldOptions options, RuncLogWriter report, TimeProvider time)
{
    /// <summary>The cgroup above those of containers that name none.</summary>
    internal const string DefaultGroup = "/orch-runtime";

    private readonly LaunchFacts host = LaunchFactsReader.Read();

    /// <summary>
    /// Returns the process, which is a child of this one while this one lives, and the terminal's master if there is one.
    /// </summary>
    /// <exception cref="RuntimeException">The container could not be created. Everything created for it was removed.</exception>
    internal (SavedContainer Container, SafeFileHandle Process, SafeFileHandle? Terminal) Run()
    {
        AppArmor.Demand(bundle.Spec.Process);
        using var user = NewUserNamespace();
        var spec = Prepared(user);
        var path = CgroupPath(spec);
        var groups = CgroupPlan.For(host.Cgroups, path, spec.Linux.Resources);
        var filter = spec.Linux.Seccomp is { } seccomp ? SeccompFilter.Compile(seccomp, SeccompPlatform.Own) : null;
        var request = new LaunchRequest
        {
            Id = folder.Id,
            Spec = spec,
            Root = new OverlayRoot { LowerLayers = [], Upper = "", Work = "", Merged = bundle.Root, IsReady = true },
            Log = new LogTarget { Path = "", Format = LogFormat.None },
            Console = spec.Process.ConsoleSize is { } size ? new ConsoleSize(size.Height, size.Width) : null,
        };
        var plan = LaunchPlan.For(request, host, groups, filter, GetPathKind);
        plan = plan with { Steps = HeldPlan.For(plan.Steps, spec.Process, options) };

        folder.Make();
        var undo = new Stack<Action>([folder.Delete]);
        try
        {
            var cgroup = Cgroup.Create(groups);
            undo.Push(cgroup.Remove);
            using var launch = new HeldLaunch(folder, request, plan, cgroup, options);
            undo.Push(launch.End);
            var started = launch.Begin();
            var saved = new SavedContainer
            {
                Id = folder.Id,
                Pid = started.Pid,
                StartTime = ProcessStat.Read(started.Pid)?.StartTime ?? 0,
                Bundle = bundle.Folder,
                Root = bundle.Root,
                CgroupsPath = path,
                Created = time.GetUtcNow(),
                Spec = bundle.Spec,
            };
            folder.Save(saved);
            launch.Finish(() => RunHooks(saved, started.PidFd));
            foreach (var warning in plan.Warnings.Concat(launch.Warnings))
                report.Warning(warning);
            report.Debug($"container {folder.Id} waits as process {started.Pid} in the cgroup {path}");
            return (saved, started.PidFd, launch.TakeTerminal());
        }
        catch (Exception error) when (error is RuntimeException or IOException or UnauthorizedAccessException or SocketException)
        {
            throw Undo(undo, error);
        }
    }

    private void RunHooks(SavedContainer saved, SafeFileHandle process)
    {
        var state = ContainerState.From(saved, OciStatus.Creating);
        var hooks = saved.Spec.Hooks!;
        HookRunner.OnHost("prestart", hooks.Prestart, state);
        HookRunner.OnHost("createRuntime", hooks.CreateRuntime, state);
        HookRunner.InContainer("createContainer", hooks.CreateContainer, state, HookTarget.In(process, saved.Spec, saved.Bundle));
    }

    /// <summary>The user namespace that config.json describes by its mappings.</summary>
    private SafeFileHandle? NewUserNamespace() => bundle.Spec.Linux.Namespaces.Any(n => n is { Type: "user", Path: null or "" })
        ? UserNamespace.Make(bundle.Spec.Linux.UidMappings, bundle.Spec.Linux.GidMappings)
        : null;

    /// <summary>
    /// The spec as the launch plan wants it: with the path of the new user namespace, and without empty values that mean "absent".
    /// </summary>
    private OciSpec Prepared(SafeFileHandle? user)
    {
        var spec = bundle.Spec;
        return spec with
        {
            Process = spec.Process with { OomScoreAdj = spec.Process.OomScoreAdj ?? host.OomScoreAdj },
            Linux = spec.Linux with
            {
                Namespaces =
                [
                    .. spec.Linux.Namespaces.Select(n => n with
                    {
                        Path = n.Type == "user" && user is not null
                            ? $"/proc/self/fd/{user.DangerousGetHandle()}"
                            : string.IsNullOrEmpty(n.Path) ? null : n.Path,
                    }),
                ],
            },
        };
    }

    private string CgroupPath(OciSpec spec) => spec.Linux.CgroupsPath is not { Length: > 0 } path ? $"{DefaultGroup}/{folder.Id}"
        : path.Contains(':', StringComparison.Ordinal) ? throw new RuntimeException(
            $"config.json: linux.cgroupsPath {path} is for systemd: choose the cgroup manager 'cgroupfs'")
        : path.StartsWith('/') ? path.TrimEnd('/') : $"/{path.TrimEnd('/')}";

    private static PathKind GetPathKind(string path) =>
        Directory.Exists(path) ? PathKind.Directory : File.Exists(path) ? PathKind.File : PathKind.Missing;

    private RuntimeException Undo(Stack<Action> undo, Exception error)
    {
        foreach (var step in undo)
        {
            try
            {
                step();
            }
            catch (Exception more) when (more is RuntimeException or IOException or UnauthorizedAccessException)
            {
                report.Warning($"removing what was created for {folder.Id}: {more.Message}");
            }
        }
        return error as RuntimeException ?? new RuntimeException(error.Message, error);
    }
}
