using Orchestrator.Cli.Local;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>Says which files of a path Git ignores, and which it tracks. Outside of a checkout it does neither with any.</summary>
internal sealed class GitStatus
{
    /// <summary>Keeps the names of one call below the limit of every system for a command line.</summary>
    private const int NamesPerCall = 100;

    private const string SubmoduleMode = "160000";

    /// <summary>The tag of <c>git ls-files -t</c> for an entry with the bit skip-worktree.</summary>
    private const string SparseTag = "S";

    private readonly HashSet<string> tracked = [];
    private readonly HashSet<string> ignored = [];
    private readonly string? git;
    private readonly string mounted = "";

    /// <summary>The directory in which Git is asked; null outside a repository.</summary>
    private readonly string? directory;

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
        (this.git, mounted, directory) = (git, path, folder);
        (prefix, top) = (Relative(folder, path), fileName ?? "");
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

    /// <summary>The submodules that are not checked out, for a path that Git cannot be asked about, as in an unpacked archive.</summary>
    /// <param name="top">The name that a manifest gives to the path itself.</param>
    internal static IEnumerable<UnfetchedPath> ListEmptySubmodules(string path, string top) =>
        from above in ListAbove(path)
        let declarations = Path.Join(above, ".gitmodules")
        where File.Exists(declarations)
        from setting in File.ReadLines(declarations).Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        where setting is ["path", _]
        let submodule = Path.Join(above, setting[1].Trim('"'))
        let name = FindOverlap(path, top, submodule)
        where name is not null && Directory.Exists(submodule) && !Directory.EnumerateFileSystemEntries(submodule).Any()
        select new UnfetchedPath(name, UnfetchedKind.Submodule, null);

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
            var paths = some.Select(PathOf);
            var lines = Ask(directory, ["check-ignore", "--no-index", "--verbose", "--non-matching", "--", .. paths])?.Split('\n') ?? [];
            found.UnionWith(some.Zip(lines).Where(one => IsMatch(one.Second.Split('\t')[0])).Select(one => one.First));
        }

        return found;

        static bool IsMatch(string rule) => rule != "::" && !rule.Contains(":!", StringComparison.Ordinal);
    }

    /// <summary>The names that any commit of this checkout's history has had, with their directories.</summary>
    /// <param name="revisions">The options of <c>git log</c> that choose other commits than the ancestors of HEAD.</param>
    internal HashSet<string> ListFormer(params string[] revisions) =>
        WithDirectories(List(["log", .. revisions, "--no-show-signature", "--format=", "--name-only", "--no-renames", "--relative"]) ?? []);

    /// <summary>The submodules that are not checked out, and the paths outside a sparse checkout. It needs a checkout.</summary>
    internal IEnumerable<UnfetchedPath> ListAbsent()
    {
        // A pathspec below a submodule does not match the submodule.
        var repository = FindRepository(directory!)!;
        return ListAbsent(repository, Relative(repository, mounted).Split('/')[0]);
    }

    /// <summary>Those of the files that Git LFS would replace. In a checkout, the text of a pointer can also be a file's content.</summary>
    /// <param name="names">Files with the text of a pointer.</param>
    internal IEnumerable<UnfetchedPath> ListPointers(IEnumerable<string> names)
    {
        if (!IsCheckout)
            return names.Select(name => new UnfetchedPath(name, UnfetchedKind.LfsPointer, null));

        // Three fields for each name, in order: the path, the attribute and its value.
        return from some in names.Where(IsTracked).Chunk(NamesPerCall)
               let fields = Ask(directory, ["check-attr", "-z", "filter", "--", .. some.Select(PathOf)])?.Split('\0')
               from one in some.Index()
               where fields is null || fields[(3 * one.Index) + 2] == "lfs"
               let repository = FindRepository(Path.GetFullPath(PathOf(one.Item), directory!))
               select new UnfetchedPath(one.Item, UnfetchedKind.LfsPointer, repository);
    }

    private static string Relative(string folder, string path) => Path.GetRelativePath(folder, path).Replace('\\', '/');

    /// <summary>Returns the manifest's name for the overlap of the two paths. Returns null if they do not overlap.</summary>
    private static string? FindOverlap(string mounted, string top, string path)
    {
        var (own, other) = (mounted.Replace('\\', '/'), path.Replace('\\', '/'));
        return ProjectPath.Below(other, own) is null ? ProjectPath.Below(own, other) : top;
    }

    private static IEnumerable<string> ListAbove(string? path)
    {
        for (; path is not null; path = Path.GetDirectoryName(path))
            yield return path;
    }

    private static HashSet<string> WithDirectories(IEnumerable<string> names) =>
        [.. names.SelectMany(name => FileManifest.Ancestors(name).Append(name))];

    /// <summary>A checkout's settings could name a program for fsmonitor.</summary>
    private string? Ask(string? folder, string[] arguments) =>
        git is null || folder is null ? null : LocalProgram.Ask(git, ["-c", "core.fsmonitor=false", .. arguments], folder);

    private string PathOf(string name) => name == top ? $"./{prefix}" : $"./{prefix}/{name}";

    private IEnumerable<UnfetchedPath> ListAbsent(string repository, string scope)
    {
        var listing = Ask(repository, ["ls-files", "--stage", "-t", "-z", "--", $":(literal){scope}"]) ?? "";

        // Each entry is TAG MODE OBJECT STAGE, a tab and the path.
        foreach (var entry in listing.Split('\0', StringSplitOptions.RemoveEmptyEntries))
        {
            var fields = entry.Split(' ', 3);
            var (isSparse, isSubmodule) = (fields[0] == SparseTag, fields[1] == SubmoduleMode);
            if (!isSparse && !isSubmodule)
                continue;
            var path = Path.GetFullPath(entry.Split('\t', 2)[1], repository);
            if (FindOverlap(mounted, top, path) is not { } name)
                continue;
            if (isSparse && !Path.Exists(path))
            {
                yield return new(name, UnfetchedKind.OutsideSparseCheckout, repository);
            }
            else if (isSubmodule)
            {
                var isCheckedOut = Path.Exists(Path.Join(path, ".git"));
                foreach (var absent in isCheckedOut ? ListAbsent(path, ".") : [new(name, UnfetchedKind.Submodule, repository)])
                    yield return absent;
            }
        }
    }

    private IEnumerable<string>? List(params string[] arguments) => Ask(directory, [.. arguments, "-z", "--", $":(literal){prefix}"])?
        .Split('\0', StringSplitOptions.RemoveEmptyEntries).Select(path => NameOf(path.TrimEnd('/'))).OfType<string>();

    private string? NameOf(string path)
    {
        if (path == prefix || path == ".")
            return top;
        return prefix == "." ? path : ProjectPath.Below(prefix, path);
    }
}
