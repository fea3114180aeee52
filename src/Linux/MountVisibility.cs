namespace Orchestrator.Linux;

/// <summary>Checks whether another process sees this process's mounts, mount_namespaces(7).</summary>
public static class MountVisibility
{
    /// <summary>True when the process is in this process's mount namespace, or mounts below the path propagate to it.</summary>
    public static bool IsVisibleTo(int pid, string path) =>
        File.ResolveLinkTarget($"/proc/{pid}/ns/mnt", returnFinalTarget: false)?.Name == File.ResolveLinkTarget(
            "/proc/self/ns/mnt", returnFinalTarget: false)?.Name
        || Propagates(File.ReadAllText("/proc/self/mountinfo"), File.ReadAllText($"/proc/{pid}/mountinfo"), path);

    /// <summary>
    /// Compares the optional fields after the sixth, proc_pid_mountinfo(5): mounts propagate from a peer group to its members and its
    /// slaves.
    /// </summary>
    public static bool Propagates(string ours, string theirs, string path)
    {
        var group = Tags(ours, path).FirstOrDefault(tag => tag.StartsWith("shared:", StringComparison.Ordinal));
        return group is not null && Tags(theirs, path).Any(tag => tag == group || tag == "master:" + group["shared:".Length..]);
    }

    private static IEnumerable<string> Tags(string mountInfo, string path) => mountInfo.Split('\n').Select(line => line.Split(' '))
        .Where(fields => fields.Length > 6
            && (fields[4] == "/" || path == fields[4] || path.StartsWith(fields[4] + "/", StringComparison.Ordinal)))
        .MaxBy(fields => fields[4].Length)?.Skip(6).TakeWhile(field => field != "-") ?? [];
}
