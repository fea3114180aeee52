using System.Collections.Concurrent;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Compose;

namespace Orchestrator.Cli.Previews;

/// <summary>
/// Keeps each <c>.env</c> that Git does not track from a preview. It has the values of this machine or of production, such as the login of
/// a database outside the cluster. Outside a repository, or if Git cannot be asked, no file is known to be tracked.
/// </summary>
/// <param name="named">The files of <c>--env-file</c>, which are read in any case.</param>
internal sealed class UntrackedEnvFiles(Shell shell, IReadOnlyList<string> named)
{
    private const string Name = ".env";

    /// <summary>Whether the file is withheld, by the absolute paths that were asked for.</summary>
    private readonly ConcurrentDictionary<string, bool> known = new(StringComparer.Ordinal);
    private readonly HashSet<string> described = new(StringComparer.Ordinal);

    /// <summary>The same inputs, in which such files are missing.</summary>
    internal ComposeInputs Withhold(ComposeInputs inputs) => inputs with
    {
        ReadFile = path => LeadsToWithheld(path) ? null : inputs.ReadFile(path),
        EnvFiles = inputs.EnvFiles?.Where(file => !LeadsToWithheld(Path.GetFullPath(file.Name, shell.Folder))).ToList(),
        IsWithheld = path => LeadsToWithheld(path),
    };

    /// <summary>Names the files that were withheld since the last call.</summary>
    internal IEnumerable<string> Describe(string stack) =>
        from file in known.OrderBy(file => file.Key, StringComparer.Ordinal)
        where file.Value && described.Add(file.Key)
        let shown = Path.GetRelativePath(shell.Folder, file.Key)
        select $"Preview {stack} does not get {shown}, which Git does not track, because it may have production's values. "
            + $"To pass it: --env-file {shown}";

    internal bool IsWithheld(string path) => Path.GetFileName(path.AsSpan()) is Name && File.Exists(path)
        && known.GetOrAdd(Path.GetFullPath(path), full => !IsNamed(full) && !IsTracked(full));

    /// <summary>A file that the stack names is read through its links. A link in a folder travels as a link.</summary>
    private bool LeadsToWithheld(string path, int links = 0)
    {
        if (IsWithheld(path))
            return true;
        if (IsNamed(Path.GetFullPath(path)))
            return false;
        var isFollowed = links < ProjectFolder.MaxLinks && File.Exists(path);
        var next = isFollowed ? File.ResolveLinkTarget(path, returnFinalTarget: false) : null;
        return next is not null && LeadsToWithheld(next.FullName, links + 1);
    }

    private bool IsNamed(string path) => named.Any(one => Path.GetFullPath(one, shell.Folder) == path);

    private bool IsTracked(string path) => new ProjectFolder(shell, shell.Folder).ReadGit(path, Name).IsTracked(Name);
}
