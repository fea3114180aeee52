using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>Counts the bytes that pass through it. Closing it does not close the inner stream.</summary>
/// <param name="progress">Receives the count after each chunk.</param>
internal sealed class CountingStream(Stream inner, IProgress<long>? progress = null) : AsyncForwardStream
{
    internal long Count { get; private set; }

    public override bool CanRead => inner.CanRead;

    public override bool CanWrite => inner.CanWrite;

    public override long Position
    {
        get => Count;
        set => throw new NotSupportedException();
    }

    public override int Read(Span<byte> buffer)
    {
        var read = inner.Read(buffer);
        Pass(read);
        return read;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = await inner.ReadAsync(buffer, cancellationToken);
        Pass(read);
        return read;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        inner.Write(buffer);
        Pass(buffer.Length);
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await inner.WriteAsync(buffer, cancellationToken);
        Pass(buffer.Length);
    }

    public override void Flush() => inner.Flush();

    private void Pass(int bytes)
    {
        Count += bytes;
        progress?.Report(Count);
    }
}
