using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Listening;

/// <summary>
/// A client's connection below TLS. Unlike the framework's streams over pipes, it allocates nothing for a read that waits, and sends the
/// records of a response together, at the flush.
/// </summary>
internal sealed class RecordStream(IDuplexPipe transport) : AsyncForwardStream
{
    private readonly PipeReader input = transport.Input;
    private readonly PipeWriter output = transport.Output;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var received = (await input.ReadAsync(cancellationToken)).Buffer;
        var taken = received.Slice(0, Math.Min(received.Length, buffer.Length));
        var count = (int)taken.Length;
        taken.CopyTo(buffer.Span);
        input.AdvanceTo(taken.End);
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        output.Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override async Task FlushAsync(CancellationToken cancellationToken) => await output.FlushAsync(cancellationToken);
}
