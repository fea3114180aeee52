using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Backups;

/// <summary>The outcome of a backup of the swarm.</summary>
/// <param name="Warning">Names the images that the snapshot lacks.</param>
internal sealed record SwarmSnapshot(BackupResult Result, int Images, string? Warning);

/// <summary>
/// The swarm's backups in a restic repository. Each snapshot has the state as <c>orch swarm backup</c> writes it, with the repository's
/// password as its passphrase, so the state is never on a disk in clear. Beside it are the images that exist only in the cluster.
/// </summary>
internal sealed class SwarmRepository(ResticHost restic, SwarmImages images, TimeProvider time)
{
    /// <summary>No volume can have this name.</summary>
    private const string Name = "@swarm";

    private const string FileName = "swarm.orch-backup", CacheFolder = "swarm-cache";

    /// <summary>The leader's schedule uses it. Else its backups are on request, and keep no cache.</summary>
    internal bool IsScheduled { get; init; }

    /// <exception cref="ResticException">A secret is missing.</exception>
    internal static BackupAccess AccessOf(ClusterState state, VolumeBackupPolicy policy) =>
        BackupSecrets.Open(policy, state.SecretData(policy.Password), state.SecretData(policy.Env));

    internal void DeleteCache() => restic.DeleteFolder(CacheFolder);

    /// <param name="state">Has backup settings.</param>
    /// <param name="creation">Belongs to the manager that makes the backup.</param>
    /// <param name="isInit">It may go on without the snapshots that have vanished.</param>
    internal async Task<SwarmSnapshot> SaveAsync(ClusterState state, RepositoryLock creation, bool isInit, CancellationToken stop)
    {
        var (swarm, now) = (state.Swarm!, time.GetUtcNow());
        var policy = swarm.Spec.Backup!;
        using var client = Open(state);
        var history = SwarmBackupPlan.History(swarm);
        var template = new BackupSnapshot
        {
            Id = "", Volume = Name, Source = swarm.Id, History = history.Id, BeganEmpty = history.BeganEmpty, Node =
                Environment.MachineName,
            IsRequested = !IsScheduled, Fingerprint = SwarmBackupPlan.Fingerprint(state),
        };
        var writer = new BackupWriter(client, template) { InitCommand = "orch swarm backup --init", IgnoresCtime = true };
        var secret = new BackupSecret(PasswordFile.Read(AccessOf(state, policy).Password), key: null);
        var backup = BackupFile.Write(state, state.Nodes.GetValueOrDefault(creation.Node)?.Description?.Hostname ?? "", secret, now);
        await writer.PrepareAsync(
            creation,
            isInit ? RepositoryExpectation.Nothing
                : SwarmBackupPlan.HasSnapshots(state) ? RepositoryExpectation.Snapshots
                : RepositoryExpectation.FirstUse,
            stop);
        return await InScratchAsync(async folder =>
        {
            await File.WriteAllBytesAsync(Path.Combine(folder, FileName), backup, stop);
            var (count, warning) = await images.WriteAsync(state, creation.Node, folder, stop);
            var saved = await writer.SaveAsync(folder, now, stop);
            var retention = Retention.Defer(writer.PlanRetention(policy.Keep), Name, () => Open(state));
            return new SwarmSnapshot(saved with { Retention = retention }, count, warning);
        });
    }

    /// <summary>The newest snapshot of this swarm's present history; null if it has none.</summary>
    internal async Task<BackupSnapshot?> FindNewestAsync(ClusterState state, CancellationToken stop)
    {
        using var client = Open(state);
        var history = SwarmBackupPlan.History(state.Swarm!).Id;
        return (await new BackupReader(client, Name).ListAsync(stop))?.LastOrDefault(snapshot => snapshot.History == history);
    }

    /// <param name="loadsImages">The images are added to this host's, so that they are there before the first task.</param>
    internal async Task<SwarmSnapshotReply> ReadAsync(SwarmSnapshotRequest request, bool loadsImages, CancellationToken stop)
    {
        using var client = new ResticClient(restic, request.Access);
        var reader = new BackupReader(client, Name);
        var (snapshot, notice) = await reader.ChooseAsync(request.Snapshot, own: null, stop);
        return await InScratchAsync(async folder =>
        {
            await reader.RestoreAsync(snapshot, folder, stop);
            return new SwarmSnapshotReply
            {
                Repository = request.Access.Repository, Snapshot = snapshot.ShortId, Warning = notice,
                Backup = InputFile.Read(Path.Combine(folder, FileName), BackupFile.MaxBytes),
                Images = loadsImages ? await images.LoadAsync(folder, stop) : 0,
            };
        });
    }

    private ResticClient Open(ClusterState state) =>
        new(restic, AccessOf(state, state.Swarm!.Spec.Backup!), IsScheduled ? restic.Folder(CacheFolder) : null);

    private async Task<T> InScratchAsync<T>(Func<string, Task<T>> use)
    {
        var name = $"tmp/swarm-{Guid.NewGuid():N}";
        try
        {
            return await use(restic.Folder(name));
        }
        finally
        {
            restic.DeleteFolder(name);
        }
    }
}
