using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Unit.Proxy.DuplexTests;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>Messages that break a rule of HTTP. They pass if they have one meaning.</summary>
public sealed class SloppyMessageTests
{
    private const string Ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    [Theory]
    [InlineData("HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\n", "^HTTP/1.1 204.*\r\n\r\n$")]
    [InlineData("HTTP/1.1 204 No Content\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", "^HTTP/1.1 204.*\r\n\r\n$")]
    [InlineData("HTTP/1.1 205 Reset Content\r\nContent-Length: 2\r\n\r\nok", "^HTTP/1.1 205.*\r\n\r\n$")]
    [InlineData("HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n", "^HTTP/1.1 304.*Length: 9\r.*\r\n$")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 2, 2\r\n\r\nok", "^HTTP/1.1 200.*Length: 2\r.*\nok$")]
    [InlineData("HTTP/1.1 200\nX-A : 1\n\t2\nBad Name: x\nX-Empty:\nContent-Length: 2\n\nok",
        "^HTTP/1.1 200.*X-A: 1 2\r\nX-Empty: \r\n\r\nok$")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n2 \r\nok\r\n0\r\n\r\n",
        "\r\n2\r\nok\r\n0\r\n\r\n$")]
    [InlineData("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n" + Ok, "^HTTP/1.1 200(?!.*Link).*ok$")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n", "^HTTP/1.1 502")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", "^HTTP/1.1 502")]
    [InlineData("HTTP/1.1 200 OK\r\nX-A: 1\r2\r\n\r\n", "^HTTP/1.1 502")]
    [InlineData("HTTP/1.1 20 OK\r\n\r\n", "^HTTP/1.1 502")]
    public async Task A_response_is_repaired_unless_its_end_or_a_header_is_in_doubt(string sent, string expected)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var response = proxy.GetAsync("/");

        using var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await SendAsync(accepted, sent);

        Assert.Matches($"(?s){expected}", await response);
    }

    [Fact]
    public async Task The_proxy_itself_responds_to_OPTIONS_with_an_asterisk()
    {
        await using var proxy = await StartAsync();
        Assert.StartsWith("HTTP/1.1 200", await proxy.SendAsync("OPTIONS * HTTP/1.0\r\n\r\n"));
        Assert.StartsWith("HTTP/1.1 405", await proxy.SendAsync("GET * HTTP/1.0\r\n\r\n"));
    }

    [Theory]
    [InlineData("GET", Ok + "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nextra")]
    [InlineData("HEAD", Ok)]
    [InlineData("GET", "HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\n")]
    public async Task Bytes_beyond_a_response_never_reach_the_next_client(string method, string sent)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var first = proxy.SendAsync($"{method} / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\n\r\n");
        using var spoiled = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await SendAsync(spoiled, sent);
        await first;

        var second = proxy.GetAsync("/");
        using var fresh = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await SendAsync(fresh, Ok);

        Assert.EndsWith("\r\n\r\nok", await second);
    }

    [Fact]
    public async Task A_long_head_and_a_chunked_body_arrive_in_parts_of_any_size()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var (random, cookie) = (new SeededRandom(5), new string('c', 30_000));
        var chunks = Enumerable.Range(0, 60).Select(i => new string((char)('a' + (i % 26)), 1 + random.Below(9_000))).ToList();
        var wire = $"HTTP/1.1 200 OK\r\nSet-Cookie: {cookie}\r\nTransfer-Encoding: chunked\r\n\r\n"
            + string.Concat(chunks.Select(chunk => $"{chunk.Length:x}\r\n{chunk}\r\n")) + "0\r\n\r\n";
        var pending = proxy.Http.GetAsync("http://shop.test/");

        using var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        accepted.NoDelay = true;
        for (int at = 0, count; at < wire.Length; at += count)
            await SendAsync(
                accepted, wire.Substring(at, count = Math.Min(wire.Length - at, 1 + random.Below(random.Below(2) == 0 ? 4 : 5_000))));

        using var response = await pending;
        Assert.Equal((cookie, string.Concat(chunks)),
            (response.Headers.GetValues("Set-Cookie").Single(), await response.Content.ReadAsStringAsync()));
    }

    [Fact]
    public void A_damaged_head_is_parsed_or_refused()
    {
        var (random, parser, refused) = (new SeededRandom(9), new ResponseParser(), 0);
        for (var round = 0; round < 20_000; round++)
        {
            var head = "HTTP/1.1 200 OK\r\nConnection: a, close\r\nA: 1\r\n b\r\nContent-Length: 2\r\n\r\n\n\n"u8.ToArray();
            for (var changes = 1 + random.Below(3); changes > 0; changes--)
                head[random.Below(head.Length - 2)] = "\r\n :,\t1x\0\xff"u8[random.Below(10)];
            var failure =
                Record.Exception(() => parser.ParseHead(head.AsSpan(0, ResponseParser.FindEnd(head)), new DefaultHttpContext().Response));
            Assert.True(failure is null or InvalidResponseException, $"{Encoding.Latin1.GetString(head)}: {failure}");
            refused += failure is null ? 0 : 1;
        }

        Assert.InRange(refused, 1, 19_999);
    }

    [Fact]
    public async Task Raw_UTF8_in_a_target_and_a_POST_of_HTTP10_without_a_length_pass_also_after_other_requests()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var utf8 = Encoding.Latin1.GetString("ö"u8);

        var responses = await proxy.SendAsync(
            $"POST /a HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 15\r\n\r\nGET /{utf8} HTTP/1\n"
            + $"GET /K{utf8}ln?q={utf8} HTTP/1.1\r\nHost: shop.test\r\n\r\nPOST /c HTTP/1.0\r\nHost: shop.test\r\n\r\n");

        Assert.Matches("(?s)task /a\n.*GET /.{1,2} HTTP/1\n.*task /K%C3%B6ln\\?q=%C3%B6\n.*task /c\n", responses);
    }

    [Fact]
    public async Task The_access_log_has_the_requests_that_Kestrel_refuses_without_their_text()
    {
        await using var proxy = await StartAsync();

        Assert.StartsWith("HTTP/1.1 400", await proxy.GetAsync("/a%00?secret"));

        var entry = Assert.Single(await proxy.LogAsync(1));
        Assert.Equal((400, "127.0.0.1", "the request is malformed: Invalid request target"), (entry.Status, entry.Client, entry.Error));
    }
}
