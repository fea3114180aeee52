namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>The chunks into which nodes divide a layer to exchange it. Every node divides it alike, because it knows the size.</summary>
/// <param name="Size">The layer's size in bytes.</param>
internal readonly record struct ChunkGrid(long Size)
{
    private const long MinChunkSize = 1 << 20;

    /// <summary>A node holds one chunk of each source in memory until it has checked it.</summary>
    private const long MaxChunkSize = 4 << 20;

    private const int Usual = 512;

    internal long Length => Math.Clamp(Size / Usual, MinChunkSize, MaxChunkSize);

    internal int Count => (int)((Size + Length - 1) / Length);

    internal long StartOf(int chunk) => chunk * Length;

    internal int LengthOf(int chunk) => (int)Math.Min(Length, Size - StartOf(chunk));

    /// <summary>Writes a set of chunks as hexadecimal digits, one bit a chunk.</summary>
    internal string Write(IEnumerable<int> chunks)
    {
        var bits = new byte[(Count + 7) / 8];
        foreach (var chunk in chunks)
            bits[chunk / 8] |= (byte)(1 << (chunk % 8));
        return Convert.ToHexStringLower(bits);
    }

    /// <summary>Reads what <see cref="Write"/> wrote; null: it is not a set of this layer's chunks.</summary>
    internal IReadOnlyList<int>? Read(string text)
    {
        var bits = new byte[(Count + 7) / 8];
        if (text.Length != bits.Length * 2 || Convert.FromHexString(text, bits, out _, out _) != System.Buffers.OperationStatus.Done)
            return null;
        return [.. Enumerable.Range(0, Count).Where(chunk => (bits[chunk / 8] & (1 << (chunk % 8))) != 0)];
    }
}
