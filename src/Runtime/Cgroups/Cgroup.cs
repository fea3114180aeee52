using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>A container's cgroups in all hierarchies.</summary>
public sealed partial class Cgroup
{
    private const int Kill9 = 9;
    private static readonly TimeSpan RemoveDeadline = TimeSpan.FromSeconds(10);

    private readonly CgroupPlan plan;

    private Cgroup(CgroupPlan plan) => this.plan = plan;

    /// <summary>The container's directory in each hierarchy.</summary>
    public IEnumerable<string> Directories =>
        plan.UnifiedDirectory is { } unified ? plan.LegacyDirectories.Append(unified) : plan.LegacyDirectories;

    /// <summary>The v1 memory group; null when v1 does not count memory.</summary>
    public string? LegacyMemory =>
        plan.OomCounter is { } file && file.EndsWith("/memory.oom_control", StringComparison.Ordinal) ? Path.GetDirectoryName(file) : null;

    /// <summary>The file that v2 changes when memory runs out; null when v2 does not count memory.</summary>
    public string? UnifiedMemoryEvents => LegacyMemory is null ? plan.OomCounter : null;

    /// <summary>Creates the directories and writes the limits. Removes everything again on failure.</summary>
    public static Cgroup Create(CgroupPlan plan)
    {
        var cgroup = new Cgroup(plan);
        try
        {
            foreach (var directory in plan.LegacyDirectories)
            {
                MakeFresh(directory, () => CgroupParents.MakeLegacy(Path.GetDirectoryName(directory)!));
                CgroupParents.FillCpuset(directory);
            }
            if (plan.UnifiedDirectory is { } unified)
            {
                MakeFresh(unified, () => CgroupParents.MakeUnified(Path.GetDirectoryName(unified)!, plan.UnifiedControllers));
                CgroupParents.EnsureControllers(unified, plan.UnifiedControllers);
            }
            CgroupRealtime.ReserveRuntime(plan.Writes);
            foreach (var (file, value) in plan.Writes)
                KernelFile.Write(file, value);
            if (!plan.DeviceProgram.IsEmpty)
                DeviceProgram.Attach(plan.UnifiedDirectory!, plan.DeviceProgram);
            return cgroup;
        }
        catch
        {
            cgroup.RemoveDirectories();
            throw;
        }
    }

    /// <summary>A warning if the kernel has accepted a limit and ignores it. New kernels keep only the file of v1's soft limit.</summary>
    public IEnumerable<string> DroppedLimits() => plan.Writes
        .Where(w => w.File.EndsWith("/memory.soft_limit_in_bytes", StringComparison.Ordinal)
            && ulong.TryParse(w.Value, CultureInfo.InvariantCulture, out var asked)
            && ulong.TryParse(KernelFile.ReadOrNull(w.File), CultureInfo.InvariantCulture, out var kept) && kept > asked)
        .Select(_ => "This kernel has no soft limit on cgroup v1: the memory reservation is not enforced.");

    /// <summary>Returns the existing cgroups that a plan names.</summary>
    public static Cgroup Adopt(CgroupPlan plan) => new(plan);

    /// <summary>
    /// Opens the files through which the new process itself joins the v1 groups. These are <c>tasks</c>, not <c>cgroup.procs</c>: the
    /// process has one thread, and <c>cgroup.procs</c> would wait for a grace period of all CPUs.
    /// </summary>
    public IEnumerable<(string Name, SafeFileHandle File)> OpenJoinFiles()
    {
        foreach (var directory in plan.LegacyDirectories)
            yield return (directory, KernelFile.Open($"{directory}/tasks", KernelFile.WriteOnly));
    }

    /// <summary>Opens the v2 group, for a clone into it.</summary>
    public SafeFileHandle? OpenUnified() =>
        plan.UnifiedDirectory is { } unified ? KernelFile.Open(unified, KernelFile.PathOnly | KernelFile.Directory) : null;

    /// <summary>
    /// Clones a further process into the v2 group. A group that passes controllers down takes no process (cgroup-v2.rst), and systemd or
    /// Docker in a container divide their group so. The process then starts in the group of the container's first process, as in runc.
    /// </summary>
    /// <param name="clone">Clones into the group with this descriptor; null: the host has no v2 hierarchy.</param>
    public T CloneInto<T>(int firstPid, Func<int?, T> clone)
    {
        try
        {
            using var unified = OpenUnified();
            return clone((int?)unified?.DangerousGetHandle());
        }
        catch (LinuxException divided) when (divided.Errno is Errno.EBUSY or Errno.EOPNOTSUPP)
        {
            if (plan.SubgroupOf(KernelFile.ReadOrNull($"/proc/{firstPid}/cgroup") ?? "") is not { } directory)
                throw;
            using var subgroup = KernelFile.Open(directory, KernelFile.PathOnly | KernelFile.Directory);
            return clone((int)subgroup.DangerousGetHandle());
        }
    }

