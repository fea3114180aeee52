using System.Buffers.Binary;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class Ipv4SubnetTests
{
    [Fact]
    public void A_dotted_quad_is_read_as_every_other_address_is()
    {
        string[] parts = ["0", "7", "10", "255", "256", "00", "010", "1000", "", " 1", "+1", "0x1", "1.1", "٣", "1\0", "::ffff:1"];
        foreach (var text in from a in parts from b in parts from c in parts from d in parts select $"{a}.{b}.{c}.{d}")
        {
            var expected = AddressText.TryRead(text, out var address) && address.AddressFamily == AddressFamily.InterNetwork
                ? BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes())
                : default(uint?);
            Assert.Equal((text, expected), (text, Ipv4Subnet.ParseAddress(text)));
        }
    }

    [Theory]
    [InlineData("10.0.1.0/24", "10.0.1.0/24", "10.0.1.0/24", "10.0.1.0")]
    [InlineData("10.0.1.7/24", null, "10.0.1.0/24", "10.0.1.7")]
    [InlineData("0.0.0.0/0", "0.0.0.0/0", "0.0.0.0/0", "0.0.0.0")]
    [InlineData("10.0.1.7", null, null, "10.0.1.7")]
    [InlineData("10.0.1.0/33", null, null, "10.0.1.0")]
    [InlineData("10.0.1.0/24/8", null, null, "10.0.1.0")]
    [InlineData("10.0.1/24", null, null, null)]
    [InlineData(null, null, null, null)]
    public void A_text_is_read_as_a_subnet_and_as_the_address_of_a_host(string? text, string? subnet, string? around, string? host)
    {
        Assert.Equal(subnet, Ipv4Subnet.Parse(text)?.ToString());
        Assert.Equal(around, Ipv4Subnet.FromHostAddress(text)?.ToString());
        Assert.Equal(host, Ipv4Subnet.ParseHostAddress(text) is { } address ? Ipv4Subnet.Format(address) : null);
    }

    [Fact]
    public void Reading_an_address_allocates_nothing()
    {
        Assert.NotNull(Read());
        var before = GC.GetAllocatedBytesForCurrentThread();
        Read();
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());

        static uint? Read() => Ipv4Subnet.ParseAddress("10.0.1.7") ^ Ipv4Subnet.ParseHostAddress("10.0.1.7/24")
            ^ Ipv4Subnet.Parse("10.0.1.0/24")?.Address ^ Ipv4Subnet.FromHostAddress("10.0.1.7/24")?.Address;
    }
}
