namespace Orchestrator.Cli.Commands.Files;

/// <summary>One end of a copy.</summary>
/// <param name="Path">As the user wrote it. A slash at the end means a directory, and <c>/.</c> its content.</param>
internal sealed record CopyEnd(string Path, bool Exists, bool IsDirectory);

/// <summary>The directory into which an archive is unpacked, and the name that its top entry gets there.</summary>
/// <param name="Directory">An existing directory.</param>
/// <param name="TopName">Null keeps the archive's name.</param>
internal sealed record CopyPlan(string Directory, string? TopName)
{
    /// <summary>Follows the rules of cp, as docker does (moby pkg/archive/copy.go, PrepareArchiveCopy).</summary>
    /// <exception cref="CommandException">The source cannot be copied to this destination.</exception>
    internal static CopyPlan Create(CopyEnd source, CopyEnd destination)
    {
        var (folder, name) = Split(destination.Path);
        if (destination is { Exists: true, IsDirectory: true })
            return new(destination.Path, null);
        if (destination.Exists && source.IsDirectory)
            throw new CommandException("cannot copy directory");
        if (!destination.Exists && !source.IsDirectory && EndsAsDirectory(destination.Path))
            throw new CommandException($"no such directory: {destination.Path}");
        return new(folder, name);
    }

    /// <summary>A path of the client's machine in the form that the rules here read. Windows accepts it too.</summary>
    internal static string WithSlashes(string local) => local.Replace(Path.DirectorySeparatorChar, '/');

    internal static bool EndsAsDirectory(string path) => path.EndsWith('/') || path.EndsWith("/.", StringComparison.Ordinal) || path == ".";

    /// <summary>Splits a path into its last name and the folder before it.</summary>
    internal static (string Folder, string Name) Split(string path)
    {
        var bare = path.EndsWith("/.", StringComparison.Ordinal) ? path[..^2] : path.TrimEnd('/');
        var slash = bare.LastIndexOf('/');
        return (slash < 0 ? "." : slash == 0 || bare[..slash] is [_, ':'] ? bare[..(slash + 1)] : bare[..slash], bare[(slash + 1)..]);
    }
}
