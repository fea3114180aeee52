using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Sharing;

/// <summary>A layer that other nodes can get from this one, which may still be getting it itself. Any thread may use it.</summary>
/// <param name="place">The file with the chunks that are here.</param>
/// <param name="isWhole">All of them are.</param>
internal sealed class SharedLayer(PieceGrid grid, string place, bool isWhole)
{
    private readonly Lock guard = new();
    private readonly bool[] here = [.. Enumerable.Repeat(isWhole, grid.Count)];
    private readonly int[] sent = new int[grid.Count];
    private readonly string?[] sums = new string?[grid.Count];
    private readonly Dictionary<string, long> nodes = new(StringComparer.Ordinal);
    private volatile string place = place;

    internal PieceGrid Grid => grid;

    /// <summary>Whether this node has finished getting it, so that the file can be deleted as any content.</summary>
    internal bool IsWhole { get; private set; } = isWhole;

    /// <summary>The time of its last use.</summary>
    internal long Touched { get; set; }

    internal void Add(int piece)
    {
        lock (guard)
            here[piece] = true;
    }

    /// <summary>This node has all chunks, and has checked the whole.</summary>
    internal void Finish(string at)
    {
        place = at;
        IsWhole = true;
    }

    /// <summary>Chooses the chunk to send to a node, and counts it as sent; null: none of them is here.</summary>
    internal int? Choose(IReadOnlyList<int> wanted)
    {
        lock (guard)
        {
            if (SendPlan.Piece(wanted, here, sent) is not { } piece)
                return null;
            sent[piece]++;
            return piece;
        }
    }

    /// <summary>Records that a node gets this layer. Returns the others that did so since the given time.</summary>
    internal IReadOnlyList<string> Meet(string node, long now, long since)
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
            return File.OpenHandle(place, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>The checksum of a chunk, by which another node checks what a third one sent; null: the chunk is not here.</summary>
    internal string? SumOf(int piece)
    {
        lock (guard)
        {
            if (!here[piece] || sums[piece] is not null)
                return sums[piece];
        }

        using var file = Open();
        var bytes = new byte[grid.LengthOf(piece)];
        if (file is null || RandomAccess.Read(file, bytes, grid.StartOf(piece)) != bytes.Length)
            return null;
        var sum = Digests.Of(SHA256.HashData(bytes));
        lock (guard)
            return sums[piece] = sum;
    }
}
