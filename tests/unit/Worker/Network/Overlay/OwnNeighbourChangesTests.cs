using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network.Overlay;

public sealed class OwnNeighbourChangesTests
{
    private static readonly NeighbourInfo Entry =
        new(NeighbourKind.Tunnel, 7, IPAddress.Parse("192.0.2.2"), LinkNames.Mac(IPAddress.Parse("10.0.1.7")), IsStatic: true);

    private readonly OwnNeighbourChanges own = new();

    [Fact]
    public void A_change_excuses_one_notification_with_exactly_its_content()
    {
        own.AddSet(Entry);
        Assert.False(own.Take(Entry with { Address = IPAddress.Parse("192.0.2.66") }, isDeleted: false));
        Assert.False(own.Take(Entry with { Link = 8 }, isDeleted: false));
        Assert.False(own.Take(Entry, isDeleted: true));
        Assert.True(own.Take(Entry, isDeleted: false));
        Assert.False(own.Take(Entry, isDeleted: false));
    }

    [Fact]
    public void A_deletion_excuses_no_later_one()
    {
        own.AddDeleted(Entry with { Address = null });
        Assert.False(own.Take(Entry with { Address = null, IsStatic = false }, isDeleted: false));
        Assert.True(own.Take(Entry, isDeleted: true));
        own.AddDeleted(Entry);
        own.Clear();
        Assert.False(own.Take(Entry, isDeleted: true));
    }
}
