using System.Security.Cryptography;

namespace Orchestrator.Manager.Raft.Storage.Keys;

/// <summary>The keys of a journal. The newest one encrypts, and all of them can decrypt.</summary>
/// <remarks>
/// The file says how each key is stored. <c>none</c>: as it is, protected only by the file's mode. <c>unlock</c>: encrypted with a key that
/// the operator keeps (AES-256-GCM: nonce, ciphertext, tag). A version that does not know such a word refuses the file instead of guessing.
/// </remarks>
internal sealed class JournalKeys
{
    internal const string FileName = "journal-keys.json";
    internal const int KeyBytes = 32;
    private const int Format = 1;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const string Plain = "none";
    private const string Wrapped = "unlock";

    private readonly IReadOnlyList<OpenKey> keys;
    private readonly JournalKeyFile file;
    private readonly byte[]? unlockKey;

    private JournalKeys(JournalKeyFile file, IReadOnlyList<OpenKey> keys, byte[]? unlockKey)
    {
        this.file = file;
        this.keys = keys;
        this.unlockKey = unlockKey;
        Newest = keys.Max(k => k.Number);
    }

    /// <summary>The number of the key that encrypts.</summary>
    internal uint Newest { get; }

    internal uint Oldest => keys.Min(k => k.Number);

    /// <summary>The stored keys are encrypted with an unlock key.</summary>
    private bool IsLocked => unlockKey is not null;

    internal bool IsProtectedBy(byte[]? by) => IsLocked == by is not null && CryptographicOperations.FixedTimeEquals(unlockKey, by);

    internal byte[]? Find(uint number)
    {
        foreach (var key in keys)
        {
            if (key.Number == number)
                return key.Key;
        }

        return null;
    }

    /// <summary>Whether the file's keys are encrypted, so that the journal opens only with the unlock key.</summary>
    /// <exception cref="JournalException">The file is missing, readable by other users, or not valid.</exception>
    internal static bool AreLocked(JournalKeyFile file) => file.Read().Keys.Any(k => k.Wrap == Wrapped);

    /// <param name="unlockKey">Ignored if the stored keys are not encrypted.</param>
    /// <exception cref="JournalLockedException">The stored keys are encrypted, and the unlock key is missing or wrong.</exception>
    /// <exception cref="JournalException">The file is missing, readable by other users, or not valid.</exception>
    internal static JournalKeys Read(JournalKeyFile file, byte[]? unlockKey)
    {
        var stored = file.Read();
        if (stored.Format != Format || stored.Keys.Count == 0)
            throw new JournalException($"{file.Path} has format {stored.Format} and {stored.Keys.Count} keys, but this version of orch reads format {Format} with at least one key");
        if (stored.Keys.FirstOrDefault(k => k.Wrap is not (Plain or Wrapped)) is { } strange)
            throw new JournalException(
                $"key {strange.Number} of {file.Path} is stored as '{strange.Wrap}', which this version of orch does not know");
        if (stored.Keys.Select(k => k.Number).Distinct().Count() != stored.Keys.Count)
            throw new JournalException($"{file.Path} holds two keys with the same number: restore the file from a backup");
        var wrapped = stored.Keys.Any(k => k.Wrap == Wrapped);
        if (wrapped && unlockKey is null)
            throw new JournalLockedException(
                "the swarm is locked on this manager: run 'orch swarm unlock' and enter the swarm's unlock key");
        List<OpenKey> open = [.. stored.Keys.Select(
            k => new OpenKey(k.Number, k.Created, k.Wrap == Wrapped ? Unwrap(k, unlockKey!) : k.Key))];
        if (open.Find(k => k.Key.Length != KeyBytes) is { } odd)
            throw new JournalException(
                $"key {odd.Number} of {file.Path} has {odd.Key.Length} bytes, not {KeyBytes}: restore the file from a backup");
        return new(file, open, wrapped ? unlockKey : null);
    }

    /// <summary>Creates the first key and stores it before anything is encrypted with it.</summary>
    internal static JournalKeys Create(JournalKeyFile file, TimeProvider time, byte[]? unlockKey = null) =>
        new JournalKeys(file, [New(1, time)], unlockKey).Stored();

    /// <summary>Adds a key that encrypts from now on. The older ones can still decrypt.</summary>
    internal JournalKeys Rotate(TimeProvider time) => new JournalKeys(file, [.. keys, New(Newest + 1, time)], unlockKey).Stored();

    /// <summary>Deletes the keys with lower numbers, which nothing needs any more.</summary>
    internal JournalKeys Forget(uint below) =>
        new JournalKeys(file, [.. keys.Where(k => k.Number >= below || k.Number == Newest)], unlockKey).Stored();

    /// <summary>Stores the keys encrypted with this unlock key, or, with null, as they are.</summary>
    internal JournalKeys Protect(byte[]? by) => new JournalKeys(file, keys, by).Stored();

    private JournalKeys Stored()
    {
        file.Replace(
            new(Format, [.. keys.Select(
                k => new StoredKey(k.Number, k.Created, IsLocked ? Wrapped : Plain, IsLocked ? Wrap(k, unlockKey!) : k.Key))]));
        return this;
    }

    private static OpenKey New(uint number, TimeProvider time) => new(number, time.GetUtcNow(), RandomNumberGenerator.GetBytes(KeyBytes));

    private static byte[] Wrap(OpenKey key, byte[] by)
    {
        var wrapped = new byte[NonceBytes + key.Key.Length + TagBytes];
        var nonce = wrapped.AsSpan(0, NonceBytes);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = new AesGcm(by, TagBytes);
        cipher.Encrypt(
            nonce, key.Key, wrapped.AsSpan(NonceBytes, key.Key.Length), wrapped.AsSpan(NonceBytes + key.Key.Length),
            AssociatedData(key.Number));
        return wrapped;
    }

    private static byte[] Unwrap(StoredKey key, byte[] by)
    {
        try
        {
            var stored = key.Key.AsSpan();
            var plain = new byte[Math.Max(0, stored.Length - NonceBytes - TagBytes)];
            using var cipher = new AesGcm(by, TagBytes);
            cipher.Decrypt(stored[..NonceBytes], stored[NonceBytes..^TagBytes], stored[^TagBytes..], plain, AssociatedData(key.Number));
            return plain;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new JournalLockedException("the unlock key does not match this manager's journal: if the key was rotated while this manager was down, enter the old one", e);
        }
    }

    private static byte[] AssociatedData(uint number) =>
        System.Text.Encoding.ASCII.GetBytes(string.Create(System.Globalization.CultureInfo.InvariantCulture, $"orch journal key {number}"));

    private sealed record OpenKey(uint Number, DateTimeOffset Created, byte[] Key)
    {
        public override string ToString() => $"journal key {Number}";
    }
}
