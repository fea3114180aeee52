using System.Buffers;
using System.IO.Pipelines;
using System.Net.WebSockets;
using Orchestrator.Shared.Http;

namespace Orchestrator.Dashboard;

/// <summary>Relays between a browser's WebSocket and a stream of the daemon, until either ends.</summary>
internal static class BrowserSocket
{
    private const int PieceSize = 32 << 10;

    /// <param name="first">A message before the output; empty: none.</param>
    /// <param name="keys">Receives what the browser sends; null: the input is discarded.</param>
    internal static async Task JoinAsync(HijackedConnection browser, ReadOnlyMemory<byte> first, Stream output, Stream? keys)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(browser.Stopping);
        var typing = TypeAsync(browser, keys, over);
        await ShowAsync(first, output, browser, over.Token);
        await over.CancelAsync();
        await typing;
    }

    /// <summary>The same for a response that this process writes.</summary>
    internal static async Task TellAsync(
        HijackedConnection browser, ReadOnlyMemory<byte> first, Func<PipeWriter, CancellationToken, Task> tell)
    {
        using var over = new CancellationTokenSource();
        var pipe = new Pipe();
        var telling = WriteAsync();
        await JoinAsync(browser, first, pipe.Reader.AsStream(), keys: null);
        await over.CancelAsync();
        await telling;

        async Task WriteAsync()
        {
            try
            {
                await tell(pipe.Writer, over.Token);
            }
            catch (OperationCanceledException) when (over.IsCancellationRequested)
            {
                // The browser has left.
            }
            finally
            {
                await pipe.Writer.CompleteAsync();
            }
        }
    }

    private static async Task ShowAsync(ReadOnlyMemory<byte> first, Stream output, HijackedConnection browser, CancellationToken stop)
    {
        var piece = ArrayPool<byte>.Shared.Rent(PieceSize);
        try
        {
            if (!first.IsEmpty)
                await browser.Output.WriteAsync(first, stop);
            while (await output.ReadAsync(piece, stop) is > 0 and var count)
                await browser.Output.WriteAsync(piece.AsMemory(0, count), stop);
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException or ObjectDisposedException or WebSocketException
            or NotSupportedException) // thrown by a stream whose WebSocket has been closed
        {
            // The browser has left, or the daemon's connection broke. Either ends the session, and the page begins another one.
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }

    private static async Task TypeAsync(HijackedConnection browser, Stream? keys, CancellationTokenSource over)
    {
        try
        {
            while (true)
            {
                var read = await browser.Input.ReadAsync(over.Token);
                foreach (var piece in read.Buffer)
                    await (keys ?? Stream.Null).WriteAsync(piece, over.Token);
                await (keys ?? Stream.Null).FlushAsync(over.Token);
                browser.Input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                    break;
            }

            await over.CancelAsync();
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The daemon's side has ended.
        }
    }
}
