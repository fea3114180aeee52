using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Integration.Rpc;

/// <summary>
/// Nodes of release 0.1.0 in the same cluster. They frame their messages themselves, say <c>application/grpc+json</c>, and send a status
/// always after the response's headers; what they write and read stands here as it left them.
/// </summary>
[Trait("Unprivileged", "true")]
public sealed class FormerNodeTests
{
    private const string Message = """{"text":"hello","count":41}""";
    private const string Refusal = "kein Dienst %C2%ABweb%C2%BB %E2%80%94 100%25";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_former_node_gets_responses_that_it_can_read()
    {
        await using var host = await RpcHost.StartAsync(EchoService.Server());
        using var http = new HttpMessageInvoker(
            new SocketsHttpHandler { ConnectCallback = (_, stop) => host.Client.Connect(stop), UseProxy = false });

        using var response = await CallAsync(http, "Unary", Frame(Message));
        var heard = await response.Content.ReadAsByteArrayAsync(Stop);
        Assert.Equal(Frame("""{"text":"hello, eve","count":42}"""), heard);
        Assert.Equal("0", response.TrailingHeaders.GetValues("grpc-status").Single());

        using var stream = await CallAsync(http, "Talk", [.. Frame(Message), .. Frame("""{"text":"last","count":1}""")]);
        heard = await stream.Content.ReadAsByteArrayAsync(Stop);
        Assert.Equal([.. Frame("""{"text":"hello","count":82}"""), .. Frame("""{"text":"last","count":2}""")], heard);
        Assert.Equal("0", stream.TrailingHeaders.GetValues("grpc-status").Single());

        using var refused = await CallAsync(http, "Unary", Frame("""{"text":"refuse","count":0}"""));
        Assert.Empty(await refused.Content.ReadAsByteArrayAsync(Stop));
        HttpHeaders status = refused.Headers.Contains("grpc-status") ? refused.Headers : refused.TrailingHeaders; // it looks at both
        Assert.Equal(("5", Refusal), (status.GetValues("grpc-status").Single(), status.GetValues("grpc-message").Single()));
        Assert.Equal("10.0.0.1:2377", status.GetValues("orch-leader").Single());
    }

    [Fact]
    public async Task A_former_node_is_called_and_its_responses_and_refusals_are_read()
    {
        await using var host = await StartAsync();
        using var channel = new RpcChannel(new() { Connect = RpcConnects.Tcp(host.Address) });

        Assert.Equal(new EchoMessage("hello", 41),
            await channel.CallAsync(EchoService.Unary, new("hello", 41), new() { Timeout = TimeSpan.FromMinutes(5) }, Stop));
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => channel.CallAsync(EchoService.Unary with { Name = "Refuse" }, new("hello", 41), stop: Stop));
        Assert.Equal((RpcStatus.Unavailable, "kein Dienst «web» — 100%"), (refusal.Status, refusal.Detail));
        Assert.Equal("10.0.0.1:2377", refusal.Trailers["orch-leader"]);

        var messages = new[] { new EchoMessage("a", 1), new EchoMessage("b", 2) };
        Assert.Equal(messages, await channel.DuplexAsync(EchoService.Talk, messages.ToAsyncEnumerable(), stop: Stop).ToListAsync(Stop));
    }

    private static async Task<HttpResponseMessage> CallAsync(HttpMessageInvoker http, string method, byte[] body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri($"http://localhost/test.Echo/{method}"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/grpc+json") } },
            Headers = { { "te", "trailers" }, { "user-agent", "orch" }, { "grpc-accept-encoding", "identity" },
                { "grpc-timeout", "30000000u" }, { "user", "eve" } },
        };
        var response = await http.SendAsync(request, Stop);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.StartsWith("application/grpc", response.Content.Headers.ContentType?.MediaType, StringComparison.Ordinal);
        return response;
    }

    private static byte[] Frame(string json)
    {
        var text = Encoding.UTF8.GetBytes(json);
        var frame = new byte[5 + text.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), text.Length);
        text.CopyTo(frame, 5);
        return frame;
    }

    /// <summary>Repeats what it hears, but for what it refuses.</summary>
    private static Task<RpcHost> StartAsync() => RpcHost.StartAsync(async http =>
    {
        // The checks that a former node makes of a caller before it responds.
        Assert.Equal("POST", http.Request.Method);
        Assert.Matches(@"^application/grpc($|\+|;)", http.Request.ContentType);
        Assert.Contains(http.Request.Headers["grpc-encoding"].ToString(), new[] { "", "identity" });
        http.Response.ContentType = http.Request.ContentType;
        http.Response.Headers["grpc-accept-encoding"] = "identity";
        if (http.Request.Path.Value!.EndsWith("Refuse", StringComparison.Ordinal))
        {
            http.Response.AppendTrailer("grpc-status", "14");
            http.Response.AppendTrailer("grpc-message", Refusal);
            http.Response.AppendTrailer("orch-leader", "10.0.0.1:2377");
            return;
        }

        await http.Response.StartAsync(http.RequestAborted);
        await http.Request.Body.CopyToAsync(http.Response.Body, http.RequestAborted);
        http.Response.AppendTrailer("grpc-status", "0");
    });
}
