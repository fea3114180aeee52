using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Files;
using Orchestrator.Files;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>The files of a volume.</summary>
/// <param name="Node">Null: the manager finds the volume's node.</param>
internal sealed record VolumeArchive(string Name, string? Node) : IRemoteFiles
{
    /// <summary>The copy goes into the volume.</summary>
    internal bool Writes { get; init; }

    /// <summary>No node has the volume yet. The copy creates it, so its root counts as an empty directory.</summary>
    internal bool IsNew { get; init; }

    /// <summary><c>UID:GID</c> for the files that are written; null: that of their directory.</summary>
    internal string? Owner { get; init; }

    public async Task<PathStat?> FindAsync(EngineClient client, string path, CancellationToken stop)
    {
        if (IsNew)
        {
            var isRoot = path.Split('/').All(part => part is "" or "." or "..");
            return isRoot ? new PathStat { Name = "/", Mode = PathStat.DirectoryBit, Size = 0, Modified = default, LinkTarget = "" } : null;
        }

        try
        {
            using var response = await client.OpenAsync(HttpMethod.Get, Route("stat", path, ("write", Writes ? "1" : null)), null, stop);
            return ContainerPath.Read(response);
        }
        catch (EngineException e) when (e.Status == 404 && IsAboutVolume(e))
        {
            return null;
        }
    }

    public string ReadRoute(string path) => Route("archive", path);

    public string WriteRoute(string directory, bool keepsOwners) => Route("archive", directory, ("owner", keepsOwners ? "archive" : Owner));

    /// <summary>A node that does not exist has the same status.</summary>
    private bool IsAboutVolume(EngineException missing) =>
        missing.Message.StartsWith($"volume {Name} ", StringComparison.Ordinal)
        || missing.Message.EndsWith("no such volume", StringComparison.Ordinal);

    private string Route(string part, string path, params ReadOnlySpan<(string, string?)> more) =>
        EngineClient.Query($"{VolumeQueries.PathOf(Name)}/{part}", [("path", path), ("node", Node), .. more]);
}
