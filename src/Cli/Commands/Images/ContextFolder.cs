using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>Receives a file of a build context.</summary>
/// <param name="path">Its path on this host.</param>
/// <param name="name">Its path within the context.</param>
internal delegate void ContextVisitor(string path, string name, FileStatus status);

/// <summary>A folder of a build context, without the files that <c>.dockerignore</c> excludes.</summary>
internal sealed class ContextFolder
{
    private readonly DockerIgnore ignore;

    /// <param name="dockerfile">Its path within the folder; empty: none. The daemon needs it even if it is ignored.</param>
    /// <param name="outside">The Dockerfile's path on this host, if it is outside the folder.</param>
    /// <exception cref="CommandException">The rules for ignored files cannot be read.</exception>
    internal ContextFolder(string top, string dockerfile = "", string? outside = null) =>
        (Top, Dockerfile, ignore) = (top, dockerfile, Ignored(top, dockerfile, outside));

    /// <summary>The path on this host.</summary>
    internal string Top { get; }

    /// <summary>Its path within the folder, or an empty text.</summary>
    internal string Dockerfile { get; }

    /// <summary>Visits every file in ordinal order, so that the same folder always gives the same order.</summary>
    internal void Walk(ContextVisitor visit, CancellationToken stop) => Walk("", visit, stop);

    private void Walk(string below, ContextVisitor visit, CancellationToken stop)
    {
        FileTree.EnsureStackSpace(below);
        foreach (var name in FileTree.Names(Path.Combine(Top, below)).Select(n => Path.Combine(below, n)).Order(StringComparer.Ordinal))
        {
            stop.ThrowIfCancellationRequested();
            var path = Path.Combine(Top, name);
            if (FileOps.Status(path) is not { } status)
                continue; // deleted since its folder was read

            // Sockets, pipes and devices do not belong in an image, and opening one would block or fail.
            if (status.Kind is FileKind.Regular or FileKind.Directory or FileKind.Symlink && (IsNeeded(name) || !ignore.Excludes(name)))
                visit(path, name, status);

            // A pattern with ! may include a file below an ignored folder, so ignored folders are searched too.
            if (status.Kind == FileKind.Directory)
                Walk(name, visit, stop);
        }
    }

    private bool IsNeeded(string name) =>
        Dockerfile.Length > 0 && (name == Dockerfile || name == ".dockerignore" || name == Dockerfile + ".dockerignore");

    /// <summary>The rules of <c>DOCKERFILE.dockerignore</c>, or else of <c>.dockerignore</c>.</summary>
    private static DockerIgnore Ignored(string folder, string dockerfile, string? outside)
    {
        string?[] own = [outside, dockerfile.Length > 0 ? Path.Combine(folder, dockerfile) : null];
        var paths = own.OfType<string>().Select(file => file + ".dockerignore").Append(Path.Combine(folder, ".dockerignore"));
        try
        {
            return paths.FirstOrDefault(File.Exists) is { } path
                ? DockerIgnore.Parse(BuildFile.Read(path, path), path)
                : DockerIgnore.Nothing;
        }
        catch (ImageException e)
        {
            throw new CommandException(e.Message);
        }
    }
}
