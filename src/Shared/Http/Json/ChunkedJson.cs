using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Http.Json;

/// <summary>One JSON value of a response. Its arrays are sent while they are written, so it takes the memory of one chunk.</summary>
public sealed class ChunkedJson : IDisposable
{
    private const int ChunkBytes = 32 << 10;

    private readonly HttpContext http;
    private readonly ApiVersion version;
    private readonly ArrayBufferWriter<byte> chunk = new();
    private bool hasSent;

    internal ChunkedJson(HttpContext http, ApiVersion version)
    {
        (this.http, this.version) = (http, version);
        Writer = new(chunk, ModelJson.Context.WriterOptions);
    }

    /// <summary>Writes the text around the arrays.</summary>
    public Utf8JsonWriter Writer { get; }

    /// <param name="member">The array's name in its object; null if it has none.</param>
    public async Task WriteArrayAsync<T>(string? member, IEnumerable<T> items)
    {
        var type = ResponseJson.For<T>(http, version);
        if (member is not null)
            Writer.WritePropertyName(member);
        Writer.WriteStartArray();
        foreach (var item in items)
        {
            type.Contract.Write(Writer, item);
            Writer.Flush();
            if (chunk.WrittenCount < ChunkBytes)
                continue;
            await SendAsync();
            await Task.Yield(); // a fast client never makes the write wait, and other work needs the thread too
        }

        Writer.WriteEndArray();
    }

    public void Dispose() => Writer.Dispose();

    /// <summary>Ends the response. One that fits into a chunk has a length.</summary>
    internal Task EndResponseAsync()
    {
        Writer.Flush();
        if (!hasSent)
            http.Response.ContentLength = chunk.WrittenCount;
        return SendAsync();
    }

    internal Task EndLineAsync()
    {
        Writer.Flush();
        chunk.Write("\r\n"u8);
        return SendAsync();
    }

    private async Task SendAsync()
    {
        hasSent = true;
        await http.Response.Body.WriteAsync(chunk.WrittenMemory, http.RequestAborted);
        chunk.ResetWrittenCount();
    }
}
