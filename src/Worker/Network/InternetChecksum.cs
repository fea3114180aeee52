using System.Buffers.Binary;

namespace Orchestrator.Worker.Network;

/// <summary>RFC 1071.</summary>
internal static class InternetChecksum
{
    /// <param name="bytes">An even number of them.</param>
    internal static ushort Compute(ReadOnlySpan<byte> bytes)
    {
        var sum = 0;
        for (var at = 0; at < bytes.Length; at += 2)
            sum += BinaryPrimitives.ReadUInt16BigEndian(bytes[at..]);
        while (sum > ushort.MaxValue)
            sum = (sum & ushort.MaxValue) + (sum >> 16);
        return (ushort)~sum;
    }
}
