using System.Security.Cryptography;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>A layer that other nodes can get from this one, which may still be getting it itself. Any thread may use it.</summary>
/// <param name="partialPath">The file with the chunks that are here; null: the store has the whole layer.</param>
internal sealed class SharedLayer(ChunkGrid grid, BlobStore blobs, string digest, string? partialPath)
{
    private readonly Lock guard = new();
    private readonly bool[] here = [.. Enumerable.Repeat(partialPath is null, grid.Count)];
    private readonly int[] sent = new int[grid.Count];
    private readonly string?[] sums = new string?[grid.Count];
    private readonly Dictionary<string, long> nodes = new(StringComparer.Ordinal);
    private volatile string? partialPath = partialPath;

    internal ChunkGrid Grid => grid;

    /// <summary>Whether this node has finished getting it, so that the file can be deleted as any content.</summary>
    internal bool IsComplete => partialPath is null;

    /// <summary>The time of its last use.</summary>
    internal long LastUsed { get; set; }

    internal void Add(int chunk)
    {
        lock (guard)
            here[chunk] = true;
    }

    /// <summary>This node has all chunks, and has checked the whole.</summary>
    internal void Finish() => partialPath = null;

    /// <summary>Chooses the chunk to send to a node, and counts it as sent; null: none of them is here.</summary>
    internal int? Choose(IReadOnlyList<int> wanted)
    {
        lock (guard)
        {
            if (SendPlan.ChooseChunk(wanted, here, sent) is not { } chunk)
                return null;
            sent[chunk]++;
            return chunk;
        }
    }

    /// <summary>Records that a node gets this layer. Returns the others that did so since the given time.</summary>
    internal IReadOnlyList<string> RegisterPeer(string node, long now, long since)
    {
        lock (guard)
        {
            nodes[node] = now;
            foreach (var gone in nodes.Where(n => n.Value < since).Select(n => n.Key).ToList())
                nodes.Remove(gone);
            return [.. nodes.Keys];
        }
    }

    /// <summary>Opens the layer; null: it is just being moved, or was deleted.</summary>
    internal Stream? Open()
    {
        try
        {
            return partialPath is { } path
                ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0)
                : blobs.TryOpen(digest);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>The checksum of a chunk, by which another node checks what a third one sent; null: the chunk is not here.</summary>
    internal string? SumOf(int chunk)
    {
        lock (guard)
        {
            if (!here[chunk] || sums[chunk] is not null)
                return sums[chunk];
        }

        using var file = Open();
        var bytes = new byte[grid.LengthOf(chunk)];
        file?.Position = grid.StartOf(chunk);
        if (file?.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) != bytes.Length)
            return null;
        var sum = Digests.Compute(SHA256.HashData(bytes));
        lock (guard)
            return sums[chunk] = sum;
    }
}
