namespace Orchestrator.Worker.Images.Sharing;

/// <summary>The chunks into which nodes divide a layer to exchange it. Every node divides it alike, because it knows the size.</summary>
/// <param name="Size">The layer's size in bytes.</param>
internal readonly record struct PieceGrid(long Size)
{
    private const long Shortest = 1 << 20;

    /// <summary>A node holds one chunk of each source in memory until it has checked it.</summary>
    private const long Longest = 4 << 20;

    private const int Usual = 512;

    internal long Length => Math.Clamp(Size / Usual, Shortest, Longest);

    internal int Count => (int)((Size + Length - 1) / Length);

    internal long StartOf(int piece) => piece * Length;

    internal int LengthOf(int piece) => (int)Math.Min(Length, Size - StartOf(piece));

    /// <summary>Writes a set of chunks as hexadecimal digits, one bit a chunk.</summary>
    internal string Write(IEnumerable<int> pieces)
    {
        var bits = new byte[(Count + 7) / 8];
        foreach (var piece in pieces)
            bits[piece / 8] |= (byte)(1 << (piece % 8));
        return Convert.ToHexStringLower(bits);
    }

    /// <summary>Reads what <see cref="Write"/> wrote; null: it is not a set of this layer's chunks.</summary>
    internal IReadOnlyList<int>? Read(string text)
    {
        var bits = new byte[(Count + 7) / 8];
        if (text.Length != bits.Length * 2 || Convert.FromHexString(text, bits, out _, out _) != System.Buffers.OperationStatus.Done)
            return null;
        return [.. Enumerable.Range(0, Count).Where(piece => (bits[piece / 8] & (1 << (piece % 8))) != 0)];
    }
}