    /// <summary>The number of processes of the group that the OOM killer has killed.</summary>
    public long OomKills()
    {
        if (plan.OomCounter is not { } file || KernelFile.ReadOrNull(file) is not { } text)
            return 0;
        foreach (var line in text.Split('\n'))
        {
            if (line.StartsWith("oom_kill ", StringComparison.Ordinal))
                return long.Parse(line.AsSpan(9), CultureInfo.InvariantCulture);
        }
        return 0;
    }

    /// <summary>All processes in the group and below it.</summary>
    public IReadOnlyList<int> Processes() =>
        (plan.UnifiedDirectory ?? plan.LegacyDirectories.FirstOrDefault()) is { } directory ? [.. ProcessesBelow(directory)] : [];

    /// <summary>Whether a process is in the group itself, in any hierarchy.</summary>
    public bool HasProcesses() => Directories.Any(d => KernelFile.ReadOrNull($"{d}/cgroup.procs") is { Length: > 0 });

    /// <summary>Reads what the container has used.</summary>
    public CgroupReader Reader(CgroupLayout layout) => new(layout, plan.Path);

    /// <summary>Changes the limits of a running container. Returns a warning for each limit that this host cannot enforce.</summary>
    /// <exception cref="RuntimeException">The kernel refused a limit. No limit has changed.</exception>
    public IReadOnlyList<string> Update(CgroupLayout layout, OciResources resources)
    {
        var warnings = ImmutableArray.CreateBuilder<string>();
        var writes = CgroupPlan.Change(layout, plan.Path, resources, warnings);
        CgroupRealtime.ReserveRuntime(writes);
        CgroupChange.Apply(writes);
        return warnings;
    }

    /// <summary>Kills every process of the group.</summary>
    public void Kill()
    {
        if (plan.UnifiedDirectory is { } unified && File.Exists($"{unified}/cgroup.kill"))
        {
            KernelFile.Write($"{unified}/cgroup.kill", "1"); // kills frozen processes, too
            return;
        }
        foreach (var directory in Directories.Where(Directory.Exists))
            KillBySignals(directory);
        if (LegacyFreezer is not null)
            Thaw(); // in v1 a frozen process does not die
    }

    /// <summary>Removes the group and everything below it. Kills the processes that still run there.</summary>
    public void Remove()
    {
        var waited = System.Diagnostics.Stopwatch.StartNew();
        var pause = new SpinWait();
        while (RemoveDirectories() is { } refused)
        {
            if (waited.Elapsed > RemoveDeadline)
                throw refused;
            if (refused.Errno == Errno.EBUSY)
                Kill();
            pause.SpinOnce(); // grows to 1 ms: a dead process leaves its group a moment after its status can be collected
        }
    }

    private LinuxException? RemoveDirectories()
    {
        LinuxException? refused = null;
        foreach (var directory in Directories)
            refused = CgroupParents.RemoveTree(directory) ?? refused;
        return refused;
    }

    private static void MakeFresh(string directory, Action makeParents)
    {
        try
        {
            if (!KernelFile.MakeDirectory(directory)
                && (CgroupParents.RemoveTree(directory) is not null || !KernelFile.MakeDirectory(directory)))
                throw new RuntimeException($"The cgroup {directory} exists and is in use.");
        }
        catch (LinuxException missing) when (missing.Errno == Errno.ENOENT)
        {
            makeParents();
            KernelFile.MakeDirectory(directory);
        }
    }

    private static void KillBySignals(string directory)
    {
        foreach (var pid in ProcessesBelow(directory))
            PidFd.Kill(pid, Kill9);
    }

    private static IEnumerable<int> ProcessesBelow(string directory)
    {
        // A group may be removed during the read.
        var own = KernelFile.ReadOrNull($"{directory}/cgroup.procs");
        if (own is null)
            return [];
        string[] below;
        try
        {
            below = Directory.GetDirectories(directory);
        }
        catch (DirectoryNotFoundException)
        {
            below = [];
        }
        return [.. CgroupReader.Pids(own), .. below.SelectMany(ProcessesBelow)];
    }
}
