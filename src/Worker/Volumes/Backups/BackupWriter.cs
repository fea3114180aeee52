using Orchestrator.Linux;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The result of a backup that succeeded.</summary>
/// <param name="Snapshot">Null: there are no files, and there never was a snapshot.</param>
/// <param name="Error">The reason why old snapshots could not be removed.</param>
public sealed record BackupResult(DateTimeOffset SnapshotTime, string? Snapshot, string? Error = null);

/// <summary>The steps of one backup. <see cref="PrepareAsync"/> comes first, so that a repository that is away costs no freeze.</summary>
/// <param name="source">The id of the volume's record, or of the swarm.</param>
public sealed class BackupWriter(ResticRepository repository, string source, BackupHistory history)
{
    private IReadOnlyList<BackupSnapshot> known = [];

    /// <summary>Reads the repository, and creates it if its back end says that it does not exist.</summary>
    public async Task PrepareAsync(RepositoryLock creation, CancellationToken stop)
    {
        known = await repository.ListAsync(stop) ?? await creation.RunAsync(repository.Location, async () =>
        {
            if (await repository.ListAsync(stop) is { } created)
                return created;
            await repository.CreateAsync(stop);
            return [];
        }, stop);
    }

    /// <summary>Saves a folder that does not change.</summary>
    public async Task<BackupResult> SaveAsync(string folder, DateTimeOffset instant, bool isClone, CancellationToken stop)
    {
        if (FileTree.Names(folder).Count == 0)
        {
            return known.Count == 0 ? new(instant, null) : throw new ResticException(
                $"the volume is empty, but {repository.Location} has snapshots of it, so none was added: restore one with \"orch volume restore\"");
        }

        var snapshot = new BackupSnapshot
        {
            Id = "", Time = instant, Source = source, History = history.Id, BeganEmpty = history.BeganEmpty, Node = Environment.MachineName,
            SizeBytes = await Task.Run(() => TreeSize.Measure(folder, stop), stop), Root = FolderAccess.Read(folder),
        };
        var id = await repository.SaveAsync(folder, snapshot, known.LastOrDefault(s => s.History == history.Id), isClone, stop);
        return new(instant, (snapshot with { Id = id }).ShortId);
    }

    /// <summary>Applies the retention. Its failure does not undo the backup, so it becomes a part of the result.</summary>
    public async Task<BackupResult> FinishAsync(BackupResult saved, IReadOnlyDictionary<string, string> keep, CancellationToken stop)
    {
        try
        {
            if (saved.Snapshot is not null && known.Any(s => s.History == history.Id))
                await repository.ApplyRetentionAsync(history.Id, keep, stop);
            return saved;
        }
        catch (ResticException e)
        {
            return saved with { Error = $"snapshot {saved.Snapshot} was saved, but older ones could not be removed: {e.Message}" };
        }
    }
}
