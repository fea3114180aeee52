using System.Runtime.CompilerServices;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Previews;
using Orchestrator.Files;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>
/// A folder of a build context, without the files that <c>.dockerignore</c> excludes. Names have slashes and are compared with their case,
/// on every system.
/// </summary>
internal sealed class ContextFolder
{
    private readonly GitIndex index;
    private readonly DockerIgnore ignore;

    /// <param name="dockerfile">Its path within the folder; empty: none. The daemon needs it even if it is ignored.</param>
    /// <param name="outside">The Dockerfile's path on this host, if it is outside the folder.</param>
    /// <exception cref="CommandException">The rules for ignored files cannot be read.</exception>
    internal ContextFolder(Shell shell, string top, string dockerfile = "", string? outside = null)
    {
        (Files, Top, Dockerfile, index) = (shell.Files, top, dockerfile, GitIndex.Read(shell.FindProgram("git"), top));
        ignore = ReadIgnoreRules(outside);
    }

    internal ILocalFiles Files { get; }

    /// <summary>The path on this host.</summary>
    internal string Top { get; }

    /// <summary>Its path within the folder, or an empty text.</summary>
    internal string Dockerfile { get; }

    /// <inheritdoc cref="BuildInputs.Withheld"/>
    internal UntrackedEnvFiles? Withheld { get; init; }

    /// <summary>Visits every file in ordinal order, so that the same folder always gives the same order.</summary>
    internal void Walk(Action<ContextFile> visit, CancellationToken stop) => Walk(Top, "", visit, stop);

    /// <summary>Whether the folder has a file with exactly this name. macOS and Windows would also find it in another case.</summary>
    internal bool Has(string name)
    {
        if (!File.Exists(Path.Combine(Top, name)))
            return false;
        var (folder, prefix) = (Top, "");
        foreach (var part in name.Split('/'))
        {
            if (!Files.ListNames(folder).Any(found => NameOf(prefix, found) == prefix + part))
                return false;
            (folder, prefix) = (Path.Combine(folder, part), $"{prefix}{part}/");
        }

        return true;
    }

    /// <param name="prefix">The folder's name within the context, with its slash.</param>
    private void Walk(string folder, string prefix, Action<ContextFile> visit, CancellationToken stop)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new IOException($"the directories are nested too deeply: {prefix.Count('/')} levels");
        foreach (var found in Files.ListNames(folder).OrderBy(found => NameOf(prefix, found), StringComparer.Ordinal))
        {
            stop.ThrowIfCancellationRequested();
            var (path, name) = (Path.Combine(folder, found), NameOf(prefix, found));
            var isSent = IsNeeded(name) || !(ignore.Excludes(name) || Withheld?.IsWithheld(path) == true);
            if (!(isSent || ignore.HasExceptions || IsAboveDockerfile(name)) || Files.Find(path) is not { } status)
                continue; // ignored with everything below it, or deleted since its folder was read

            // Sockets, pipes and devices do not belong in an image, and opening one would block or fail.
            if (status.Kind is LocalFileKind.Regular or LocalFileKind.Directory or LocalFileKind.Symlink && isSent)
                visit(new(path, name, status, index.Find(name)));
            if (status.Kind == LocalFileKind.Directory)
                Walk(path, name + "/", visit, stop);
        }
    }

    /// <summary>Git's name for a file. On macOS and Windows a file keeps its old name when a commit changes only the case.</summary>
    private string NameOf(string prefix, string found) =>
        index.Find(prefix + found) is { } indexed ? prefix + indexed.Name[prefix.Length..] : prefix + found;

    private bool IsAboveDockerfile(string name) => Dockerfile.StartsWith(name + "/", StringComparison.Ordinal);

    private bool IsNeeded(string name) =>
        Dockerfile.Length > 0 && (name == Dockerfile || name == ".dockerignore" || name == Dockerfile + ".dockerignore");

    /// <summary>The rules of <c>DOCKERFILE.dockerignore</c>, or else of <c>.dockerignore</c>.</summary>
    private DockerIgnore ReadIgnoreRules(string? outside)
    {
        const string suffix = ".dockerignore";
        var path = outside is not null && File.Exists(outside + suffix) ? outside + suffix
            : Has(Dockerfile + suffix) ? Path.Combine(Top, Dockerfile + suffix)
            : Has(suffix) ? Path.Combine(Top, suffix)
            : null;
        try
        {
            return path is null ? DockerIgnore.Nothing : DockerIgnore.Parse(BuildFile.Read(path, path), path);
        }
        catch (ImageException e)
        {
            throw new CommandException(e.Message);
        }
    }
}
