using System.Buffers.Binary;
using System.Security.Cryptography;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage.Keys;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>A snapshot's row, decrypted: it says which chunks hold the state, or, in journals of format 1, has the state itself.</summary>
internal sealed record StoredSnapshot(SnapshotMeta Meta, long Series, long Length, ReadOnlyMemory<byte>? InlineState)
{
    /// <summary>The length of every chunk but the last.</summary>
    internal const int ChunkBytes = BufferedSnapshotReader.ChunkBytes;

    /// <summary>The key that decrypts the row. A row that is not encrypted needs none.</summary>
    internal uint Key { get; init; } = uint.MaxValue;

    internal int Chunks => InlineState is null ? (int)((Length + ChunkBytes - 1) / ChunkBytes) : 0;

    /// <summary>
    /// The row's payload: series, length, the chunks' length, and the members. The column with the members is for people to read.
    /// </summary>
    internal SnapshotRow Seal(JournalCipher seal)
    {
        var members = Meta.Membership.Encode();
        var plain = new byte[20 + members.Length];
        BinaryPrimitives.WriteInt64BigEndian(plain, Series);
        BinaryPrimitives.WriteInt64BigEndian(plain.AsSpan(8), Length);
        BinaryPrimitives.WriteInt32BigEndian(plain.AsSpan(16), ChunkBytes);
        members.CopyTo(plain.AsSpan(20));
        return new(
            Meta.Index, Meta.Term, MembershipText.Write(Meta.Membership), JournalManifest.SealedPrefix + JournalManifest.Chunks,
            seal.Seal(JournalManifest.Chunks, Meta.Index, Meta.Term, plain));
    }

    internal static StoredSnapshot FromRow(SnapshotRow row, JournalCipher seal, JournalDamage damage)
    {
        var manifest = JournalManifest.Clear(row.Manifest);
        if (manifest is not (JournalManifest.State or JournalManifest.Chunks))
            throw damage.Damaged($"snapshot {row.Index} is stored as '{row.Manifest}', which this version does not know");
        try
        {
            var meta = new SnapshotMeta(row.Index, row.Term, MembershipText.Read(row.Voters));
            var key = JournalManifest.IsSealed(row.Manifest) ? JournalCipher.KeyNumber(row.Payload) : uint.MaxValue;
            var payload = JournalManifest.IsSealed(row.Manifest) ? seal.Open(manifest, row.Index, row.Term, row.Payload) : row.Payload;
            if (manifest == JournalManifest.State)
                return new(meta, 0, payload.Length, payload) { Key = key };
            var members = payload.AsSpan(20);
            if (!members.SequenceEqual(meta.Membership.Encode()))
                throw damage.Damaged($"snapshot {row.Index} has other members than were written");
            if (BinaryPrimitives.ReadInt32BigEndian(payload.AsSpan(16)) is not ChunkBytes and var other)
                throw damage.Damaged($"snapshot {row.Index} is in pieces of {other} bytes, which this version does not read");
            return new(meta, BinaryPrimitives.ReadInt64BigEndian(payload), BinaryPrimitives.ReadInt64BigEndian(payload.AsSpan(8)), null)
            {
                Key = key,
            };
        }
        catch (Exception e) when (e is CryptographicException or FormatException or OverflowException or ArgumentOutOfRangeException)
        {
            throw damage.Damaged($"snapshot {row.Index} cannot be opened: {e.Message}", e);
        }
    }

    /// <summary>The first chunk that is not in the store, or null.</summary>
    internal int? MissingChunk(IReadOnlyList<ChunkRange> stored)
    {
        if (Chunks == 0)
            return null;
        var (_, from, to) = stored.FirstOrDefault(s => s.Series == Series);
        return from > 0 ? 0 : to < Chunks ? to : null;
    }

    /// <summary>Decrypts a chunk.</summary>
    internal ReadOnlyMemory<byte> Open(int number, byte[]? stored, JournalCipher seal, JournalDamage damage)
    {
        try
        {
            var bytes = seal.Open(JournalManifest.Chunk, (ulong)Series, (ulong)number, stored);
            if (bytes.Length != Math.Min(ChunkBytes, Length - ((long)number * ChunkBytes)))
                throw damage.Damaged($"piece {number} of snapshot {Meta.Index} has {bytes.Length} bytes");
            return bytes;
        }
        catch (CryptographicException e)
        {
            throw damage.Damaged($"piece {number} of snapshot {Meta.Index} cannot be opened: {e.Message}", e);
        }
    }
}
