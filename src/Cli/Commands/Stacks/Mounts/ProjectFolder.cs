using Orchestrator.Cli.Local;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>The folder of a stack's first file on the client's machine, from which its paths are sent.</summary>
internal sealed class ProjectFolder(Shell shell, string top)
{
    private const int MaxLinks = 40;

    private uint? owner;

    internal ILocalFiles Files => shell.Files;

    /// <summary>The user whose files are the project's own, and not those of a container.</summary>
    internal uint Owner => owner ??= Files.FindOwner(Resolve(top)).Uid;

    private bool IsConfined => shell.Environment.ContainsKey(ProjectPath.ConfineVariable);

    /// <summary>The path on this machine, after all links, as a mount would follow them.</summary>
    /// <exception cref="IOException">It leads out of a watched branch.</exception>
    internal string Locate(string place)
    {
        var path = Resolve(place.StartsWith("~/", StringComparison.Ordinal) ? Path.Join(shell.Home, place[2..]) : Path.GetFullPath(place, top));
        return IsConfined && ProjectPath.Below(Resolve(shell.Folder), path) is null
            ? throw new IOException($"{place} is outside of the branch's files")
            : path;
    }

    /// <summary>Null if nothing is there. An absolute place is a path of a node.</summary>
    internal LocalFileKind? KindOf(string place) => place.StartsWith('/') ? null : Files.Find(Locate(place))?.Kind;

    internal (GitIndex Index, GitStatus Status) ReadGit(string path, bool isFile)
    {
        var git = shell.FindProgram("git");
        var index = GitIndex.Read(git, isFile ? Path.GetDirectoryName(path)! : path);
        return (index, IsConfined ? GitStatus.AllTracked : GitStatus.Read(git, path, isFile));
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
