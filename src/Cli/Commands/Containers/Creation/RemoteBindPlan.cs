using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>Warns of a bind mount that means the user's own files although the daemon is on another host.</summary>
internal static class RemoteBindPlan
{
    /// <param name="folders">The user's folders. Other paths are meant as paths of the daemon's host.</param>
    internal static IEnumerable<string> Find(HostConfig host, params string[] folders) =>
        from source in host.Binds.Select(SourceOf).Concat(host.Mounts.Where(mount => mount.Type == "bind").Select(mount => mount.Source))
        where source is not null && folders.Any(folder => IsWithin(source, folder))
        select $"WARNING: {source} is a path on the daemon's host, and this machine's files are not sent. To copy files into a volume: "
            + "orch volume cp LOCAL VOLUME:PATH";

    /// <summary>The search begins after the colon of a drive.</summary>
    private static string? SourceOf(string bind) => bind.Length > 2 && bind.IndexOf(':', 2) is > 0 and var end ? bind[..end] : null;

    private static bool IsWithin(string path, string folder) => folder.Length > 1 && path.StartsWith(folder, StringComparison.Ordinal)
        && (path.Length == folder.Length || path[folder.Length] is '/' or '\\');
}
