using System.Buffers;
using System.Net.WebSockets;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Dashboard;

/// <summary>Relays between a browser's WebSocket and a stream of the daemon, until either ends.</summary>
internal static class BrowserSocket
{
    private const int ChunkSize = 32 << 10;

    /// <param name="first">A message before the output; empty: none.</param>
    /// <param name="keys">Receives what the browser sends; null: the input is discarded.</param>
    internal static async Task RelayAsync(HijackedConnection browser, ReadOnlyMemory<byte> first, Stream output, Stream? keys)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(browser.Stopping);
        var typing = CopyInputAsync(browser, keys, over);
        await CopyOutputAsync(first, output, browser, over.Token);
        await over.CancelAsync();
        await typing;
    }

    private static async Task CopyOutputAsync(ReadOnlyMemory<byte> first, Stream output, HijackedConnection browser, CancellationToken stop)
    {
        var chunk = ArrayPool<byte>.Shared.Rent(ChunkSize);
        try
        {
            if (!first.IsEmpty)
                await browser.Output.WriteAsync(first, stop);
            while (await output.ReadAsync(chunk, stop) is > 0 and var count)
                await browser.Output.WriteAsync(chunk.AsMemory(0, count), stop);
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException or ObjectDisposedException or WebSocketException)
        {
            // The browser has left, or the daemon's connection broke. Either ends the session, and the page begins another one.
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }

    private static async Task CopyInputAsync(HijackedConnection browser, Stream? keys, CancellationTokenSource over)
    {
        try
        {
            while (true)
            {
                var read = await browser.Input.ReadAsync(over.Token);
                foreach (var chunk in read.Buffer)
                    await (keys ?? Stream.Null).WriteAsync(chunk, over.Token);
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
