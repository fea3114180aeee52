using System.Buffers;

namespace Orchestrator.Proxy.Tcp;

/// <summary>
/// The memory for the reads of one direction. It is large only while reads fill the small one, so the many connections that wait between
/// small messages hold little.
/// </summary>
internal sealed class RelayBuffer : IDisposable
{
    /// <summary>A PROXY header fits.</summary>
    private const int SmallBytes = 4 << 10;

    private const int LargeBytes = 128 << 10;

    internal byte[] Bytes { get; private set; } = ArrayPool<byte>.Shared.Rent(SmallBytes);

    /// <summary>Chooses the size for the next read by the last one, whose bytes are lost.</summary>
    internal void Adapt(int lastRead)
    {
        var wanted = lastRead >= SmallBytes ? LargeBytes : SmallBytes;
        if (Bytes.Length == wanted)
            return;
        ArrayPool<byte>.Shared.Return(Bytes);
        Bytes = ArrayPool<byte>.Shared.Rent(wanted);
    }

    /// <summary>No read may be pending.</summary>
    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(Bytes);
        Bytes = [];
    }
}
