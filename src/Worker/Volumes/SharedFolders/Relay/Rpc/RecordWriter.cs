using System.Threading.Channels;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

/// <summary>
/// Sends records without making their source wait, so a client that hangs is not taken for a server that does. The queue needs no bound,
/// because each call in it has a thread that waits for the reply.
/// </summary>
internal sealed class RecordWriter
{
    /// <summary>An idle writer sends on the caller's thread, which saves a wakeup for each record.</summary>
    private readonly Channel<RpcRecord> queue =
        Channel.CreateUnbounded<RpcRecord>(new() { SingleReader = true, AllowSynchronousContinuations = true });

    internal void Add(RpcRecord record) => queue.Writer.TryWrite(record);

    internal async Task RunAsync(Stream to, CancellationToken stop)
    {
        // A read that can be cancelled would continue on another thread.
        await using var ending = stop.Register(() => queue.Writer.TryComplete());
        while (await queue.Reader.WaitToReadAsync(CancellationToken.None) && queue.Reader.TryRead(out var record))
        {
            await to.WriteAsync(record.Bytes, stop);
            record.Recycle();
        }
    }
}
