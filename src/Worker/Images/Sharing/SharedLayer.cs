using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Sharing;

/// <summary>A layer that other nodes can get from this one, which may still be getting it itself. Any thread may use it.</summary>
/// <param name="filePath">The file with the chunks that are here.</param>
/// <param name="isComplete">All of them are.</param>
internal sealed class SharedLayer(ChunkGrid grid, string filePath, bool isComplete)
{
    private readonly Lock guard = new();
    private readonly bool[] here = [.. Enumerable.Repeat(isComplete, grid.Count)];
    private readonly int[] sent = new int[grid.Count];
    private readonly string?[] sums = new string?[grid.Count];
    private readonly Dictionary<string, long> nodes = new(StringComparer.Ordinal);
    private volatile string filePath = filePath;

    internal ChunkGrid Grid => grid;

    /// <summary>Whether this node has finished getting it, so that the file can be deleted as any content.</summary>
    internal bool IsComplete { get; private set; } = isComplete;

    /// <summary>The time of its last use.</summary>
    internal long LastUsed { get; set; }

    internal void Add(int chunk)
    {
        lock (guard)
            here[chunk] = true;
    }

    /// <summary>This node has all chunks, and has checked the whole.</summary>
    internal void Finish(string at)
    {
        filePath = at;
        IsComplete = true;
    }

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

    /// <summary>Opens the file; null: it is just being moved, or was deleted.</summary>
    internal SafeFileHandle? Open()
    {
        try
        {
            return File.OpenHandle(filePath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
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
        if (file is null || RandomAccess.Read(file, bytes, grid.StartOf(chunk)) != bytes.Length)
            return null;
        var sum = Digests.Compute(SHA256.HashData(bytes));
        lock (guard)
            return sums[chunk] = sum;
    }
}
