using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Orchestrator.Shared.Http.Json;

/// <summary>A response that is one JSON array. A long one is sent while it is written, so it takes the memory of one chunk.</summary>
internal static class JsonList
{
    /// <summary>A shorter response is sent at once, with its length.</summary>
    internal const int ChunkBytes = 32 << 10;

    internal static async Task WriteAsync<T>(HttpContext http, IEnumerable<T> items, JsonTypeInfo<T> type)
    {
        var (response, stop) = (http.Response, http.RequestAborted);
        (response.StatusCode, response.ContentType) = (StatusCodes.Status200OK, "application/json");
        var chunk = new ArrayBufferWriter<byte>();
        await using var writer = new Utf8JsonWriter(chunk, new JsonWriterOptions { Encoder = type.Options.Encoder, SkipValidation = true });
        var isChunked = false;
        writer.WriteStartArray();
        foreach (var item in items)
        {
            JsonSerializer.Serialize(writer, item, type); // flushes the writer
            if (chunk.WrittenCount < ChunkBytes)
                continue;
            isChunked = true;
            await response.Body.WriteAsync(chunk.WrittenMemory, stop);
            chunk.ResetWrittenCount();
            await Task.Yield(); // a fast client never makes the write wait, and other work needs the thread too
        }

        writer.WriteEndArray();
        await writer.FlushAsync(stop);
        if (!isChunked)
            response.ContentLength = chunk.WrittenCount;
        await response.Body.WriteAsync(chunk.WrittenMemory, stop);
    }
}
