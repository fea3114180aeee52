namespace Orchestrator.Linux;

/// <summary>The source of a bind mount: a file system, and a path in it. It is the same in every mount namespace.</summary>
/// <param name="Device">The file system's <c>MAJOR:MINOR</c>.</param>
public readonly record struct MountSource(string Device, string Path)
{
    /// <summary>The source as mountinfo shows it after the file has been deleted.</summary>
    public MountSource Deleted => this with { Path = Path + "//deleted" };
}

/// <summary>A line of mountinfo, proc_pid_mountinfo(5).</summary>
public sealed record MountLine(string Id, MountSource Source, string Point, bool ReadOnly)
{
    /// <summary>That of the file system, such as <c>ext4</c>.</summary>
    public string Type { get; init; } = "";
}

/// <summary>The sources of mounts.</summary>
public static partial class Mounts
{
    public static IReadOnlyList<MountLine> ParseLines(string mountInfo) =>
    [
        .. mountInfo.Split('\n').Select(line => line.Split(' ')).Where(fields => fields.Length > 5).Select(fields => new MountLine(
            fields[0], new(fields[2], Unescape(fields[3])), Unescape(fields[4]), fields[5].StartsWith("ro", StringComparison.Ordinal))
        {
            Type = fields.SkipWhile(field => field != "-").ElementAtOrDefault(1) ?? "",
        }),
    ];

    /// <summary>The source that a bind mount of the path has; null if its mount is outside of this process's root.</summary>
    public static MountSource? SourceOf(string path)
    {
        const string field = "mnt_id:";
        using var file = KernelFile.Open(path, KernelFile.PathOnly);
        var id = File.ReadLines($"/proc/self/fdinfo/{file.DangerousGetHandle()}")
            .First(line => line.StartsWith(field, StringComparison.Ordinal))[field.Length..].Trim();
        if (ParseLines(File.ReadAllText("/proc/self/mountinfo")).FirstOrDefault(line => line.Id == id) is not { } mount)
            return null;
        return mount.Source with { Path = mount.Source.Path.TrimEnd('/') + RealPath(path)[mount.Point.TrimEnd('/').Length..] };
    }

    /// <summary>The path without symbolic links, as mountinfo shows mount points.</summary>
    public static string RealPath(string path)
    {
        using var file = KernelFile.Open(path, KernelFile.PathOnly);
        return FileOps.ReadLink(FileOps.PathOf(file));
    }
}
