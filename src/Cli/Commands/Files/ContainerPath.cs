using Orchestrator.Cli.Client;
using Orchestrator.Files;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>Reads the status of a path in a container from the daemon.</summary>
internal static class ContainerPath
{
    private const string StatHeader = "X-Docker-Container-Path-Stat";

    internal static bool IsDirectory(PathStat stat) => (stat.Mode & PathStat.DirectoryBit) != 0;

    /// <summary>Null if there is nothing at the path, or no such container.</summary>
    internal static async Task<PathStat?> FindAsync(EngineClient client, string container, string path, CancellationToken stop)
    {
        try
        {
            using var response = await client.OpenAsync(HttpMethod.Head, CopyCommand.ArchivePath(container, path), null, stop);
            return Read(response);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return null;
        }
    }

    internal static PathStat Read(HttpResponseMessage response) =>
        response.Headers.TryGetValues(StatHeader, out var values)
        && PathStatJson.PathStat.Read(Convert.FromBase64String(values.First())) is { } stat
            ? stat
            : throw new CommandException($"the daemon's reply has no header {StatHeader}");
}
