using System.Buffers;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Http.Json;

/// <summary>A streamed response: one JSON value a line, each sent at once.</summary>
public sealed class JsonLines
{
    private readonly HttpContext http;
    private readonly ApiVersion version;

    private JsonLines(HttpContext http, ApiVersion version) => (this.http, this.version) = (http, version);

    /// <summary>Sends status and headers, so that a client sees the stream open before its first line.</summary>
    internal static async Task<JsonLines> StartAsync(HttpContext http, ApiVersion version)
    {
        http.Response.StatusCode = StatusCodes.Status200OK;
        http.Response.ContentType = "application/json";
        await http.Response.StartAsync(http.RequestAborted);
        await http.Response.BodyWriter.FlushAsync(http.RequestAborted);
        return new(http, version);
    }

    public Task WriteAsync<T>(T value, CancellationToken stop) => WriteAsync(value, ResponseJson.For<T>(http, version), stop);

    /// <summary>
    /// Sends a line in many writes, so that it is never in memory as a whole. Only for clients that look for the line's end.
    /// </summary>
    public async Task StreamAsync(Func<ChunkedJson, Task> write, CancellationToken stop)
    {
        using var json = new ChunkedJson(http, version);
        await write(json);
        await json.EndLineAsync();
        await http.Response.Body.FlushAsync(stop);
    }

    /// <summary>Sends value and line end in one write: some clients take every chunk of the response for one whole message.</summary>
    public async Task WriteAsync<T>(T value, JsonType<T> type, CancellationToken stop)
    {
        var line = new ArrayBufferWriter<byte>();
        type.Write(value, line);
        line.Write("\r\n"u8);
        await http.Response.Body.WriteAsync(line.WrittenMemory, stop);
        await http.Response.Body.FlushAsync(stop);
    }
}
