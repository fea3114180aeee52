using System.Buffers;
using System.IO.Pipelines;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>The meaning of an EOF from the client.</summary>
internal enum ClientEofMode
{
    /// <summary>The client has disconnected, so the call ends on the node, too.</summary>
    Disconnects,

    /// <summary>The program's input has ended. Its output goes on.</summary>
    EndsInput,
}

/// <summary>
/// Joins a client's connection and a connection to a node: copies bytes in both directions as they come. It holds only the bytes of one
/// read, and a slow reader slows down the sender.
/// </summary>
internal sealed class Splice(HijackedConnection client, HalfCloseTlsStream node, ClientEofMode end)
{
    private const int ChunkSize = 32 << 10;

    /// <summary>The reason why the node's connection broke; null if it did not.</summary>
    internal string? Error { get; private set; }

    /// <summary>Returns when the node has finished, or when either side is gone. True if the node sent anything.</summary>
    internal async Task<bool> RunAsync(CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop, client.Stopping);
        var taking = CopyToNodeAsync(over);
        var any = await CopyToClientAsync(over);
        over.Cancel();
        client.Input.CancelPendingRead();
        await taking;
        return any;
    }

    /// <summary>Copies from the node to the client, until the node ends.</summary>
    private async Task<bool> CopyToClientAsync(CancellationTokenSource over)
    {
        var chunk = ArrayPool<byte>.Shared.Rent(ChunkSize);
        var any = false;
        try
        {
            while (await node.ReadAsync(chunk.AsMemory(0, ChunkSize), over.Token) is var count and > 0)
            {
                any = true;
                if ((await client.Output.WriteAsync(chunk.AsMemory(0, count), over.Token)).IsCompleted)
                    break;
            }
        }
        catch (OperationCanceledException)
        {
            // The client has disconnected, or this node stops.
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            Error = gone.GetBaseException().Message; // the client's connection will end, too
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }

        return any;
    }

    /// <summary>Copies from the client to the node, until the client ends.</summary>
    private async Task CopyToNodeAsync(CancellationTokenSource over)
    {
        try
        {
            while (await ReadAsync(over) is { IsCanceled: false } read)
            {
                foreach (var chunk in read.Buffer)
                    await node.WriteAsync(chunk, over.Token);
                client.Input.AdvanceTo(read.Buffer.End);
                if (!read.IsCompleted)
                    continue;
                if (end == ClientEofMode.Disconnects)
                    over.Cancel();
                else
                    await node.EndWritesAsync(); // closes only this direction of the TLS connection: the node can still answer
                return;
            }
        }
        catch (Exception done) when (done is OperationCanceledException or IOException or InvalidOperationException
            or ObjectDisposedException)
        {
            // The node has finished or has closed its input. Its response still comes in the other direction.
        }
    }

    /// <summary>Reads from the client; null if its connection broke.</summary>
    private async Task<ReadResult?> ReadAsync(CancellationTokenSource over)
    {
        try
        {
            return await client.Input.ReadAsync(over.Token);
        }
        catch (IOException)
        {
            over.Cancel();
            return null;
        }
    }
}
