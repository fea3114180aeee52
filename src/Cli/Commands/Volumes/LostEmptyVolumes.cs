using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>
/// A restore gives an empty volume without any snapshot no new epoch, and its tasks would go on waiting for its lost disk. It begins
/// again instead. If its node comes back with any files, it keeps them as a diverged copy.
/// </summary>
internal static class LostEmptyVolumes
{
    /// <summary>
    /// Call it after the restore. A restored cluster shows a lost node as ready at first, and the restore waits until that has changed.
    /// </summary>
    internal static async Task<List<string>> FindAsync(
        Invocation call, RepositoryFlags repository, IEnumerable<string> names, CancellationToken stop)
    {
        var found = new List<string>();
        foreach (var name in names)
        {
            if (await call.Client.FindOwnedVolumeAsync(name, stop) is { } one && await IncludesAsync(call, repository, one.Volume, stop))
                found.Add(name);
        }

        return found;
    }

    /// <summary>It asks the repository too, because a record from a backup of the swarm may be older than the first snapshot.</summary>
    internal static async Task<bool> IncludesAsync(
        Invocation call, RepositoryFlags repository, OwnedVolume volume, CancellationToken stop) =>
        WasEmpty(volume) && await IsLostAsync(call, volume, stop)
        && await repository.TryListAsync(call, volume.Name, stop) is not { Snapshots: [_, ..] };

    /// <summary>False if the user may not do that.</summary>
    internal static async Task<bool> BeginAgainAsync(Invocation call, IEnumerable<string> names, CancellationToken stop)
    {
        var isAllowed = true;
        foreach (var name in names)
        {
            try
            {
                await call.Client.SendAsync(HttpMethod.Post, $"{VolumeQueries.PathOf(name)}/abandon", stop);
                await call.Shell.Out.WriteLineAsync($"Volume {name} was empty, and begins empty again.");
            }
            catch (EngineException denied) when (denied.Status == 403)
            {
                isAllowed = false;
                var command = $"orch volume abandon {ShellQuoting.Quote(name)}";
                await call.WarnAsync([$"WARNING: tasks wait for the empty volume {name} until an admin runs: {command}"]);
            }
        }

        return isAllowed;
    }

    /// <summary>No task has written it, or its last backup, by a release before 0.16.0, has found no files.</summary>
    private static bool WasEmpty(OwnedVolume volume) => volume is { IsListed: true, Reset: null, IsUsed: true }
        && volume.Status is { IsWritten: false }
            or { Backup: { SnapshotTime: not null, Snapshot: null, MissingSnapshot: null, Error: null } };

    private static async Task<bool> IsLostAsync(Invocation call, OwnedVolume volume, CancellationToken stop)
    {
        if (volume is { IsActive: false, Status.Error: not null })
            return true;
        var filters = EngineClient.Filters(Flags.Filters(null, ("id", volume.Primary.Value)));
        var nodes = await call.Client.GetAsync<IReadOnlyList<Node>>(EngineClient.Query("/nodes", ("filters", filters)), stop);
        return !nodes.Any(node => node.Id == volume.Primary && node.Status.State != NodeState.Down);
    }
}
