using System.Buffers;
using Microsoft.AspNetCore.Connections.Features;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>
/// The buffers of connections that were made in this process. Kestrel passes the input of HTTP/2 to another thread one block at a time,
/// and with its usual blocks of 4 KiB that costs more than all other work on an upload.
/// </summary>
internal sealed class LargeBlockPool : MemoryPool<byte>, IMemoryPoolFeature
{
    /// <summary>The next larger arrays of the shared pool are large objects.</summary>
    internal const int BlockBytes = 64 << 10;

    private LargeBlockPool()
    {
    }

    public override int MaxBufferSize => Shared.MaxBufferSize;

    public MemoryPool<byte> MemoryPool => this;

    internal static LargeBlockPool Instance { get; } = new();

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => Shared.Rent(Math.Max(minBufferSize, BlockBytes));

    protected override void Dispose(bool disposing)
    {
        // The blocks belong to the shared pool.
    }
}
