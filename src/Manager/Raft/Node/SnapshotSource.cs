using System.Security.Cryptography;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Reads the chunks of the snapshot that is sent to one peer. It keeps to the snapshot that it began with until the log begins after a
/// later one.
/// </summary>
internal sealed class SnapshotSource(IJournal journal, int chunkBytes)
{
    private ISnapshotReader? reader;
    private IncrementalHash? hash;
    private long hashed;
    private byte[]? digest;

    internal async Task<Message> FillAsync(Message ask, CancellationToken stop)
    {
        if (reader is null || (ask.Offset == 0 && reader.Meta.Index < ask.Snapshot!.Index))
        {
            await CloseAsync();
            reader = await journal.OpenSnapshotAsync(stop)
                ?? throw new JournalException($"the log begins after a snapshot {ask.Snapshot!.Index}, but none is stored");
            (hash, hashed, digest) = (IncrementalHash.CreateHash(HashAlgorithmName.SHA256), 0, null);
        }

        var chunk = await ReadAsync(ask.Offset, stop);
        return ask with
        {
            Snapshot = reader.Meta,
            Length = reader.Length,
            SnapshotData = chunk,
            Digest = ask.Offset + chunk.Length == reader.Length ? await DigestAsync(stop) : default(ReadOnlyMemory<byte>),
        };
    }

    internal async Task CloseAsync()
    {
        if (reader is not null)
            await reader.DisposeAsync();
        hash?.Dispose();
        (reader, hash) = (null, null);
    }

    private async Task<ReadOnlyMemory<byte>> ReadAsync(long offset, CancellationToken stop)
    {
        var length = (int)Math.Clamp(reader!.Length - offset, 0, chunkBytes);
        var bytes = await reader.ReadAsync(offset, stop);
        if (bytes.Length < length)
        {
            var gathered = new byte[length];
            for (var filled = 0; ;)
            {
                var count = Math.Min(bytes.Length, length - filled);
                bytes[..count].CopyTo(gathered.AsMemory(filled));
                filled += count;
                if (filled == length)
                    break;
                bytes = await reader.ReadAsync(offset + filled, stop);
            }

            bytes = gathered;
        }

        var chunk = bytes[..length];
        if (offset == hashed && digest is null)
        {
            hash!.AppendData(chunk.Span);
            hashed += length;
        }

        return chunk;
    }

    /// <summary>The digest of the whole snapshot, including parts that the peer had already and was not sent.</summary>
    private async Task<ReadOnlyMemory<byte>> DigestAsync(CancellationToken stop)
    {
        while (digest is null && hashed < reader!.Length)
            await ReadAsync(hashed, stop);
        return digest ??= hash!.GetHashAndReset();
    }
}
