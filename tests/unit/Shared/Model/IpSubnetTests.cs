using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class IpSubnetTests
{
    [Fact]
    public void A_dotted_quad_is_read_as_every_other_address_is()
    {
        string[] parts = ["0", "7", "10", "255", "256", "00", "010", "1000", "", " 1", "+1", "0x1", "1.1", "٣", "1\0", "::ffff:1"];
        foreach (var text in from a in parts from b in parts from c in parts from d in parts select $"{a}.{b}.{c}.{d}")
        {
            var expected = AddressText.TryRead(text, out var address) && address.AddressFamily == AddressFamily.InterNetwork
                ? InetAddress.From(address)
                : default(InetAddress?);
            Assert.Equal((text, expected), (text, InetAddress.Parse(text)));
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
    [InlineData("FD00:0:1::/64", "fd00:0:1::/64", "fd00:0:1::/64", "fd00:0:1::")]
    [InlineData("fd00::7/64", null, "fd00::/64", "fd00::7")]
    [InlineData("fd00::7/128", "fd00::7/128", "fd00::7/128", "fd00::7")]
    [InlineData("::/0", "::/0", "::/0", "::")]
    [InlineData("fd00::/129", null, null, "fd00::")]
    [InlineData("fe80::1%2/64", null, null, null)]
    [InlineData("[fd00::]/64", null, null, null)]
    [InlineData("::ffff:10.0.1.0/120", null, null, null)]
    [InlineData(null, null, null, null)]
    public void A_text_is_read_as_a_subnet_and_as_the_address_of_a_host(string? text, string? subnet, string? around, string? host)
    {
        Assert.Equal(subnet, IpSubnet.Parse(text)?.ToString());
        Assert.Equal(around, IpSubnet.FromHostAddress(text)?.ToString());
        Assert.Equal(host, InetAddress.ParseHost(text)?.ToString());
    }

    [Fact]
    public void Subnets_of_two_families_do_not_overlap() =>
        Assert.False(IpSubnet.Parse("::/0")!.Value.Overlaps(IpSubnet.Parse("0.0.0.0/0")!.Value));

    [Fact]
    public void Each_seed_has_unique_local_subnets_of_its_own()
    {
        Assert.Equal("fdca:9781:12ca:2::/64", IpSubnet.UniqueLocal("a", 2).ToString());
        Assert.NotEqual(IpSubnet.UniqueLocal("a", 2), IpSubnet.UniqueLocal("b", 2));
    }

    [Fact]
    public void Reading_an_address_allocates_nothing()
    {
        Assert.NotNull(Read());
        var before = GC.GetAllocatedBytesForCurrentThread();
        Read();
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());

        static int? Read() => InetAddress.Parse("10.0.1.7")?.Bits + InetAddress.ParseHost("10.0.1.7/24")?.Bits
            + IpSubnet.Parse("10.0.1.0/24")?.PrefixLength + IpSubnet.FromHostAddress("10.0.1.7/24")?.PrefixLength;
    }
}
