using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class AddressAllocatorTests
{
    private static readonly AddressAllocator Mixed = AddressAllocator.Empty
        .With(Subnet("10.0.1.0/29"), Subnet("10.0.1.0/30"), [Address("10.0.1.1")])
        .With(Subnet("fd00::/126"), null, [Address("fd00::1")])
        .With(Subnet("10.0.0.0/30"), null, []);

    [Theory]
    [InlineData("10.0.1.2", "10.0.1.3 10.0.0.1 10.0.0.2 10.0.1.2")]
    [InlineData("10.0.0.2", "10.0.1.2 10.0.1.3 10.0.0.1 10.0.0.2")]
    [InlineData("10.0.1.5", "10.0.1.2 10.0.1.3 10.0.0.1 10.0.0.2")]
    [InlineData("fd00::2", "fd00::3 fd00::2")]
    public void A_round_has_every_free_address_of_the_family_once(string after, string round) =>
        Assert.Equal(round, Drain(Mixed.After(Address(after)), Address(after).Family));

    [Fact]
    public void A_range_without_host_addresses_gives_none() => Assert.Equal(
        "", Drain(AddressAllocator.Empty.With(Subnet("10.0.0.0/24"), Subnet("10.0.0.0/32"), []), AddressFamily.InterNetwork));

    [Fact]
    public void The_search_ends_at_the_highest_address()
    {
        const string highest = "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff";
        Assert.Equal(highest, Drain(AddressAllocator.Empty.With(Subnet(highest + "/128"), null, []), AddressFamily.InterNetworkV6));
    }

    private static string Drain(AddressAllocator allocator, AddressFamily family)
    {
        var used = new List<InetAddress>();
        while (allocator.FindFree(family, at => used.Contains(at) ? at.Plus(1) : at) is { } free)
            used.Add(free);
        return string.Join(' ', used);
    }

    private static IpSubnet Subnet(string text) => IpSubnet.Parse(text)!.Value;

    private static InetAddress Address(string text) => InetAddress.Parse(text)!.Value;
}
