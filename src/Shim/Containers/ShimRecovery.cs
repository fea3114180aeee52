using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.State;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim.Consoles;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Recovers the containers of an earlier shim: adopts those that still run or have ended since, and removes those that it was creating or
/// removing when it died.
/// </summary>
internal sealed class ShimRecovery(string directory, Launcher launcher, CgroupParentTracker parents, TimeProvider time, ILogger log)
{
    private readonly Dictionary<string, SafeFileHandle> inputs = new(StringComparer.Ordinal);

    /// <summary>Passes on the containers, and removes the rest.</summary>
    /// <param name="instanceGroup">The cgroup that contains only this runtime's containers and the shim's own group; null: unknown.</param>
    /// <param name="found">Receives each container. Its <see cref="Container.PidFd"/> is invalid if the process is gone.</param>
    internal void TakeOver(string? instanceGroup, Action<Container> found)
    {
        var layout = CgroupLayout.Discover();
        var kept = new List<string>();
        foreach (var (id, file) in ShimInputs.Receive())
            inputs[id] = file;
        foreach (var own in Directory.EnumerateDirectories(directory))
        {
            TryRemoving(own, () =>
            {
                if (TakeOver(own, layout, found) is { } cgroup)
                    kept.Add(cgroup);
            });
        }
        foreach (var groupPath in instanceGroup is null ? [] : InstanceCgroups.PathsOf(layout, instanceGroup))
            RemoveUnknownCgroups(layout, groupPath, kept);
        foreach (var strange in inputs.Values)
            strange.Dispose();
        inputs.Clear();
    }

    /// <summary>
    /// Takes over the container of a directory and returns its cgroup. Returns null if the directory was a leftover, which is removed.
    /// </summary>
    private string? TakeOver(string own, CgroupLayout layout, Action<Container> found)
    {
        var stateFiles = new ContainerStateFiles(own);
        if (stateFiles.Launch is not { } launch || launch.Id != Path.GetFileName(own))
        {
            stateFiles.Delete();
            log.LeftoverRemoved(own);
            return null;
        }
        var cgroup = Cgroup.Adopt(CgroupPlan.For(layout, launch.CgroupsPath, new OciResources()));
        if (stateFiles.Started is not { } started)
        {
            // The daemon was not notified of this container. Its process may not have executed its program yet; it is killed with the
            // cgroup.
            cgroup.Remove();
            stateFiles.Delete();
            log.LeftoverRemoved($"the partly created container {launch.Id}");
            return null;
        }
        parents.AddParentOf(launch.CgroupsPath);
        found(Adopt(launch, started, cgroup, stateFiles, own));
        return launch.CgroupsPath;
    }

    private Container Adopt(LaunchRecord launch, StartedRecord started, Cgroup cgroup, ContainerStateFiles stateFiles, string own)
    {
        var (output, input) = OpenStdio(launch, own);
        output.Resume();
        var pidFd = PidFd.Find(started.Pid);
        // Read the pid's status after opening the pidfd: while that is open, the pid cannot belong to another process.
        var stat = pidFd is null ? null : ProcessStat.Read(started.Pid);
        if (stat?.StartTime != started.StartTime)
        {
            pidFd?.Dispose();
            pidFd = null;
        }
        return new Container
        {
            Id = launch.Id,
            Started = started,
            PidFd = pidFd ?? new SafeFileHandle(-1, ownsHandle: false),
            Parent = pidFd is not null && stat?.Parent == Environment.ProcessId ? Parent.This : Parent.Other,
            Cgroup = cgroup,
            Output = output,
            Input = input,
            StateFiles = stateFiles,
            Settings = launcher.SettingsOf(launch),
        };
    }

    private (ContainerOutput Output, ContainerInput? Input) OpenStdio(LaunchRecord launch, string own)
    {
        void LogFailed(Exception error) => log.LogBroken(error, launch.Id);
        inputs.Remove(launch.Id, out var inherited);
        if (launch.Settings.Terminal)
        {
            // The master was lost, so the kernel has hung up the terminal and informed the programs on it.
            var master = inherited is null ? KernelFile.Open("/dev/null", KernelFile.ReadOnly) : Fifo.Duplicate(inherited);
            return (new ContainerOutput(launch.Log, new(master, null), new OutputSpool(own, SpoolSource.Terminal), time, LogFailed),
                inherited is null ? null : new ContainerInput(inherited, once: false));
        }
        var output = new ContainerOutput(
            launch.Log, new(OpenReader(own, FifoNames.Stdout), OpenReader(own, FifoNames.Stderr)),
            new OutputSpool(own, SpoolSource.Fifos), time, LogFailed);
        return (output, inherited is null ? null : new ContainerInput(inherited, launch.Settings.StdinOnce));
    }

    private static SafeFileHandle OpenReader(string own, string name)
    {
        var path = $"{own}/{name}";
        Fifo.Make(path); // it exists, unless somebody has deleted it
        return KernelFile.Open(path, KernelFile.ReadOnly | KernelFile.NonBlocking);
    }

    /// <summary>
    /// Removes cgroups that belong to no known container: of a launch without a state file, or of a container whose directory was deleted.
    /// </summary>
    private void RemoveUnknownCgroups(CgroupLayout layout, string root, IReadOnlyCollection<string> kept)
    {
        var found = layout.Legacy.Select(h => h.MountPoint).Append(layout.Unified).OfType<string>().Select(mount => mount + root)
            .Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories).Select(d => $"{root}/{Path.GetFileName(d)}")
            .Except(ShimPaths.ProgramGroupNames.Select(name => $"{root}/{name}"), StringComparer.Ordinal).ToList();
        foreach (var path in found)
        {
            if (kept.Contains(path))
                continue;
            if (kept.Any(k => k.StartsWith($"{path}/", StringComparison.Ordinal)))
            {
                RemoveUnknownCgroups(layout, path, kept);
                continue;
            }
            TryRemoving($"the cgroup {path}", () =>
            {
                Cgroup.Adopt(CgroupPlan.For(layout, path, new OciResources())).Remove();
                log.LeftoverRemoved($"the cgroup {path}");
            });
        }
    }

    private void TryRemoving(string subject, Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            log.LeftoverRemains(subject, error.Message);
        }
    }
}
