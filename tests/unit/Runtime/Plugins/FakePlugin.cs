using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Orchestrator.Tests.Unit.Runtime.Plugins;

/// <summary>A program that listens on a socket and speaks Docker's plugin protocol.</summary>
internal abstract class FakePlugin : IAsyncDisposable
{
    private WebApplication? app;

    /// <summary>Its recorded actions; without queries that change nothing.</summary>
    internal List<string> Done { get; } = [];

    /// <summary>The body of each method's last call.</summary>
    internal ConcurrentDictionary<string, string> Bodies { get; } = new(StringComparer.Ordinal);

    /// <summary>The error of each method that fails.</summary>
    internal Dictionary<string, string> Errors { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether it responds with <c>null</c> instead of an empty object.</summary>
    internal bool RespondsWithNull { get; set; }

    /// <param name="socket">Where it listens.</param>
    internal async Task ListenAsync(string socket)
    {
        File.Delete(socket);
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.ListenUnixSocket(socket));
        app = builder.Build();
        app.Run(RespondAsync);
        await app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (app is null)
            return;
        await app.StopAsync();
        await app.DisposeAsync();
    }

    /// <summary>Responds to a call. Null: it does not have the method. Only one call runs at a time.</summary>
    protected abstract JsonObject? Respond(string method, JsonObject request);

    private async Task RespondAsync(HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        var request = body.Length == 0 ? [] : JsonNode.Parse(body.ToArray())!.AsObject();
        var method = http.Request.Path.Value!.Split('.')[^1];
        Bodies[method] = Encoding.UTF8.GetString(body.ToArray()).Trim();
        JsonObject? response;
        lock (Done)
            response = Errors.TryGetValue(method, out var error) ? new() { ["Err"] = error } : Respond(method, request);
        http.Response.StatusCode = response is null ? 404 : response.ContainsKey("Err") ? 500 : 200;
        await http.Response.WriteAsync(RespondsWithNull && response is { Count: 0 } ? "null" : response?.ToJsonString() ?? "");
    }
}
