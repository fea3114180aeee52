using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class AddressTextTests
{
    [Theory]
    [InlineData("10.0.0.1", true)]
    [InlineData("::1", true)]
    [InlineData("fe80::1%eth0", true)]
    [InlineData("::ffff:10.0.0.1", true)]
    [InlineData("2377", false)]
    [InlineData("0x1", false)]
    [InlineData("1.2", false)]
    [InlineData("010.0.0.1", false)]
    [InlineData("[::1]", false)]
    [InlineData("[::1]:80", false)]
    [InlineData(" 10.0.0.1", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void An_address_is_four_decimal_numbers_or_IPv6(string? text, bool isAddress) =>
        Assert.Equal(isAddress, AddressText.TryRead(text, out _));

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1:0")]
    [InlineData("10.0.0.1:80", "10.0.0.1:80")]
    [InlineData("[::1]:80", "[::1]:80")]
    [InlineData("::1", "[::1]:0")]
    [InlineData("2377", null)]
    [InlineData("2377:80", null)]
    [InlineData("10.0.0.1:99999", null)]
    public void An_address_may_have_a_port(string text, string? read) =>
        Assert.Equal(read, AddressText.TryReadEndPoint(text, out var endpoint) ? endpoint.ToString() : null);

    [Theory]
    [InlineData("10.0.0.0/8", true)]
    [InlineData("fd00::/8", true)]
    [InlineData("0x0a000000/8", false)]
    [InlineData("10.0/16", false)]
    [InlineData("10.0.0.0/33", false)]
    [InlineData("10.0.0.0", false)]
    public void A_range_has_an_address_and_a_length(string text, bool isRange) =>
        Assert.Equal(isRange, AddressText.TryReadNetwork(text, out _));

    [Theory]
    [InlineData("2377", true)]
    [InlineData("127.1", true)]
    [InlineData("127.0.0.1", false)]
    [InlineData("manager.1", false)]
    [InlineData("::1", false)]
    public void A_number_is_no_name(string text, bool isNumber) => Assert.Equal(isNumber, AddressText.IsNumber(text));

    [Fact]
    public void A_number_is_no_address_of_an_Engine_API()
    {
        Assert.Null(ApiAddress.Parse("tcp://2376", out var misread));
        Assert.Equal("has the invalid address '2376': write tcp://ADDRESS:PORT", misread);
        Assert.Equal(("127.0.0.1", 2376), ApiAddress.Parse("tcp://127.0.0.1", out _));
    }
}
