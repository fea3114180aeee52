using System.Buffers;

namespace Orchestrator.Proxy.Tcp;

/// <summary>
/// The memory for the reads of one direction. After a small read the next one waits with a small buffer, which saves it a system call.
/// After a large one it waits without any, so an idle connection holds little whatever its last message was.
/// </summary>
internal sealed class RelayBuffer : IDisposable
{
    /// <summary>A PROXY header fits.</summary>
    private const int SmallBytes = 4 << 10;

    private const int LargeBytes = 128 << 10;

    private byte[]? bytes;

    /// <summary>The caller has to wait for data with an empty read before it uses <see cref="Bytes"/>.</summary>
    internal bool IsLarge { get; private set; }

    internal byte[] Bytes => bytes ??= ArrayPool<byte>.Shared.Rent(IsLarge ? LargeBytes : SmallBytes);

    /// <summary>Chooses the size for the next read by the last one, whose bytes are lost.</summary>
    internal void Adapt(int lastRead)
    {
        if (IsLarge || lastRead >= SmallBytes)
            Dispose();
        IsLarge = lastRead >= SmallBytes;
    }

    /// <summary>No read may be pending.</summary>
    public void Dispose()
    {
        if (bytes is not null)
            ArrayPool<byte>.Shared.Return(bytes);
        bytes = null;
    }
}
