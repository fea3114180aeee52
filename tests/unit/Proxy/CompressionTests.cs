using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Http;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The effects of <c>compress</c> beside the bytes of one response.</summary>
public sealed class CompressionTests
{
    private const string Gzip = "Accept-Encoding: gzip\r\n";
    private const string OpenText = "HTTP/1.1 200 OK\r\nContent-Type: text/csv\r\nConnection: close\r\n\r\n";

    [Fact]
    public async Task An_empty_body_is_valid_gzip()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Compress = true }, task.Backend);
        var response = proxy.SendAsync($"GET / HTTP/1.0\r\nHost: shop.test\r\n{Gzip}\r\n");

        using (var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline))
            await DuplexTests.SendAsync(accepted, OpenText);

        var body = Encoding.Latin1.GetBytes((await response).Split("\r\n\r\n", 2)[1]);
        await using var plain = new GZipStream(new MemoryStream(body), CompressionMode.Decompress);
        Assert.Equal((20, -1), (body.Length, plain.ReadByte()));
    }

    [Fact]
    public async Task A_response_beyond_the_budget_is_sent_as_it_is_until_a_compressor_has_ended()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync(options => options with { MaxCompressors = 1 });
        await proxy.ServeAsync(Plain with { Compress = true }, task.Backend);
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://shop.test/") { Headers = { { "Accept-Encoding", "br" } } };
        var slow = proxy.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var open = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await DuplexTests.SendAsync(open, OpenText + "a");
        using var first = await slow;

        Assert.DoesNotContain("Content-Encoding", await GetAsync(), StringComparison.Ordinal);
        open.Dispose();
        await proxy.LogAsync(2);
        Assert.Contains("Content-Encoding: gzip", await GetAsync(), StringComparison.Ordinal);

        async Task<string> GetAsync()
        {
            var response = proxy.GetAsync("/", Gzip);
            using (var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline))
                await DuplexTests.SendAsync(accepted, OpenText + "b");
            return await response;
        }
    }

    [Fact]
    public async Task A_client_that_may_have_compressed_bytes_cannot_continue_them_with_a_range()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Compress = true }, task.Backend);
        const string Resume = "Range: bytes=9-\r\nIf-Range: \"1\"\r\n";

        Assert.DoesNotContain("bytes=9-", await proxy.GetAsync("/", Resume + Gzip), StringComparison.Ordinal);
        Assert.Contains("bytes=9-", await proxy.GetAsync("/", Resume), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_304_varies_as_its_200_does()
    {
        await using var task = await FakeTask.StartAsync(http =>
        {
            http.Response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Compress = true }, task.Backend);
        Assert.Contains("Vary: Accept-Encoding", await proxy.GetAsync("/", Gzip), StringComparison.Ordinal);
    }
}
