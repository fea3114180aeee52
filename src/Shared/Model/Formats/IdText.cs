using static System.Buffers.Binary.BinaryPrimitives;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>
/// Writes random bytes as an identifier's text. The caller supplies the randomness, so that plans and Apply can be replayed.
/// </summary>
public static class IdText
{
    private const string Base36 = "0123456789abcdefghijklmnopqrstuvwxyz";

    /// <summary>
    /// The length of a cluster object's identifier: 25 digits of base 36 hold 129 bits, as in swarmkit's identity package.
    /// </summary>
    public const int ClusterLength = 25;

    /// <summary>Writes 25 base-36 digits from at least 17 random bytes.</summary>
    public static string Cluster(ReadOnlySpan<byte> random)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(random.Length, 17);
        // A long division of the little-endian number for each digit.
        Span<ulong> words =
        [
            random[16], ReadUInt32LittleEndian(random[12..]), ReadUInt32LittleEndian(random[8..]), ReadUInt32LittleEndian(random[4..]),
            ReadUInt32LittleEndian(random),
        ];
        Span<char> text = stackalloc char[ClusterLength];
        for (var i = ClusterLength - 1; i >= 0; i--)
        {
            var remainder = 0UL;
            foreach (ref var word in words)
                (word, remainder) = Math.DivRem((remainder << 32) | word, 36);
            text[i] = Base36[(int)remainder];
        }

        return new string(text);
    }

    /// <summary>Writes 64 hex digits from 32 random bytes: containers and networks of one host.</summary>
    public static string Host(ReadOnlySpan<byte> random)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(random.Length, 32);
        return Convert.ToHexStringLower(random);
    }
}
