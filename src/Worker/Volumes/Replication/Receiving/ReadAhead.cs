using System.IO.Pipelines;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>Reads a stream into a bounded buffer on other threads, because receiving and decrypting take as long as writing.</summary>
internal sealed class ReadAhead : IAsyncDisposable
{
    private const int SegmentBytes = 64 << 10, MaxBytes = 2 << 20;

    private readonly Pipe pipe = new(new(
        pauseWriterThreshold: MaxBytes, resumeWriterThreshold: MaxBytes / 2, minimumSegmentSize: SegmentBytes,
        useSynchronizationContext: false));

    private readonly CancellationTokenSource ends = new();
    private readonly Task filling;

    internal ReadAhead(Stream source)
    {
        Stream = pipe.Reader.AsStream();
        filling = Task.Run(() => FillAsync(source, ends.Token), CancellationToken.None);
    }

    /// <summary>Has the source's bytes, and after them its end or its exception.</summary>
    internal Stream Stream { get; }

    /// <summary>Returns when nothing reads the source any more, so that its owner can close it.</summary>
    public async ValueTask DisposeAsync()
    {
        await ends.CancelAsync();
        await filling;
        ends.Dispose();
        await Stream.DisposeAsync();
    }

    private async Task FillAsync(Stream source, CancellationToken stop)
    {
        try
        {
            await source.CopyToAsync(pipe.Writer, stop);
            await pipe.Writer.CompleteAsync();
        }
        catch (Exception e)
        {
            await pipe.Writer.CompleteAsync(e);
        }
    }
}
