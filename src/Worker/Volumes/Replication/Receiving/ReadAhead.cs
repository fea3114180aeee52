using System.IO.Pipelines;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>Reads a stream into a bounded buffer on other threads, because receiving and decrypting take as long as writing.</summary>
internal sealed class ReadAhead : IDisposable
{
    private const int SegmentBytes = 64 << 10, MaxBytes = 2 << 20;

    private readonly Pipe pipe = new(new(
        pauseWriterThreshold: MaxBytes, resumeWriterThreshold: MaxBytes / 2, minimumSegmentSize: SegmentBytes,
        useSynchronizationContext: false));

    private readonly CancellationTokenSource ends = new();

    internal ReadAhead(Stream source)
    {
        Stream = pipe.Reader.AsStream();
        var stop = ends.Token;
        _ = Task.Run(() => FillAsync(source, stop), CancellationToken.None);
    }

    /// <summary>Has the source's bytes, and after them its end or its exception.</summary>
    internal Stream Stream { get; }

    /// <summary>Cancels the pending read, and does not wait for a source that ignores that.</summary>
    public void Dispose()
    {
        ends.Cancel();
        ends.Dispose();
        Stream.Dispose();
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
