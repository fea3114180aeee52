using System.Buffers;

namespace Orchestrator.Shim.Logs;

/// <summary>
/// Buffers lines for a disk that is slower than the container (<c>mode=non-blocking</c>), and refuses lines that do not fit.
/// </summary>
internal sealed class LogBuffer : IDisposable
{
    internal delegate void Writer(ReadOnlySpan<byte> lines);

    private readonly long maxBytes;
    private readonly Writer write;
    private readonly Lock gate = new();
    private readonly SemaphoreSlim waiting = new(0, 1);
    private readonly Task draining;
    private ArrayBufferWriter<byte> filling = new();
    private ArrayBufferWriter<byte> emptying = new();
    private bool closed;

    internal LogBuffer(long maxBytes, Writer write)
    {
        this.maxBytes = maxBytes;
        this.write = write;
        draining = Task.Run(DrainAsync);
    }

    /// <summary>
    /// Adds lines. False: the buffer is full, and the lines were not added. An empty buffer accepts lines of any length, as in Docker.
    /// </summary>
    internal bool TryAdd(ReadOnlySpan<byte> lines)
    {
        lock (gate)
        {
            if (filling.WrittenCount > 0 && filling.WrittenCount + lines.Length > maxBytes)
                return false;
            filling.Write(lines);
            if (waiting.CurrentCount == 0)
                waiting.Release();
            return true;
        }
    }

    /// <summary>Writes the remaining lines and ends.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            closed = true;
            if (waiting.CurrentCount == 0)
                waiting.Release();
        }
        draining.GetAwaiter().GetResult();
        waiting.Dispose();
    }

    private async Task DrainAsync()
    {
        while (true)
        {
            await waiting.WaitAsync();
            bool last;
            lock (gate)
            {
                (filling, emptying) = (emptying, filling);
                last = closed;
            }
            write(emptying.WrittenSpan);
            emptying.ResetWrittenCount();
            if (last)
                return;
        }
    }
}
