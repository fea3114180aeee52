using System.Security.Cryptography;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Takeover;

/// <summary>
/// Makes and opens a worker's copy of the state: a backup with its key beside it. As with a manager's journal, auto-lock encrypts that
/// key with the unlock key.
/// </summary>
internal static class StateCopies
{
    /// <summary>The unlock key is random, so more rounds would add nothing.</summary>
    private static readonly PbeParameters Wrapping = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, iterationCount: 1);

    /// <exception cref="BackupException">The state is too large.</exception>
    internal static StateCopy Make(ClusterState state, NodeId manager, DateTimeOffset now)
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        var (hostname, unlockKey) = (state.Nodes[manager].Description?.Hostname ?? manager.Value, state.Security?.UnlockKey);
        return new()
        {
            Manager = manager, Hostname = hostname, Index = state.Index, At = now, IsLocked = unlockKey is not null,
            Backup = BackupFile.Write(state, hostname, new(passphrase: null, key.ExportSubjectPublicKeyInfoPem()), now),
            Key = unlockKey is null ? key.ExportPkcs8PrivateKeyPem() : key.ExportEncryptedPkcs8PrivateKeyPem(unlockKey, Wrapping),
        };
    }

    /// <exception cref="BackupException">The copy is damaged or of a later release, or the key does not open it.</exception>
    internal static async Task<ClusterState> OpenAsync(StateCopy copy, string? unlockKey, CancellationToken stop)
    {
        var key = copy.IsLocked ? Unwrap(copy.Key, unlockKey) : copy.Key;
        return (await BackupFile.ReadAsync(copy.Backup, new(passphrase: null, key), stop)).State;
    }

    private static string Unwrap(string wrapped, string? unlockKey)
    {
        const string Wrong = "this node's copy of the cluster's state is locked, and that is not the cluster's unlock key";
        using var key = ECDiffieHellman.Create();
        try
        {
            key.ImportFromEncryptedPem(wrapped, UnlockKeyText.Parse(unlockKey ?? "") ?? throw new BackupException(Wrong));
            return key.ExportPkcs8PrivateKeyPem();
        }
        catch (CryptographicException wrong)
        {
            throw new BackupException(Wrong, wrong);
        }
    }
}
