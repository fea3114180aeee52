using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Manager.Backups.State;

/// <summary>
/// The secret that encrypts a backup: a passphrase, or an elliptic-curve key in PEM. The public key seals and only the private one opens,
/// so a host that writes backups need not be able to read them.
/// </summary>
public sealed record BackupSecret
{
    /// <summary>A program could find a shorter passphrase by trying all of them.</summary>
    internal const int MinPassphraseLength = 8;

    internal const string WrongKey = "the key does not open this backup: it needs the private key whose public key sealed it";

    private const int KeyBytes = 32;
    private const int SaltBytes = 16;

    /// <summary>OWASP's advice for PBKDF2 with SHA-256. It takes about a fifth of a second.</summary>
    private const int Rounds = 600_000;

    /// <summary>No release writes more. A file that demands more would only keep this host busy.</summary>
    private const int MaxRounds = 10_000_000;

    private static readonly byte[] Purpose = "orch backup 1"u8.ToArray();

    private readonly string? passphrase;
    private readonly string? key;

    /// <exception cref="BackupException">Neither or both are given.</exception>
    public BackupSecret(string? passphrase, string? key)
    {
        (this.passphrase, this.key) = (passphrase is "" ? null : passphrase, key is "" ? null : key);
        if (this.passphrase is null == this.key is null)
            throw new BackupException(this.key is null
                ? "a backup holds the swarm's secrets and the key of its CA, so it needs a passphrase or a key"
                : "give either a passphrase or a key, not both");
    }

    /// <exception cref="BackupException">The passphrase is too short, or the key cannot be used.</exception>
    public void Check()
    {
        if (passphrase is { Length: < MinPassphraseLength })
            throw new BackupException($"the passphrase is too short: it needs at least {MinPassphraseLength} characters");
        if (key is not null)
            Import(key).Dispose();
    }

    /// <summary>Adds to the header how the backup is sealed, and returns the key for its content.</summary>
    /// <exception cref="BackupException">The passphrase is too short, or the key cannot be used.</exception>
    internal (BackupHeader Header, byte[] Key) Seal(BackupHeader header)
    {
        Check();
        header = header with { Salt = RandomNumberGenerator.GetBytes(SaltBytes) };
        if (passphrase is { } words)
        {
            header = header with { SealedBy = BackupHeader.ByPassphrase, Rounds = Rounds };
            return (header, Stretch(words, header));
        }

        using var receiver = Import(key!);
        using var sender = ECDiffieHellman.Create(receiver.ExportParameters(includePrivateParameters: false).Curve);
        header = header with { SealedBy = BackupHeader.ByKey, Sender = sender.ExportSubjectPublicKeyInfo() };
        return (header, Agree(sender, receiver, header));
    }

    /// <summary>The key for the content of a backup with this header.</summary>
    /// <exception cref="BackupException">The backup is sealed in the other way, or the key cannot be used.</exception>
    internal byte[] Open(BackupHeader header)
    {
        if (header.SealedBy == BackupHeader.ByPassphrase && header.Rounds is > 0 and <= MaxRounds)
            return Stretch(passphrase ?? throw new BackupException("the backup is sealed with a passphrase, not with a key"), header);
        if (header is not { SealedBy: BackupHeader.ByKey, Sender: { } from })
            throw new BackupException($"the backup is sealed in a way that this release does not know ('{header.SealedBy}')");
        using var own = Import(key ?? throw new BackupException("the backup is sealed with a key, not with a passphrase"));
        using var sender = ECDiffieHellman.Create();
        try
        {
            sender.ImportSubjectPublicKeyInfo(from, out _);
            return Agree(own, sender, header);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new BackupException(WrongKey, e); // also for a public key
        }
    }

    /// <summary>Without the secret.</summary>
    public override string ToString() => key is null ? BackupHeader.ByPassphrase : BackupHeader.ByKey;

    private static byte[] Stretch(string words, BackupHeader header) =>
        Rfc2898DeriveBytes.Pbkdf2(Encoding.UTF8.GetBytes(words), header.Salt, header.Rounds, HashAlgorithmName.SHA256, KeyBytes);

    private static byte[] Agree(ECDiffieHellman own, ECDiffieHellman other, BackupHeader header)
    {
        using var theirs = other.PublicKey;
        return HKDF.DeriveKey(HashAlgorithmName.SHA256, own.DeriveRawSecretAgreement(theirs), KeyBytes, header.Salt, Purpose);
    }

    private static ECDiffieHellman Import(string pem)
    {
        var read = ECDiffieHellman.Create();
        try
        {
            read.ImportFromPem(pem);
            return read;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            read.Dispose();
            throw new BackupException($"the key is not an elliptic-curve key in PEM: {e.Message}", e);
        }
    }
}
