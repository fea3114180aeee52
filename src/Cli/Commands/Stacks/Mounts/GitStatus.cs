using Orchestrator.Cli.Local;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>Says which files of a path Git ignores, and which it tracks. Outside of a checkout it does neither with any.</summary>
internal sealed class GitStatus(Func<string, bool> isIgnored, Func<string, bool> isTracked)
{
    internal static GitStatus None { get; } = new(_ => false, _ => false);

    /// <summary>For the files of a commit without its repository.</summary>
    internal static GitStatus AllTracked { get; } = new(_ => false, _ => true);

    /// <summary>By the names below the path, or for a single file by its own.</summary>
    internal static GitStatus Read(string? git, string path, bool isFile)
    {
        var folder = Path.GetDirectoryName(path) ?? path;
        var leaf = Path.GetFileName(path);
        if (git is null)
            return None;
        var within = isFile ? folder : path;
        string[] pathspec = isFile ? ["--", $":(literal){leaf}"] : [];
        var tracked = List(["--cached", .. pathspec]);
        foreach (var name in tracked.ToList())
        {
            for (var slash = name.LastIndexOf('/'); slash > 0 && tracked.Add(name[..slash]);)
                slash = name.LastIndexOf('/', slash - 1);
        }

        if (Ask(git, folder, ["check-ignore", "--quiet", "--no-index", "--", $"./{leaf}"]) is not null)
            return new(name => !tracked.Contains(name), tracked.Contains);
        var ignored = isFile ? [] : List(["--others", "--ignored", "--exclude-standard", "--directory"]);
        return new(ignored.Contains, tracked.Contains);

        HashSet<string> List(string[] arguments) =>
        [
            .. (Ask(git, within, ["ls-files", "-z", .. arguments]) ?? "").Split('\0', StringSplitOptions.RemoveEmptyEntries)
                .Select(name => name is "./" ? "" : name.TrimEnd('/')),
        ];
    }

    /// <summary>True for the topmost ignored entry. The caller passes that on to the entries below it.</summary>
    internal bool IsIgnored(string name) => isIgnored(name);

    /// <summary>A directory counts if it has a tracked file.</summary>
    internal bool IsTracked(string name) => isTracked(name);

    /// <summary>A checkout's settings could name a program for fsmonitor.</summary>
    private static string? Ask(string git, string folder, string[] arguments) =>
        LocalProgram.Ask(git, ["-c", "core.fsmonitor=false", .. arguments], folder);
}
