using System.Globalization;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>All cgroups of one instance, whether or not the process that created them still runs.</summary>
public sealed class InstanceCgroups(CgroupLayout layout, string root, TimeProvider time)
{
    private const int Kill = 9;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private readonly string[] candidates = [.. Mounts(layout).SelectMany(mount => Find(mount, Path.GetFileName(root)).Prepend(mount + root))
        .Distinct()];

    private IEnumerable<string> Directories => candidates.Where(Directory.Exists);

    /// <summary>
    /// The paths of the instance's groups below the root of every hierarchy: its own group, and groups below parents that containers named.
    /// </summary>
    public static IReadOnlyList<string> PathsOf(CgroupLayout layout, string root) =>
        [.. Mounts(layout).SelectMany(mount => Find(mount, Path.GetFileName(root)).Select(directory => directory[mount.Length..]))
            .Append(root).Distinct(StringComparer.Ordinal)];

    /// <summary>
    /// Every directory of one hierarchy that has the instance's name. Containers with a parent of their own are below that parent.
    /// </summary>
    public static IEnumerable<string> Find(string mount, string name)
    {
        string[] below;
        try
        {
            below = Directory.GetDirectories(mount);
        }
        catch (DirectoryNotFoundException)
        {
            return []; // the group was removed in the meantime
        }
        return below.SelectMany(directory => Path.GetFileName(directory) == name ? [directory] : Find(directory, name));
    }

    /// <summary>Kills every process in the groups and removes the groups. Returns an error for each group that remains.</summary>
    public async Task<IReadOnlyList<string>> RemoveAsync(CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            foreach (var directory in Directories)
                KillAll(directory);
            var refusals = Directories.Select(CgroupParents.RemoveTree).OfType<LinuxException>().ToList();
            if (refusals.Count == 0)
            {
                foreach (var place in candidates)
                    CgroupParents.RemoveEmpty(Path.GetDirectoryName(place)!);
                return [];
            }

            if (time.GetElapsedTime(began) > Timeout)
                return [.. refusals.Select(r => r.Message)];
            await Task.Delay(PollInterval, time, stop); // a killed process leaves its group when its parent collects it
        }
    }

    private static IEnumerable<string> Mounts(CgroupLayout layout) =>
        layout.Legacy.Select(h => h.MountPoint).Append(layout.Unified).OfType<string>();

    private static void KillAll(string directory)
    {
        foreach (var below in Directory.EnumerateDirectories(directory))
            KillAll(below);
        if (KernelFile.ReadOrNull($"{directory}/cgroup.procs") is not { } text)
            return;
        foreach (var pid in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            PidFd.Kill(int.Parse(pid, CultureInfo.InvariantCulture), Kill);
    }
}
