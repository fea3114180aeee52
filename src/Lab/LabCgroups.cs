using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Lab;

/// <summary>
/// The cgroups of a lab, and of each host below them. Every process of a host is in the host's groups, whoever started it. So a lab can be
/// removed completely even if it was only half created or its file was lost.
/// </summary>
/// <param name="path">The group's path below the mount point of every hierarchy.</param>
public sealed class LabCgroups(CgroupLayout layout, string path, TimeProvider time)
{
    private const string System = "system";
    private const int Kill = 9;
    private static readonly TimeSpan RemoveTimeout = TimeSpan.FromSeconds(10);

    public LabCgroups(string path, TimeProvider time) : this(CgroupLayout.Discover(), path, time)
    {
    }

    /// <summary>The cgroup file systems of the machine.</summary>
    public ImmutableArray<CgroupMount> Mounts =>
    [
        .. layout.Legacy.Select(h => new CgroupMount(h.MountPoint, h.Controllers)),
        .. layout.Unified is { } unified ? [new CgroupMount(unified, [])] : (CgroupMount[])[],
    ];

    public ImmutableArray<string> Legacy => [.. layout.Legacy.Select(h => h.MountPoint + path)];

    public string? Unified => layout.Unified + path is var unified && layout.Unified is not null ? unified : null;

    public bool Exist => Roots.Any(Directory.Exists);

    private IEnumerable<string> Roots => Unified is { } unified ? Legacy.Append(unified) : Legacy;

    /// <summary>The names of the groups directly below.</summary>
    public IReadOnlyList<string> Children() =>
        [.. Roots.Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories).Select(d => Path.GetFileName(d)!)
            .Distinct(StringComparer.Ordinal)];

    public LabCgroups ForHost(string host) => new(layout, $"{path}/{host}", time);

    /// <summary>
    /// Creates a host's groups. The v2 group enables no controllers for its children yet, because a group with processes cannot.
    /// </summary>
    public void Make()
    {
        foreach (var group in Legacy)
            CgroupParents.MakeLegacy($"{group}/{System}");
        if (Unified is not { } unified)
            return;
        CgroupParents.MakeUnified(Path.GetDirectoryName(unified)!, layout.UnifiedControllers);
        KernelFile.MakeDirectory(unified);
        KernelFile.MakeDirectory($"{unified}/{System}");
    }

    /// <summary>Gives everything in the host this much memory, and none of the machine's swap.</summary>
    public void LimitMemory(long bytes)
    {
        var limit = bytes.ToString(CultureInfo.InvariantCulture);
        if (layout.LegacyMount("memory") is { } legacy)
        {
            KernelFile.Write($"{legacy}{path}/memory.limit_in_bytes", limit);
            if (layout.SwapAccounting)
                KernelFile.Write($"{legacy}{path}/memory.memsw.limit_in_bytes", limit);
            return;
        }

        if (!layout.HasController("memory"))
            throw new LabException("--memory needs the memory controller of cgroups, which this kernel has not enabled");
        KernelFile.Write($"{Unified}/memory.max", limit);
        if (File.Exists($"{Unified}/memory.swap.max"))
            KernelFile.Write($"{Unified}/memory.swap.max", "0");
    }

    /// <summary>
    /// Opens the host's own groups in the v1 hierarchies, where its first process starts. Each is named by its directory.
    /// </summary>
    public IEnumerable<(string Name, SafeFileHandle File)> OpenOwn() => Legacy.Select(OpenTasks);

    /// <summary>Opens the groups for everything in the host that is not a container.</summary>
    /// <param name="unified">Whether to open the v2 group, too. It is not needed if the process is created in it.</param>
    public IEnumerable<(string Name, SafeFileHandle File)> OpenSystem(bool unified)
    {
        foreach (var group in Legacy)
            yield return OpenTasks($"{group}/{System}");
        if (unified && Unified is { } v2)
            yield return ($"{v2}/{System}", KernelFile.Open($"{v2}/{System}/cgroup.procs", KernelFile.WriteOnly));
    }

    public SafeFileHandle? OpenUnified(bool system) =>
        Unified is { } unified
            ? KernelFile.Open(system ? $"{unified}/{System}" : unified, KernelFile.PathOnly | KernelFile.Directory)
            : null;

    /// <summary>The processes in these groups and all groups below.</summary>
    public IReadOnlyList<int> Processes() => [.. Roots.Where(Directory.Exists).SelectMany(Below).Distinct()];

    /// <summary>Kills every process in these groups and removes the groups. Returns why groups could not be removed.</summary>
    public async Task<IReadOnlyList<string>> RemoveAsync(CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            foreach (var pid in Processes())
                PidFd.Kill(pid, Kill);
            var refusals = Roots.Select(CgroupParents.RemoveTree).OfType<LinuxException>().ToList();
            if (refusals.Count == 0)
                return [];
            if (time.GetElapsedTime(began) > RemoveTimeout)
                return [.. refusals.Select(r => r.Message)];
            // A killed process stays in its group until its parent has reaped it.
            await Task.Delay(TimeSpan.FromMilliseconds(5), time, stop);
        }
    }

    private static (string, SafeFileHandle) OpenTasks(string group) => (group, KernelFile.Open($"{group}/tasks", KernelFile.WriteOnly));

    private static IEnumerable<int> Below(string group)
    {
        string[] below;
        try
        {
            below = Directory.GetDirectories(group);
        }
        catch (DirectoryNotFoundException)
        {
            return []; // removed since it was listed
        }

        var own = (KernelFile.ReadOrNull($"{group}/cgroup.procs") ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return own.Select(p => int.Parse(p, CultureInfo.InvariantCulture)).Where(p => p > 0).Concat(below.SelectMany(Below));
    }
}
