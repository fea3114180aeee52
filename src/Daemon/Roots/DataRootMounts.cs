using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon.Roots;

/// <summary>Keeps the daemon from working in a directory that is not its data root, before or after a disk is mounted there.</summary>
internal static class DataRootMounts
{
    private const string Fstab = "/etc/fstab";
    private const int MaxLinks = 40;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>systemd starts services before mounts with <c>nofail</c>, and the unit can name only the default data root.</summary>
    /// <param name="waiting">Gets each mount point for which the daemon begins to wait.</param>
    /// <returns>Whether it had to wait.</returns>
    internal static async Task<bool> WaitAsync(string root, Action<string> waiting, TimeProvider time, CancellationToken stop)
    {
        string? awaited = null;
        while (File.Exists(Fstab) && Required(await File.ReadAllTextAsync(Fstab, stop), root)
            .FirstOrDefault(point => !Mounts.Below(point).Contains(point, StringComparer.Ordinal)) is { } missing)
        {
            if (missing != awaited)
                waiting(awaited = missing);
            await Task.Delay(PollInterval, time, stop);
        }

        return awaited is not null;
    }

    /// <summary>The mount points of an fstab(5) that hold the data root or one of its own directories, and are mounted at boot.</summary>
    internal static IEnumerable<string> Required(string fstab, string root) =>
        from line in fstab.Split('\n')
        let fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
        where fields is [not ['#', ..], ['/', _, ..], not "swap", ..]
            && !(fields.ElementAtOrDefault(3) ?? "").Split(',').Contains("noauto", StringComparer.Ordinal)
        let point = Resolve(Mounts.Unescape(fields[1]), MaxLinks)
        let real = Resolve(root, MaxLinks)
        where (real + "/").StartsWith(point + "/", StringComparison.Ordinal) || Path.GetDirectoryName(point) == real
        select point;

    /// <summary>Ends the process when the root is replaced. An orderly stop would write and delete files of the other root.</summary>
    internal static ITimer Watch(DaemonLock held, string root, LoopServices loop) => loop.Time.CreateTimer(_ =>
    {
        if (!held.IsReplaced)
            return;
        loop.Log.DataRootReplaced(root);
        Environment.Exit(1);
    }, null, PollInterval, PollInterval);

    /// <summary>Unlike realpath(3), it follows links to a disk that is not mounted yet.</summary>
    private static string Resolve(string path, int links)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        parent = Resolve(parent, links);
        path = Path.Combine(parent, Path.GetFileName(path));
        return links > 0 && new FileInfo(path).LinkTarget is { } target ? Resolve(Path.Combine(parent, target), links - 1) : path;
    }
}
