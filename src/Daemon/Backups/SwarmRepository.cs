using System.Text;
using Orchestrator.Linux;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Daemon.Backups;

/// <summary>
/// The swarm's backups in a restic repository. Each snapshot has one file, as <c>orch swarm backup</c> writes it, with the repository's
/// password as its passphrase. So the state is never on a disk in clear.
/// </summary>
internal sealed class SwarmRepository(ResticHost restic, TimeProvider time)
{
    /// <summary>No volume can have this name.</summary>
    private const string Name = "@swarm";

    private const string FileName = "swarm.orch-backup";

    /// <exception cref="ResticException">A secret is missing.</exception>
    internal static BackupAccess AccessOf(ClusterState state, VolumeBackupPolicy policy) =>
        BackupSecrets.Open(policy, state.SecretData(policy.Password), state.SecretData(policy.Env));

    /// <param name="state">Has backup settings.</param>
    /// <param name="self">The manager that makes the backup.</param>
    internal async Task<BackupResult> SaveAsync(ClusterState state, NodeId self, RepositoryLock creation, CancellationToken stop)
    {
        var (swarm, now) = (state.Swarm!, time.GetUtcNow());
        var policy = swarm.Spec.Backup!;
        var access = AccessOf(state, policy);
        using var repository = new ResticRepository(restic, access, Name);

        // Every swarm begins empty. So one that is made in place of a lost one does not hide the lost one's backups.
        var writer = new BackupWriter(repository, swarm.Id, new() { Id = swarm.Id, BeganEmpty = true });
        var secret = new BackupSecret(Encoding.UTF8.GetString(access.Password).Trim(), key: null);
        var backup = BackupFile.Write(state, state.Nodes.GetValueOrDefault(self)?.Description?.Hostname ?? "", secret, now);
        await writer.PrepareAsync(creation, stop);
        var saved = await InScratchAsync(async folder =>
        {
            await File.WriteAllBytesAsync(Path.Combine(folder, FileName), backup, stop);
            return await writer.SaveAsync(folder, now, isClone: false, stop);
        });
        return await writer.FinishAsync(saved, policy.Keep, stop);
    }

    /// <summary>The time of this swarm's newest snapshot; null if the swarm has no snapshot.</summary>
    internal async Task<DateTimeOffset?> FindNewestAsync(ClusterState state, CancellationToken stop)
    {
        using var repository = new ResticRepository(restic, AccessOf(state, state.Swarm!.Spec.Backup!), Name);
        return (await repository.ListAsync(stop))?.LastOrDefault(snapshot => snapshot.History == state.Swarm.Id)?.Time;
    }

    internal async Task<SwarmSnapshotReply> ReadAsync(SwarmSnapshotRequest request, CancellationToken stop)
    {
        using var repository = new ResticRepository(restic, request.Access, Name);
        var (snapshot, notice) = await repository.ChooseAsync(request.Snapshot, source: null, stop);
        var backup = await InScratchAsync(async folder =>
        {
            await repository.RestoreAsync(snapshot, folder, stop);
            return InputFile.Read(Path.Combine(folder, FileName), BackupFile.MaxBytes);
        });
        return new() { Repository = request.Access.Repository, Snapshot = snapshot.ShortId, Warning = notice, Backup = backup };
    }

    private async Task<T> InScratchAsync<T>(Func<string, Task<T>> use)
    {
        var folder = restic.Folder($"tmp/swarm-{Guid.NewGuid():N}");
        try
        {
            return await use(folder);
        }
        finally
        {
            FileTree.Delete(folder);
        }
    }
}
