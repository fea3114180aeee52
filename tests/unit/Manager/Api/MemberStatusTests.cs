using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>The status of managers in the API: Raft's view, and gossip's.</summary>
public sealed class MemberStatusTests
{
    private static readonly DateTimeOffset Since = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(true, null, "reachable", null)]
    [InlineData(true, MemberState.Reachable, "reachable", "reachable")]
    [InlineData(true, MemberState.Unreachable, "reachable", "unreachable")] // it and a third manager have lost only each other
    [InlineData(true, MemberState.Leaving, "reachable", "leaving")]
    [InlineData(false, MemberState.Reachable, "unreachable", "reachable")]
    public async Task A_manager_is_reachable_when_the_leader_hears_it(
        bool leaderHears, MemberState? memberState, string reachability, string? seen)
    {
        var status = (await Node(leaderHears, memberState).SendAsync("GET", "/nodes/other")).Json.GetProperty("ManagerStatus");
        Assert.Equal(reachability, status.GetProperty("Reachability").GetString());
        Assert.Equal(seen, status.TryGetProperty("Seen", out var shown) ? shown.GetProperty("State").GetString() : null);
        if (seen is not null)
            Assert.Equal("0.10.0", shown.GetProperty("Release").GetString());
    }

    [Fact]
    public async Task Without_a_leader_a_manager_that_the_others_miss_is_unreachable()
    {
        var node = Node(leaderHears: true, MemberState.Unreachable);
        node.View = node.View with { Leader = null };
        var status = (await node.SendAsync("GET", "/orch/health")).Json.GetProperty("Managers")[0].GetProperty("ManagerStatus");
        Assert.Equal("unreachable", status.GetProperty("Reachability").GetString());
    }

    [Fact]
    public async Task Health_is_a_majority_with_a_leader()
    {
        var well = await Node(leaderHears: true, MemberState.Leaving).SendAsync("GET", "/orch/health");
        Assert.Equal((200, "leaving"), (well.Status,
            well.Json.GetProperty("Managers")[0].GetProperty("ManagerStatus").GetProperty("Seen").GetProperty("State").GetString()));

        var half = await Node(leaderHears: false, null).SendAsync("GET", "/orch/health");
        Assert.Equal((503, "only 1 of 2 managers can be reached, which is not a majority"),
            (half.Status, half.Json.GetProperty("Problem").GetString()));

        var node = Node(leaderHears: true, null);
        node.View = node.View with { Leader = null };
        var alone = await node.SendAsync("GET", "/orch/health");
        Assert.Equal((503, "this manager knows no leader"), (alone.Status, alone.Json.GetProperty("Problem").GetString()));
    }

    private static FakeNode Node(bool leaderHears, MemberState? memberState)
    {
        var (self, other) = (new NodeId("self"), new NodeId("other"));
        var swarm = ClusterState.Empty;
        return new()
        {
            Current = swarm with
            {
                Nodes = swarm.Nodes.SetItem(other,
                    new() { Id = other, Spec = new() { Role = NodeRole.Manager }, ManagerStatus = new() { Addr = "192.0.2.2:2377" } }),
            },
            View = new(self, self, [new(new(1), self, Votes: true, Reachable: true), new(new(2), other, Votes: true, leaderHears)])
            {
                Statuses = memberState is { } state ? [new(other, state, Since, "0.10.0")] : [],
            },
        };
    }
}
