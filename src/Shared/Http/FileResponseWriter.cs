using Microsoft.AspNetCore.Http;

namespace Orchestrator.Shared.Http;

/// <summary>Sends files to clients.</summary>
public static class FileResponseWriter
{
    /// <summary>The number of bytes that are read and sent at a time.</summary>
    private const int ChunkSize = 256 * 1024;

    /// <summary>
    /// Sends a part of a file. It is read straight into the server's buffers, on this thread: an asynchronous read would only wait on
    /// another one. The head of the response has to be complete, with its content length.
    /// </summary>
    /// <param name="end">The position after the last byte.</param>
    /// <exception cref="EndOfStreamException">The file is shorter.</exception>
    public static async Task SendAsync(this HttpResponse response, Stream file, long from, long end, CancellationToken stop)
    {
        await response.StartAsync(stop);
        var body = response.BodyWriter;
        file.Position = from;
        while (from < end)
        {
            var buffer = body.GetMemory((int)Math.Min(ChunkSize, end - from));
            var read = file.Read(buffer.Span[..(int)Math.Min(buffer.Length, end - from)]);
            if (read == 0)
                throw new EndOfStreamException($"the file ends at byte {from}, before byte {end}");
            body.Advance(read);
            from += read;
            await body.FlushAsync(stop);
        }
    }
}
