using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Runtime.Launch;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Starts further processes in running containers.</summary>
internal sealed partial class Launcher
{
    /// <summary>Runs a program in the container. On failure, everything created for it is removed.</summary>
    internal (LaunchedProcess Process, StdioFiles Stdio, IReadOnlyList<string> Warnings) Exec(Container container, ExecLaunch launch)
    {
        var warnings = ImmutableArray.CreateBuilder<string>();
        using var files = new OpenFiles();
        StdioFiles? stdio = null;
        try
        {
            var groups = container.Cgroup.OpenJoinFiles().ToList();
            foreach (var (name, file) in groups)
                files.Own(name, file);
            files.Borrow(EnterPlan.Container, container.PidFd);
            stdio = ExecStdio.Make(launch, container, files, nothing);
            var steps = EnterPlan.For(new(container.Id, groups.Select(g => g.Name), container.Settings), launch, host, warnings);
            using var program = new LaunchProgram(steps, files.Numbers);
            var process = container.Cgroup.CloneInto(container.Pid, group => program.Run(0, group, container.PidFd));
            return (process, stdio, warnings);
        }
        catch (Exception error)
        {
            stdio?.Dispose();
            throw error switch
            {
                LaunchFailedException failed => EnterPlan.Explain(launch.Process, failed),
                RuntimeException known => known,
                LinuxException e when container.Exit is not null || e.Errno == Errno.ESRCH => EnterPlan.Ended(container.Id),
                // The kernel also returns ENOMEM when the first process of the pid namespace is ending.
                LinuxException { Errno: Errno.ENOMEM } =>
                    new RuntimeException($"exec in {container.Id}: the container is ending, or the host is out of memory", error)
                    {
                        ExitCode = 126,
                    },
                _ => new RuntimeException($"exec in {container.Id}: {error.Message}", error) { ExitCode = 126 },
            };
        }
    }
}
