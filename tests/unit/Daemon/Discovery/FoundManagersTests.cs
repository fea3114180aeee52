using Microsoft.Extensions.Time.Testing;
using Orchestrator.Daemon.Discovery;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Daemon.Discovery;

public sealed class FoundManagersTests
{
    private static readonly ManagerPeer Stored = new() { NodeId = new("a"), Address = "10.0.0.1:2377", Member = 1 };
    private static readonly ManagerPeer Moved = Stored with { Address = "10.0.0.2:2377" };

    [Fact]
    public void A_found_address_outlasts_the_leaders_older_one_and_expires()
    {
        var time = new FakeTimeProvider();
        var found = new FoundManagers(time);
        found.Add(Moved);
        found.Forget([Stored]);
        Assert.Equal(Moved, found.Locate(Stored));
        Assert.Null(found.Locate(Stored with { Member = 2 }));
        time.Advance(FoundManagers.Lifetime);
        Assert.Null(found.Locate(Stored));
    }

    [Fact]
    public void A_found_address_does_not_hide_the_one_with_which_the_leader_replaces_it()
    {
        var found = new FoundManagers(new FakeTimeProvider());
        found.Forget([Stored]);
        found.Add(Stored);
        found.Forget([Moved]);
        Assert.Null(found.Locate(Moved));
    }

    [Fact]
    public void Either_manager_is_accepted_at_an_address_that_two_are_listed_with()
    {
        Assert.Equal(Stored, ManagerPeer.At(Stored.Address, [Stored, Moved]));
        Assert.Equal(new() { Address = Stored.Address }, ManagerPeer.At(Stored.Address, [Stored, Stored with { NodeId = new("b") }]));
    }

    [Fact]
    public void Peers_that_shut_down_stay_stored()
    {
        var stored = ManagerSearchPlan.Remember(
            ["10.0.0.9"], new() { Port = 4789, Peers = ["10.0.0.2", "240.0.0.1"], Paths = [new("240.0.0.1", "10.0.0.3")] });
        Assert.Equal(["10.0.0.2", "10.0.0.3", "10.0.0.9"], stored);
        Assert.Same(stored, ManagerSearchPlan.Remember(stored, new() { Port = 4789 }));
    }
}
