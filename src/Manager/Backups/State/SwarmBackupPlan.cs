using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Decides what belongs into the swarm's snapshot in a repository, and when a snapshot no longer serves.</summary>
public static class SwarmBackupPlan
{
    /// <summary>The images that were built or loaded in the cluster, and that a service or a history names.</summary>
    public static IReadOnlyList<string> Images(ClusterState state) =>
        [.. state.Images.Values.Where(image => image is { IsLocal: true, Holders.Count: > 0 }).Select(image => image.Name)];

    /// <summary>The content of the cluster's registry.</summary>
    public static IReadOnlyList<RegistryBlob> RegistryBlobs(ClusterState state) => RegistryContent.Blobs(state);

    /// <summary>
    /// A restore begins a history, so that the retention leaves the snapshots that were newer than the restored one. Every other swarm
    /// begins empty, so one that is made in place of a lost one does not hide the lost one's backups.
    /// </summary>
    public static BackupHistory History(Swarm swarm) => swarm.RestoredAt is { } restored
        ? new() { Id = FormattableString.Invariant($"{swarm.Id}-{restored.ToUnixTimeSeconds()}") }
        : new() { Id = swarm.Id, BeganEmpty = true };

    /// <summary>
    /// A digest of the CA, the join tokens, the unlock key, and the users' credentials and rights. A restore would bring back those that
    /// were replaced.
    /// </summary>
    public static string KeyDigest(ClusterState state) => state.Security is not { } keys ? "" : Digest(
    [
        keys.RootPem, $"{keys.Rotation is null}", keys.WorkerSecret, keys.ManagerSecret, Convert.ToHexString(keys.UnlockKey ?? []),
        .. state.Users.Values.Select(stored => $"{stored.Login.TokenHash} {stored.Login.CertificateHash} {stored.User.Version.Index}"),
    ]);

    /// <summary>
    /// Changes when a restore would lock nodes out, or lack an image or the way to a volume's snapshots. It passes over those objects.
    /// </summary>
    public static string Fingerprint(ClusterState state) => Digest(
    [
        KeyDigest(state), .. state.Nodes.Values.Select(node => $"{node.Id} {node.ManagerStatus?.Addr}"),
        .. Images(state), .. state.Repositories.Values.SelectMany(repository => repository.Manifests.Keys),
        .. from volume in state.Volumes.Values
           let backup = volume.Policy.Backup
           where backup is not null
           select $"{volume.Name} {backup.To} {state.SecretNamed(backup.Password)?.Id} {state.SecretNamed(backup.Env ?? "")?.Id}",
    ]);

    /// <summary>Whether the present repository has had a snapshot of the swarm, so that its absence is a loss.</summary>
    public static bool HasSnapshots(ClusterState state) =>
        state.Swarm is { Spec.Backup: { } policy } swarm && swarm.BackupRepository == BackupRepository.Digest(policy.To);

    /// <summary>The leader's entry after which <see cref="HasSnapshots"/> holds; null if it is not needed.</summary>
    public static Command? Record(ClusterState state, DateTimeOffset now) =>
        state.Swarm?.Spec.Backup is { } policy && !HasSnapshots(state)
            ? new RecordSwarmBackup(BackupRepository.Digest(policy.To)) { At = now }
            : null;

    private static string Digest(IEnumerable<string> parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))), 0, 8);
}
