using System.Collections.Immutable;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>
/// The groups above the containers' own. They are created when first needed, and set up so that the groups below them work.
/// </summary>
public static class CgroupParents
{
    /// <summary>The extended attribute of the parents that orch has created. Others belong to the operator, and may have limits.</summary>
    private const string OwnMark = "trusted.orch";

    /// <summary>
    /// Creates a v1 group and those above it. No process can join a group with an empty cpuset, so a new group gets its parent's cpuset and
    /// passes it on.
    /// </summary>
    public static void MakeLegacy(string directory)
    {
        if (Directory.Exists(directory))
            return;
        var parent = Path.GetDirectoryName(directory)!;
        MakeLegacy(parent);
        if (Create(directory) && File.Exists($"{directory}/cpuset.cpus"))
            KernelFile.Write($"{directory}/cgroup.clone_children", "1");
        FillCpuset(directory);
    }

    /// <summary>
    /// Gives a v1 cpuset group its parent's CPUs and memory nodes if it has none. Another process may have created the parent and not
    /// filled it yet. So each process fills every empty group on its way up; all of them write the same values.
    /// </summary>
    public static void FillCpuset(string directory)
    {
        foreach (var file in (ReadOnlySpan<string>)["cpuset.cpus", "cpuset.mems"])
        {
            if (KernelFile.ReadOrNull($"{directory}/{file}") is not { } have || have.AsSpan().Trim().Length > 0)
                continue;
            var parent = Path.GetDirectoryName(directory)!;
            FillCpuset(parent);
            KernelFile.Write($"{directory}/{file}", File.ReadAllText($"{parent}/{file}").Trim());
        }
    }

    /// <summary>
    /// Creates a v2 group and those above it, and makes all of them pass the controllers down. Existing groups are included, because a
    /// parent that the user created may not do so yet.
    /// </summary>
    public static void MakeUnified(string directory, ImmutableArray<string> controllers)
    {
        var path = new Stack<string>();
        for (var at = directory; File.Exists($"{at}/cgroup.controllers") || !Directory.Exists(at); at = Path.GetDirectoryName(at)!)
            path.Push(at);
        foreach (var at in path)
        {
            Create(at);
            EnableSubtreeControl(at, controllers);
        }
    }

    /// <summary>
    /// Makes sure that a v2 group has the controllers, which bring its files. Another process may have created the parent and not
    /// passed the controllers down yet.
    /// </summary>
    public static void EnsureControllers(string directory, ImmutableArray<string> controllers)
    {
        if (!controllers.IsEmpty && controllers.Except(Words($"{directory}/cgroup.controllers")).Any())
            MakeUnified(Path.GetDirectoryName(directory)!, controllers);
    }

    /// <summary>Removes a group and all below it. Returns the error when something is still in it.</summary>
    public static LinuxException? RemoveTree(string directory)
    {
        if (KernelFile.TryRemoveDirectory(directory, out var errno))
            return null;
        try
        {
            foreach (var below in Directory.EnumerateDirectories(directory))
            {
                if (RemoveTree(below) is { } refused)
                    return refused;
            }
        }
        catch (DirectoryNotFoundException)
        {
            return null; // another process removed it
        }
        return KernelFile.TryRemoveDirectory(directory, out errno) ? null : new LinuxException($"rmdir {directory}", errno);
    }

    /// <summary>
    /// Removes an empty group, and then those above it that have become empty. Groups in use and groups that others have created stay.
    /// </summary>
    public static void RemoveEmpty(string directory)
    {
        for (var at = directory; MayRemove(at) && KernelFile.TryRemoveDirectory(at, out _); at = Path.GetDirectoryName(at)!)
        {
        }
    }

    /// <summary>True if the group did not exist.</summary>
    private static bool Create(string directory)
    {
        if (!KernelFile.MakeDirectory(directory))
            return false;
        try
        {
            ExtendedAttributes.Set(directory, OwnMark, "1"u8);
        }
        catch (LinuxException refused) when (refused.Errno is Errno.EOPNOTSUPP or Errno.EPERM or Errno.ENOENT)
        {
            // In a user namespace the group gets no mark, and stays when it is empty.
        }

        return true;
    }

    /// <summary>An instance's group is known by its name, because releases before 0.11 set no mark.</summary>
    private static bool MayRemove(string directory)
    {
        try
        {
            return (Path.GetFileName(directory) is ['o', 'r', 'c', 'h', '-', .. { Length: 6 } id] && id.All(char.IsAsciiHexDigitLower))
                || ExtendedAttributes.Get(directory, OwnMark) is not null;
        }
        catch (LinuxException gone) when (gone.Errno == Errno.ENOENT)
        {
            return true; // the groups above it may be left
        }
    }

    private static void EnableSubtreeControl(string directory, ImmutableArray<string> controllers)
    {
        if (controllers.IsEmpty)
            return;
        var file = $"{directory}/cgroup.subtree_control";
        var more = controllers.Except(Words(file)).ToList();
        if (more.Count == 0)
            return;
        try
        {
            KernelFile.Write(file, string.Join(' ', more.Select(c => $"+{c}")));
        }
        catch (LinuxException busy) when (busy.Errno == Errno.EBUSY)
        {
            // cgroup-v2.rst, "no internal process constraint"
            throw new RuntimeException(
                $"The cgroup {directory} contains processes, so it cannot pass the controllers {string.Join(", ", more)} down: choose a parent without processes.", busy);
        }
    }

    private static string[] Words(string file) =>
        (KernelFile.ReadOrNull(file) ?? "").Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
