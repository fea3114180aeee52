using Orchestrator.Cli.Local;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>Says which files of a path Git ignores, and which it tracks. Outside of a checkout it does neither with any.</summary>
internal sealed class GitStatus
{
    /// <summary>Keeps the names of one call below the limit of every system for a command line.</summary>
    private const int NamesPerCall = 100;

    private readonly HashSet<string> tracked = [];
    private readonly HashSet<string> ignored = [];
    private readonly Func<string[], string?> ask = _ => null;

    /// <summary>The path below the directory in which Git is asked.</summary>
    private readonly string prefix = "";

    /// <summary>The name that a manifest gives to the path itself.</summary>
    private readonly string top = "";

    /// <param name="path">It need not exist.</param>
    /// <param name="fileName">Null for a folder.</param>
    internal GitStatus(string? git, string path, string? fileName)
    {
        var folder = ListAbove(path).First(Directory.Exists);
        if (FindRepository(folder) is null)
            return;
        (prefix, top) = (Path.GetRelativePath(folder, path).Replace('\\', '/'), fileName ?? "");

        // A checkout's settings could name a program for fsmonitor.
        ask = arguments => git is null ? null : LocalProgram.Ask(git, ["-c", "core.fsmonitor=false", .. arguments], folder);
        if (List("ls-files", "--cached", "--recurse-submodules") is not { } index)
        {
            (IsMissing, HasFailed) = (git is null, git is not null);
            return;
        }

        IsCheckout = true;
        tracked = WithDirectories(index);
        ignored = ListIgnored([top]) is { Count: > 0 } all
            ? all
            : [.. List("ls-files", "--others", "--ignored", "--exclude-standard", "--directory") ?? []];
    }

    private GitStatus() => TracksAll = true;

    /// <summary>For the files of a commit without its repository.</summary>
    internal static GitStatus AllTracked { get; } = new();

    internal bool IsCheckout { get; }

    /// <summary>The files are those of a commit, with or without its repository.</summary>
    internal bool IsOfCommit => IsCheckout || TracksAll;

    /// <summary>The path is in a repository, and this machine has no Git.</summary>
    internal bool IsMissing { get; }

    /// <summary>The path is in a repository that Git refuses, as it does for another owner.</summary>
    internal bool HasFailed { get; }

    private bool TracksAll { get; }

    /// <summary>Returns the root of the path's Git repository, or null outside a repository.</summary>
    internal static string? FindRepository(string path) => ListAbove(path).FirstOrDefault(above => Path.Exists(Path.Join(above, ".git")));

    /// <summary>True for the topmost ignored entry. The caller passes that on to the entries below it.</summary>
    internal bool IsIgnored(string name) => ignored.Contains(name);

    /// <summary>A directory counts if it has a tracked file.</summary>
    internal bool IsTracked(string name) => TracksAll || tracked.Contains(name);

    /// <summary>Those of the names that a rule ignores. They need not exist.</summary>
    internal HashSet<string> ListIgnored(IEnumerable<string> names)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        foreach (var some in names.Chunk(NamesPerCall))
        {
            // One line for each name, in order: SOURCE:LINE:PATTERN, a tab and the name. A pattern with "!" does not ignore it.
            var paths = some.Select(name => name == top ? $"./{prefix}" : $"./{prefix}/{name}");
            var lines = ask(["check-ignore", "--no-index", "--verbose", "--non-matching", "--", .. paths])?.Split('\n') ?? [];
            found.UnionWith(some.Zip(lines).Where(one => IsMatch(one.Second.Split('\t')[0])).Select(one => one.First));
        }

        return found;

        static bool IsMatch(string rule) => rule != "::" && !rule.Contains(":!", StringComparison.Ordinal);
    }

    /// <summary>The names that any commit of this checkout's history has had, with their directories.</summary>
    /// <param name="revisions">The options of <c>git log</c> that choose other commits than the ancestors of HEAD.</param>
    internal HashSet<string> ListFormer(params string[] revisions) =>
        WithDirectories(List(["log", .. revisions, "--no-show-signature", "--format=", "--name-only", "--no-renames", "--relative"]) ?? []);

    private static IEnumerable<string> ListAbove(string? path)
    {
        for (; path is not null; path = Path.GetDirectoryName(path))
            yield return path;
    }

    private static HashSet<string> WithDirectories(IEnumerable<string> names) =>
        [.. names.SelectMany(name => FileManifest.Ancestors(name).Append(name))];

    private IEnumerable<string>? List(params string[] arguments) => ask([.. arguments, "-z", "--", $":(literal){prefix}"])?
        .Split('\0', StringSplitOptions.RemoveEmptyEntries).Select(path => NameOf(path.TrimEnd('/'))).OfType<string>();

    private string? NameOf(string path)
    {
        if (path == prefix || path == ".")
            return top;
        return prefix == "." ? path : ProjectPath.Below(prefix, path);
    }
}
