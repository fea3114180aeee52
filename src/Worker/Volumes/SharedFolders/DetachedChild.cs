using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>A process that outlives the daemon. The next daemon finds it by its cgroup.</summary>
internal sealed class DetachedChild(string cgroup, string log)
{
    private const long MaxLogBytes = 1 << 20;

    /// <summary>Set if this daemon has started the process, and so has to collect it.</summary>
    private SafeFileHandle? child;

    internal bool IsRunning => Group.HasProcesses();

    internal IEnumerable<string> Log => File.Exists(log) ? File.ReadLines(log) : [];

    private Cgroup Group => field ??= Cgroup.Adopt(CgroupPlan.For(CgroupLayout.Discover(), cgroup, new OciResources()));

    /// <exception cref="IOException">It cannot be started.</exception>
    internal void Start(IReadOnlyList<string> command, IReadOnlyList<string> environment)
    {
        Kill();
        try
        {
            child = new DetachedProgram(command, environment, cgroup, log) { HasCpuGroup = false }.Start().PidFd;
        }
        catch (Exception failure) when (failure is LaunchFailedException or RuntimeException)
        {
            throw new IOException($"{command[0]} cannot be started: {failure.Message}", failure);
        }
    }

    /// <summary>The log is in memory, like all of the exec root.</summary>
    internal void LimitLog()
    {
        if (FileOps.Status(log)?.Size > MaxLogBytes)
            File.WriteAllText(log, "");
    }

    internal void Kill()
    {
        Group.Remove();
        using (child)
        {
            if (child is not null)
                PidFd.Wait(child);
        }

        child = null;
        File.Delete(log);
    }
}
