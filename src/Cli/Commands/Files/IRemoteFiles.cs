using Orchestrator.Cli.Client;
using Orchestrator.Files;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>The daemon's end of a copy: the files of a container or of a volume.</summary>
internal interface IRemoteFiles
{
    string Name { get; }

    /// <summary>Null if there is nothing at the path.</summary>
    Task<PathStat?> FindAsync(EngineClient client, string path, CancellationToken stop);

    /// <summary>The route that returns the path as an archive.</summary>
    string ReadRoute(string path);

    /// <summary>The route that unpacks an archive in the directory.</summary>
    string WriteRoute(string directory, bool keepsOwners);
}

/// <summary>The files of a container.</summary>
internal sealed record ContainerArchive(string Name) : IRemoteFiles
{
    public Task<PathStat?> FindAsync(EngineClient client, string path, CancellationToken stop) =>
        ContainerPath.FindAsync(client, Name, path, stop);

    public string ReadRoute(string path) => CopyCommand.ArchivePath(Name, path);

    public string WriteRoute(string directory, bool keepsOwners) =>
        CopyCommand.ArchivePath(Name, directory, ("noOverwriteDirNonDir", "true"), ("copyUIDGID", keepsOwners ? "true" : null));
}
