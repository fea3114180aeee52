using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Unit.Worker.Network.Overlay;

public sealed class IpsecStateTests
{
    private static readonly IPAddress Here = IPAddress.Parse("192.0.2.1");

    [Theory]
    [InlineData("", "", "2", false)] // the first encrypted network
    [InlineData("2", "2", "2 3", false)] // another host joins
    [InlineData("2 3", "2 3", "2", false)] // it leaves
    [InlineData("2 3", "2", "2", false)] // an association is lost that nobody needs
    [InlineData("2 3", "2", "2 3", true)] // another program has deleted one
    [InlineData("2", "2", "", true)] // the last encrypted network is gone
    public void A_key_pair_ends_when_an_association_would_be_created_again(string made, string have, string desired, bool ends) =>
        Assert.Equal(ends, IpsecState.NeedsNewKey(With(made), With(have), With(desired)));

    [Fact]
    public void A_policy_of_an_earlier_release_goes_only_after_those_that_replace_it()
    {
        var changes = IpsecState.Changes(new([], [new(4790, IsOutbound: true)]), With("2") with { Associations = [] });
        Assert.Equal(
            ["require encryption for UDP port 4790", "no longer require encryption for UDP port 4790"],
            [changes.Operation(1), changes.Operation(2)]);
    }

    private static IpsecState With(string hosts)
    {
        var peers = hosts.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(host => IPAddress.Parse($"192.0.2.{host}")).ToList();
        return new(
            [.. peers.Select(peer => new SecurityAssociation(Here, peer, 256, "AA"))],
            [.. peers.Select(peer => new SecurityPolicy(4790, IsOutbound: true, Here, peer))]);
    }
}
