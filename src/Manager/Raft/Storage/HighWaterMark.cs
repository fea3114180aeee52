using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// The number of acknowledged transactions, in a file beside the journal (<c>journal.tip</c>). It is written after each transaction,
/// without waiting for the disk. A store with fewer transactions has lost acknowledged writes. The store itself cannot show that: a
/// write-ahead log that is damaged near its end looks like one with an unfinished last write, and a server that was restored from a backup
/// looks intact.
/// </summary>
/// <remarks>After a power failure the file may be some seconds behind, never ahead. An unreadable file is ignored.</remarks>
internal sealed class HighWaterMark : IDisposable
{
    internal const string FileName = "journal.tip";
    private const int NumberAt = 8;
    private const int CheckAt = 16;
    private const int Bytes = 32;
    private readonly byte[] owner;
    private readonly SafeFileHandle file;

    internal HighWaterMark(string directory, string persistenceId)
    {
        owner = Encoding.UTF8.GetBytes(persistenceId);
        file = File.OpenHandle(Path.Combine(directory, FileName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
    }

    /// <summary>Returns zero if the number is not known.</summary>
    internal ulong Read()
    {
        Span<byte> stored = stackalloc byte[Bytes];
        Span<byte> expected = stackalloc byte[Bytes];
        if (RandomAccess.Read(file, stored, 0) != Bytes)
            return 0;
        var writes = BinaryPrimitives.ReadUInt64BigEndian(stored[NumberAt..]);
        Encode(writes, expected);
        return stored.SequenceEqual(expected) ? writes : 0;
    }

    internal void Write(ulong writes)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        Encode(writes, bytes);
        RandomAccess.Write(file, bytes, 0);
    }

    public void Dispose() => file.Dispose();

    private void Encode(ulong writes, Span<byte> into)
    {
        "orch-tip"u8.CopyTo(into);
        BinaryPrimitives.WriteUInt64BigEndian(into[NumberAt..], writes);
        Span<byte> all = stackalloc byte[CheckAt + owner.Length];
        into[..CheckAt].CopyTo(all);
        owner.CopyTo(all[CheckAt..]);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(all, hash);
        hash[..(Bytes - CheckAt)].CopyTo(into[CheckAt..]);
    }
}
