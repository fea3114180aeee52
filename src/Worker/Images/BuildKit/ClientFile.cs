using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// A file on the client that is written through its session. Disposing it waits until the client has stored everything. After the call has
/// failed, writing throws the reason.
/// </summary>
internal sealed class ClientFile : AsyncForwardStream
{
    private const int MaxBytes = 1 << 20; // in one message

    private readonly Pipe pipe = new(new(pauseWriterThreshold: 4 * MaxBytes, resumeWriterThreshold: 2 * MaxBytes));
    private readonly Stream into;
    private readonly Task sending;

    private bool isSent;

    /// <param name="call">Sends the parts of the file. The client sends no response; the call ends when it has closed the file.</param>
    internal ClientFile(Func<IAsyncEnumerable<Chunk>, IAsyncEnumerable<Chunk>> call, CancellationToken stop)
    {
        into = pipe.Writer.AsStream();
        sending = SendAsync(call, stop);
    }

    public override bool CanWrite => true;

    public override void Write(ReadOnlySpan<byte> buffer) => into.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) => into.Write(buffer, offset, count);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        into.WriteAsync(buffer, cancellationToken);

    public override async ValueTask DisposeAsync()
    {
        await pipe.Writer.CompleteAsync();
        await sending;
        await base.DisposeAsync();
    }

    private async Task SendAsync(Func<IAsyncEnumerable<Chunk>, IAsyncEnumerable<Chunk>> call, CancellationToken stop)
    {
        Exception? failure = null;
        try
        {
            await foreach (var _ in call(ChunksAsync(stop)))
            {
            }
            if (!isSent)
                throw new IOException("the client closed its file before everything was written");
        }
        catch (Exception e)
        {
            failure = e;
            throw;
        }
        finally
        {
            await pipe.Reader.CompleteAsync(failure); // the next write throws it, also one that waits for the reader
        }
    }

    private async IAsyncEnumerable<Chunk> ChunksAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        while (true)
        {
            var read = await pipe.Reader.ReadAsync(stop);
            var length = Math.Min(read.Buffer.Length, MaxBytes);
            if (length == 0 && read.IsCompleted)
            {
                isSent = true;
                yield break;
            }
            var part = read.Buffer.Slice(0, length);
            var bytes = part.ToArray();
            pipe.Reader.AdvanceTo(part.End);
            yield return new() { Data = UnsafeByteOperations.UnsafeWrap(bytes) };
        }
    }
}
