using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Shared.Validation;

public sealed class LogAddressTests
{
    [Theory]
    [InlineData("", "tcp://127.0.0.1:24224")]
    [InlineData(":", "tcp://127.0.0.1:24224")]
    [InlineData(":123", "tcp://127.0.0.1:123")]
    [InlineData("log", "tcp://log:24224")]
    [InlineData("log:80", "tcp://log:80")]
    [InlineData("tcp://[fd00::1]:9", "tcp://[fd00::1]:9")]
    [InlineData("tls://log", "tls://log:24224")]
    [InlineData("unix:///run/fluent d.sock", "unix:///run/fluent d.sock")]
    public void An_address_of_Fluentd_needs_neither_scheme_nor_port(string text, string address) =>
        Assert.Equal(address, LogAddress.Fluentd(text, out _)?.ToString());

    [Theory]
    [InlineData("log/", "should not contain a path element")]
    [InlineData("tcp://log:1/x", "should not contain a path element")]
    [InlineData("udp://log:1", "unsupported scheme: 'udp': use tcp, tls or unix")]
    [InlineData("log:70000", "use HOST:PORT, tcp://HOST:PORT, tls://HOST:PORT or unix:///PATH")]
    [InlineData("me@log", "use HOST:PORT, tcp://HOST:PORT, tls://HOST:PORT or unix:///PATH")]
    [InlineData("unix://", "path is empty")]
    [InlineData("unix://x.sock", "the path of a socket has at most 107 bytes and begins with /")]
    public void A_wrong_address_of_Fluentd_is_refused_with_its_reason(string text, string problem)
    {
        Assert.Null(LogAddress.Fluentd(text, out var found));
        Assert.Equal($"invalid fluentd-address ({text}): {problem}", found);
    }
}
