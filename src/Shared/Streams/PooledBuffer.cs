using System.Buffers;

namespace Orchestrator.Shared.Streams;

/// <summary>A pooled buffer that grows. What has been written to it can still be changed.</summary>
/// <remarks>The pool gets its arrays back cleared, because messages can hold secrets.</remarks>
internal sealed class PooledBuffer(int initialBytes = 512) : IBufferWriter<byte>, IDisposable
{
    private byte[] bytes = ArrayPool<byte>.Shared.Rent(initialBytes);
    private int written;

    internal Span<byte> Written => bytes.AsSpan(0, written);

    internal ReadOnlyMemory<byte> WrittenMemory => bytes.AsMemory(0, written);

    internal void Clear() => written = 0;

    public void Advance(int count) => written += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return bytes.AsMemory(written);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return bytes.AsSpan(written);
    }

    public void Dispose()
    {
        Replace([]);
        written = 0;
    }

    private void Reserve(int sizeHint)
    {
        var need = written + Math.Max(sizeHint, 1);
        if (need <= bytes.Length)
            return;
        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(need, bytes.Length * 2));
        Written.CopyTo(larger);
        Replace(larger);
    }

    private void Replace(byte[] next)
    {
        Written.Clear();
        ArrayPool<byte>.Shared.Return(bytes);
        bytes = next;
    }
}
