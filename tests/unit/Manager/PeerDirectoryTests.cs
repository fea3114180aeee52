using Orchestrator.Manager;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager;

public sealed class PeerDirectoryTests
{
    private static readonly NodeId B = new("b");
    private ClusterState state = ClusterState.Empty;
    private IReadOnlyList<ManagerPeer> announced = [];

    [Fact]
    public void A_manager_is_found_by_the_number_of_its_journal_and_not_by_one_it_had_before()
    {
        using var directory = NewDirectory();
        Knows(new() { Addr = "b:1", Member = 2 });
        Assert.Equal(B, directory.Find(new(2))?.NodeId);
        Knows(new() { Addr = "b:1", Member = 7 });
        Assert.Null(directory.Find(new(2)));
        Assert.Equal(B, directory.Find(new(7))?.NodeId);
        Knows(new() { Addr = "b:1" }); // promoted, and it has not reported its number yet
        Assert.Null(directory.Find(new(7)));
        // as its journal from before numbers were drawn has it
        Assert.Equal(B, directory.Find(new(MemberNumber.For(B, null).Value))?.NodeId);
    }

    [Fact]
    public void While_the_state_lags_a_number_is_found_among_announced_managers_and_callers()
    {
        using var directory = NewDirectory();
        Knows(new() { Addr = "b:1", Member = 2 });
        Assert.Null(directory.Find(new(7)));
        announced = [new() { NodeId = B, Address = "b:2", Member = 7 }];
        Assert.Equal("b:2", directory.Find(new(7))?.Address);
        Assert.Equal(["b:1", "b:2"], directory.All.Select(p => p.Address));
        directory.Heard(new(8), new() { NodeId = B, Address = "b:3" });
        Assert.Equal("b:3", directory.Find(new(8))?.Address);
        directory.Heard(new(9), new() { NodeId = B, Address = "b:3" });
        Assert.Null(directory.Find(new(8)));
    }

    [Fact]
    public void Nobody_speaks_under_the_number_of_a_manager_that_is_known()
    {
        using var directory = NewDirectory();
        Knows(new() { Addr = "b:1", Member = 2 });
        Assert.True(directory.IsAnothers(new(2), new NodeId("c")));
        Assert.False(directory.IsAnothers(new(2), B));
        // A leader that is not announced yet is heard, and a false claim of a number does not block its owner.
        Assert.False(directory.IsAnothers(new(5), new NodeId("c")));
        directory.Heard(new(5), new() { NodeId = new NodeId("c"), Address = "c:1" });
        Assert.False(directory.IsAnothers(new(5), B));
    }

    [Fact]
    public void A_newer_address_takes_the_place_of_the_one_in_the_state()
    {
        using var directory = new PeerDirectory(() => state, () => announced, connect: null, TimeProvider.System)
        {
            Locate = peer => peer with { Address = "b:2" },
        };
        Knows(new() { Addr = "b:1", Member = 2 });
        Assert.Equal("b:2", directory.Find(new(2))?.Address);
        Assert.Equal(["b:2"], directory.All.Select(p => p.Address));
    }

    private PeerDirectory NewDirectory() => new(() => state, () => announced, connect: null, TimeProvider.System);

    private void Knows(ManagerStatus status) =>
        state = state with { Nodes = state.Nodes.SetItem(B, new() { Id = B, ManagerStatus = status }) };
}
