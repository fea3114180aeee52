using System.Text;
using Orchestrator.Proxy.Listening;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class ProxyProtocolTests
{
    private const string Signature = "\r\n\r\n\0\r\nQUIT\n";
    private const string Binary = Signature + "\u0021\u0011\0\u000c\u00cb\0\u0071\u0009\u000a\0\0\u0001\u0030\u0039\u0001\u00bb";
    private const string Text = "PROXY TCP4 203.0.113.9 10.0.0.1 12345 443\r\n";

    [Theory]
    [InlineData(Text, "203.0.113.9")]
    [InlineData("PROXY TCP6 2001:db8::9 ::1 12345 443\r\n", "2001:db8::9")]
    [InlineData("PROXY UNKNOWN\r\n", null)]
    [InlineData(Binary, "203.0.113.9")]
    [InlineData(Signature + "\u0021\u0011\0\u0010\u00cb\0\u0071\u0009\u000a\0\0\u0001abcd\u0004\0\u0001x", "203.0.113.9")]
    [InlineData(Signature + "\u0021\u0021\0\u0024\u0020\u0001\u000d\u00b8\0\0\0\0\0\0\0\0\0\0\0\u00090123456789abcdefabcd", "2001:db8::9")]
    [InlineData(Signature + "\u0020\0\0\0", null)]
    public void A_header_gives_its_client_and_its_length_once_it_is_complete(string header, string? client)
    {
        var bytes = Encoding.Latin1.GetBytes(header + "GET /");
        for (var length = 0; length < header.Length; length++)
            Assert.Equal(0, ProxyProtocol.Parse(bytes.AsSpan(0, length), out _));

        Assert.Equal(header.Length, ProxyProtocol.Parse(bytes, out var address));
        Assert.Equal(client, address?.ToString());
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\n")]
    [InlineData("PROXY TCP4 2001:db8::9 10.0.0.1 1 2\r\n")]
    [InlineData("PROXY TCP4 010.0.0.1 10.0.0.1 1 2\r\n")]
    [InlineData("PROXY TCP4 10.0.0.2 10.0.0.1 65536 2\r\n")]
    [InlineData("PROXY TCP4 10.0.0.2\r\n")]
    [InlineData("PROXY UNKNOWN 0123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789")]
    [InlineData(Signature + "\u0031\u0011\0\0")]
    [InlineData(Signature + "\u0021\u0011\0\u0004abcd")]
    [InlineData(Signature + "\u0021\u0011\u00ff\u00ff")]
    public void An_invalid_header_is_refused(string header) =>
        Assert.Throws<InvalidDataException>(() => ProxyProtocol.Parse(Encoding.Latin1.GetBytes(header), out _));

    [Fact]
    public async Task The_header_is_required_of_the_listed_addresses_and_refused_of_others()
    {
        const string Request = "GET / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\n\r\n";
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await TestProxy.StartAsync();
        await proxy.ServeAsync(TestProxy.Plain with { Schemes = RouteSchemes.Both }, task.Backend);
        await proxy.ApplyAsync(new() { Config = proxy.Config with { ProxyProtocolFrom = ["10.0.0.0/8"] } });
        Assert.DoesNotContain("203.0.113.9", await proxy.SendAsync(Text + Request));
        Assert.StartsWith("HTTP/1.1 200", await proxy.SendAsync(Request));

        await proxy.ApplyAsync(new() { Config = proxy.Config with { ProxyProtocolFrom = ["127.0.0.1"] } });

        Assert.Contains("X-Forwarded-For: 203.0.113.9\n", await proxy.SendAsync(Text + Request));
        Assert.Contains(
            "X-Forwarded-For: 203.0.113.9\n",
            await proxy.SendAsync(Request, await proxy.HandshakeAsync("shop.test", Encoding.Latin1.GetBytes(Binary))));
        Assert.Equal("", await proxy.SendAsync(Request));
    }
}
