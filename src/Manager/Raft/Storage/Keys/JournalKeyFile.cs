using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Raft.Storage.Keys;

/// <summary>The file with a journal's keys. It is replaced as a whole: after a crash there is either the old one or the new one.</summary>
/// <param name="syncDirectory">Makes a rename in a directory durable.</param>
internal sealed class JournalKeyFile(string directory, Action<string> syncDirectory)
{
    internal string Path { get; } = System.IO.Path.Combine(directory, JournalKeys.FileName);

    internal bool Exists => File.Exists(Path);

    /// <exception cref="JournalException">The file is missing, readable by other users, or not valid.</exception>
    internal StoredKeys Read()
    {
        try
        {
            if ((File.GetUnixFileMode(Path) & ~(UnixFileMode.UserRead | UnixFileMode.UserWrite)) != UnixFileMode.None)
                throw new JournalException($"{Path} holds the journal's keys, but other users can read it: run chmod 600 on it, and assume that the keys are known");
            return JournalKeysJson.StoredKeys.Read(File.ReadAllBytes(Path)) is { Keys: { } keys } stored
                && keys.All(k => k is { Wrap: not null, Key: not null })
                ? stored : throw new JournalException($"{Path} is not a valid file of journal keys: restore it from a backup");
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new JournalException($"the journal is encrypted and the file with its keys, {Path}, cannot be read: {e.Message}. Restore the file from a backup; without it the journal cannot be opened", e);
        }
    }

    /// <exception cref="JournalException">The file could not be written, and the old one is still in use.</exception>
    internal void Replace(StoredKeys keys)
    {
        try
        {
            AtomicFile.Replace(Path, JournalKeysJson.StoredKeys.Write(keys), AtomicFile.OwnerOnly);
            syncDirectory(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new JournalException($"the file with the journal's keys, {Path}, could not be written: {e.Message}", e);
        }
    }
}

/// <summary>The JSON content of the journal's key file: its format number and the encryption keys.</summary>
internal sealed record StoredKeys(int Format, IReadOnlyList<StoredKey> Keys)
{
    public IReadOnlyList<StoredKey> Keys { get; init => field = value ?? []; } = Keys ?? [];
}

/// <summary>One numbered encryption key in the journal's key file.</summary>
/// <param name="Wrap">How the key is stored: <c>none</c>, as it is; <c>unlock</c>, encrypted with the swarm's unlock key.</param>
internal sealed record StoredKey(uint Number, DateTimeOffset Created, string Wrap, byte[] Key)
{
    public override string ToString() => $"journal key {Number}";
}

[JsonTypes(typeof(StoredKeys), Options = JsonOptions.Indent)]
internal static partial class JournalKeysJson;
