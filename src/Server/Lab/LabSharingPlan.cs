using System.Collections.Immutable;

namespace Orchestrator.Server.Lab;

/// <summary>Decides which of the machine's directories a host shares, and which it changes only for itself. All paths are real.</summary>
internal static class LabSharingPlan
{
    /// <summary>Each lab host mounts its own file system on these directories.</summary>
    private static readonly ImmutableArray<string> Kernel = ["/proc", "/run", "/sys"];

    private static readonly ImmutableArray<string> System =
        ["/bin", "/boot", "/etc", "/lib", "/lib32", "/lib64", "/libx32", "/opt", "/sbin", "/srv", "/usr", "/var"];

    /// <param name="top">The directories in the machine's root.</param>
    /// <param name="mounts">The machine's mount points. An overlay does not show those below its directory, such as /usr/local.</param>
    /// <param name="own">The folders that stay shared inside a system directory.</param>
    internal static (ImmutableArray<string> Layered, ImmutableArray<string> Shared) Plan(
        IReadOnlyList<string> top, IEnumerable<string> mounts, IEnumerable<string> own)
    {
        ImmutableArray<string> shared =
            [.. top.Except(Kernel).Except(System).Union(own.Where(IsBelowSystem)).Order(StringComparer.Ordinal)];

        // Deeper mounts are those of other programs' containers, which an overlay would keep in use.
        var disks = mounts.Where(point => System.Contains(Path.GetDirectoryName(point)!)).Except(shared);
        return ([.. top.Intersect(System).Union(disks).Order(StringComparer.Ordinal)], shared);
    }

    /// <summary>A command that runs in /etc/ssh, /usr/bin or /var/lib does not make that a project.</summary>
    internal static bool MayBeProject(string folder) => folder.Split('/') is ["", "opt" or "srv", _, ..] or ["", "var", _, _, ..]
        or ["", "usr", "src", _, ..] or ["", "usr", "local", "src", _, ..] or ["", "var", "www"];

    private static bool IsBelowSystem(string path) => System.Any(directory => path.StartsWith(directory + "/", StringComparison.Ordinal));
}
