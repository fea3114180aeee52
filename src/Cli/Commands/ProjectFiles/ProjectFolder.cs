using Orchestrator.Cli.Local;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>The folder of a stack's first file on the client's machine, from which its paths are sent.</summary>
internal sealed class ProjectFolder(Shell shell, string top)
{
    internal const int MaxLinks = 40;

    private uint? owner;

    internal ILocalFiles Files => shell.Files;

    /// <summary>The user whose files are the project's own, and not those of a container.</summary>
    internal uint Owner => owner ??= Files.FindOwner(Resolve(top)).Uid;

    private bool IsConfined => shell.Environment.ContainsKey(ProjectPath.ConfineVariable);

    /// <summary>For a pasted text, which comes without files. Those of this machine are not its user's.</summary>
    internal bool IsEmpty { get; init; }

    private string BranchRoot => Resolve(shell.Environment[ProjectPath.ConfineVariable] is ['/', ..] root ? root : shell.Folder);

    /// <summary>The path on this machine, after all links, as a mount would follow them.</summary>
    /// <exception cref="IOException">It leads out of a watched branch.</exception>
    internal string Locate(string place)
    {
        if (IsEmpty)
            return top;
        if (place.StartsWith('/'))
            return place; // a node's path, of which nothing is sent
        var path = Resolve(place.StartsWith("~/", StringComparison.Ordinal) ? Path.Join(shell.Home, place[2..]) : Path.GetFullPath(place, top));
        return IsConfined && ProjectPath.Below(BranchRoot, path) is null
            ? throw new IOException($"{place} is outside the branch's files")
            : path;
    }

    /// <summary>Whether the place is in the project's repository, or without Git in the folder of one of its stack files.</summary>
    /// <param name="file">The stack file that names it, as the user wrote it.</param>
    internal bool Contains(string place, string? file)
    {
        if (IsConfined)
            return true;
        var (path, home) = (Locate(place), Resolve(shell.Home));
        string?[] roots = [top, GitStatus.FindRepository(Resolve(top)), Path.GetDirectoryName(Path.Combine(shell.Folder, file ?? "."))];
        return roots.OfType<string>().Select(root => Resolve(root)).Any(Has);

        // A home folder may be a repository of settings, or have a stack file. Its hidden files are the user's all the same.
        bool Has(string root) => ProjectPath.Below(Slashed(root), Slashed(path)) is { } inside
            && (root != home || inside is not ("" or ['.', ..]));

        static string Slashed(string text) => text.Replace('\\', '/');
    }

    /// <summary>Null if nothing is there. An absolute place is a path of a node.</summary>
    internal LocalFileKind? KindOf(string place) => IsEmpty || place.StartsWith('/') ? null : Files.Find(Locate(place))?.Kind;

    /// <summary>Adds what this machine has at the source's place.</summary>
    internal StatedSource Inspect(StatedSource source)
    {
        if (source.Place is not { } place || place.Contains("{{", StringComparison.Ordinal))
            return source;
        try
        {
            var entry = KindOf(place) switch
            {
                null => CheckoutEntry.Missing,
                LocalFileKind.Regular => CheckoutEntry.File,
                LocalFileKind.Directory => CheckoutEntry.Folder,
                _ => CheckoutEntry.Unsendable,
            };
            return source with { Entry = entry, Locations = [.. ListLocations(Locate(place)).Select(path => path.Replace('\\', '/'))] };
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return source with { Error = unreadable.Message };
        }
    }

    internal GitIndex ReadIndex(string folder) =>
        GitStatus.FindRepository(folder) is null ? GitIndex.Empty : GitIndex.Read(shell.FindProgram("git"), folder);

    /// <summary>Each build of a watched branch has a new checkout, so it keeps no hashes.</summary>
    internal HashCache ReadHashes(string path) =>
        new(IsConfined || IsEmpty ? null : HashCacheFile.For(shell.Environment, path), Files, shell.Time.GetUtcNow());

    /// <param name="fileName">Null for a folder.</param>
    internal GitStatus ReadGit(string path, string? fileName) =>
        IsConfined ? GitStatus.AllTracked : new(shell.FindProgram("git"), path, fileName);

    private IEnumerable<string> ListLocations(string path)
    {
        if (IsEmpty)
            yield break;
        if (!IsConfined)
            yield return path;
        if ((IsConfined ? BranchRoot : GitStatus.FindRepository(Resolve(top))) is { } repository)
            yield return Path.GetRelativePath(repository, path) is not "." and var inside ? $"git:/{inside}" : "git:";
    }

    private static string Resolve(string path, int links = 0)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        var own = Path.Join(Resolve(parent, links), Path.GetFileName(path));
        if (new FileInfo(own).LinkTarget is not { } target)
            return own;
        return links < MaxLinks
            ? Resolve(Path.Combine(Path.GetDirectoryName(own)!, target), links + 1)
            : throw new IOException($"{path}: too many levels of symbolic links");
    }
}
