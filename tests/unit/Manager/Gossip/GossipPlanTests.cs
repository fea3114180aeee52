using System.Collections.Immutable;
using Orchestrator.Manager.Gossip;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Gossip;

public sealed class GossipPlanTests
{
    private static readonly Incarnation A = NewIncarnation("a");
    private static readonly Incarnation B = NewIncarnation("b");
    private static readonly Incarnation C = NewIncarnation("c");
    private static readonly ImmutableArray<NodeId> Three = [A.Node, B.Node, C.Node];

    [Fact]
    public void A_manager_outside_joins_through_the_leader_and_a_leader_through_any_member()
    {
        Equal(new([], false, []), GossipPlan.Next(A, Three, null, null, []));
        Equal(new([B.Node], false, []), GossipPlan.Next(A, Three, B.Node, B.Node, []));
        Equal(new([B.Node, C.Node], true, []), GossipPlan.Next(A, Three, A.Node, A.Node, []));
        Equal(new([], false, []), GossipPlan.Next(A, Three, B.Node, B.Node, [Seen(A), Seen(B)]));
    }

    [Fact]
    public void A_silent_manager_is_never_given_up_by_itself() =>
        Equal(new([], false, []), GossipPlan.Next(A, Three, A.Node, A.Node, [Seen(A), Seen(B, heard: false), Seen(C)]));

    [Fact]
    public void The_leader_downs_removed_members_leaving_members_and_old_incarnations()
    {
        var back = NewIncarnation("b", began: -5); // its clock was set back meanwhile
        ImmutableArray<IncarnationStatus> incarnations = [Seen(A), Seen(B, heard: false), Seen(back), Seen(C, heard: false, leaving: true),
            Seen(NewIncarnation("d"))];
        Equal(new([], false, [B, C, NewIncarnation("d")]), GossipPlan.Next(A, Three, A.Node, A.Node, incarnations));
        Equal(new([], false, []), GossipPlan.Next(C, Three, A.Node, A.Node, [.. incarnations, Seen(C)]));
    }

    [Fact]
    public void Of_several_incarnations_the_reachable_one_is_shown()
    {
        var later = NewIncarnation("b", began: 9);
        var statuses = GossipPlan.MemberStatuses([Seen(later, heard: false), Seen(B), Seen(C, leaving: true), Seen(A, heard: false)]);
        Assert.Equal(
            [(A.Node, MemberState.Unreachable), (B.Node, MemberState.Reachable), (C.Node, MemberState.Leaving)], statuses.Select(
                s => (s.Node, s.State)));
    }

    [Fact]
    public void A_leader_in_another_gossip_cluster_is_asked()
    {
        Equal(new([B.Node], false, []), GossipPlan.Next(A, Three, B.Node, B.Node, [Seen(A), Seen(C)]));
        Equal(new([B.Node], false, []), GossipPlan.Next(A, Three, B.Node, B.Node, [Seen(A), Seen(B, heard: false)]));
        Equal(new([B.Node], false, []), GossipPlan.Next(A, Three, B.Node, C.Node, [Seen(A), Seen(B)]));
        Equal(new([], false, []), GossipPlan.Next(A, Three, null, null, [Seen(A)]));
    }

    [Theory]
    [InlineData("b.1766", "b", 1766L)]
    [InlineData("node.of.old.7", "node.of.old", 7L)]
    [InlineData("b", null, 0L)]
    [InlineData(".5", null, 0L)]
    [InlineData("b.-5", null, 0L)]
    [InlineData("", null, 0L)]
    [InlineData(null, null, 0L)]
    public void An_incarnations_name_is_its_node_and_its_start_time(string? name, string? node, long began) =>
        Assert.Equal(node is null ? null : new Incarnation(new(node), began), Incarnation.Parse(name));

    [Fact]
    public void A_manager_s_gossiped_version_makes_the_rules_older_and_never_newer()
    {
        var scene = new Scene();
        var manager = scene.State.Nodes.Values.Single(n => n.Spec.Role == NodeRole.Manager);
        var silent = scene.State with { Nodes = scene.State.Nodes.SetItem(manager.Id, manager with { Description = null }) };
        Assert.Equal(12, ApplyRules.InForce(silent, [new(manager.Id, MemberState.Reachable, default, "9.0.0")]));

        Assert.Equal(ApplyRules.Newest, ApplyRules.InForce(scene.State, [new(new("stranger"), MemberState.Reachable, default, "0.15.0")]));
        Assert.Equal(12, ApplyRules.InForce(scene.State, [new(manager.Id, MemberState.Reachable, default, "0.15.0")]));
        Assert.Equal(12, ApplyRules.InForce(scene.State, [new(manager.Id, MemberState.Reachable, default, "0.13.0")]));
    }

    private static Incarnation NewIncarnation(string node, long began = 1) => new(new(node), began);

    private static IncarnationStatus Seen(Incarnation incarnation, bool heard = true, bool leaving = false) =>
        new(incarnation, heard, leaving, default, "0.10.0");

    private static void Equal(GossipStep expected, GossipStep actual)
    {
        Assert.Equal(expected.Seeds, actual.Seeds);
        Assert.Equal(expected.Bootstrap, actual.Bootstrap);
        Assert.Equal(expected.Downed, actual.Downed);
    }
}
