using System.Collections.Immutable;
using Orchestrator.Manager.Presence;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Presence;

public sealed class PresencePlanTests
{
    private static readonly ManagerLife A = Life("a");
    private static readonly ManagerLife B = Life("b");
    private static readonly ManagerLife C = Life("c");
    private static readonly ImmutableArray<NodeId> Three = [A.Node, B.Node, C.Node];

    [Fact]
    public void Who_is_outside_joins_through_the_leader_and_a_leader_through_whoever_is_in()
    {
        Equal(new([], false, []), PresencePlan.Next(A, Three, null, null, []));
        Equal(new([B.Node], false, []), PresencePlan.Next(A, Three, B.Node, B.Node, []));
        Equal(new([B.Node, C.Node], true, []), PresencePlan.Next(A, Three, A.Node, A.Node, []));
        Equal(new([], false, []), PresencePlan.Next(A, Three, B.Node, B.Node, [Seen(A), Seen(B)]));
    }

    [Fact]
    public void A_silent_manager_is_never_given_up_by_itself() =>
        Equal(new([], false, []), PresencePlan.Next(A, Three, A.Node, A.Node, [Seen(A), Seen(B, heard: false), Seen(C)]));

    [Fact]
    public void The_leader_dismisses_whom_the_consensus_put_out_who_said_that_it_goes_and_the_former_life_of_who_is_back()
    {
        var back = Life("b", began: -5); // its clock was set back meanwhile
        ImmutableArray<SeenLife> lives = [Seen(A), Seen(B, heard: false), Seen(back), Seen(C, heard: false, leaving: true),
            Seen(Life("d"))];
        Equal(new([], false, [B, C, Life("d")]), PresencePlan.Next(A, Three, A.Node, A.Node, lives));
        Equal(new([], false, []), PresencePlan.Next(C, Three, A.Node, A.Node, [.. lives, Seen(C)]));
    }

    [Fact]
    public void Of_several_lives_the_one_that_is_heard_is_shown()
    {
        var later = Life("b", began: 9);
        var sights = PresencePlan.Sights([Seen(later, heard: false), Seen(B), Seen(C, leaving: true), Seen(A, heard: false)]);
        Assert.Equal(
            [(A.Node, SightState.Unreachable), (B.Node, SightState.Reachable), (C.Node, SightState.Leaving)], sights.Select(
                s => (s.Node, s.State)));
    }

    [Fact]
    public void A_leader_in_another_circle_is_asked()
    {
        Equal(new([B.Node], false, []), PresencePlan.Next(A, Three, B.Node, B.Node, [Seen(A), Seen(C)]));
        Equal(new([B.Node], false, []), PresencePlan.Next(A, Three, B.Node, B.Node, [Seen(A), Seen(B, heard: false)]));
        Equal(new([B.Node], false, []), PresencePlan.Next(A, Three, B.Node, C.Node, [Seen(A), Seen(B)]));
        Equal(new([], false, []), PresencePlan.Next(A, Three, null, null, [Seen(A)]));
    }

    [Theory]
    [InlineData("b.1766", "b", 1766L)]
    [InlineData("node.of.old.7", "node.of.old", 7L)]
    [InlineData("b", null, 0L)]
    [InlineData(".5", null, 0L)]
    [InlineData("b.-5", null, 0L)]
    [InlineData("", null, 0L)]
    [InlineData(null, null, 0L)]
    public void A_lifes_name_is_its_node_and_its_beginning(string? name, string? node, long began) =>
        Assert.Equal(node is null ? null : new ManagerLife(new(node), began), ManagerLife.Parse(name));

    [Fact]
    public void What_a_manager_says_that_it_runs_makes_the_rules_older_and_never_newer()
    {
        var scene = new Scene();
        var manager = scene.State.Nodes.Values.Single(n => n.Spec.Role == NodeRole.Manager);
        var silent = scene.State with { Nodes = scene.State.Nodes.SetItem(manager.Id, manager with { Description = null }) };
        Assert.Equal(0, ApplyRules.InForce(silent, [new(manager.Id, SightState.Reachable, default, "9.0.0")]));

        var told = scene.State with
        {
            Nodes = scene.State.Nodes.SetItem(
                manager.Id, manager with { Description = new() { Engine = new() { EngineVersion = "0.10.0" } } }),
        };
        Assert.Equal(7, ApplyRules.InForce(told, []));
        Assert.Equal(
            7, ApplyRules.InForce(told,
                [new(manager.Id, SightState.Unreachable, default, "0.11.0"),
                    new(new("stranger"), SightState.Reachable, default, "0.1.0")]));
        Assert.Equal(0, ApplyRules.InForce(told, [new(manager.Id, SightState.Reachable, default, "0.1.0")]));
    }

    private static ManagerLife Life(string node, long began = 1) => new(new(node), began);

    private static SeenLife Seen(ManagerLife life, bool heard = true, bool leaving = false) => new(life, heard, leaving, default, "0.10.0");

    private static void Equal(PresenceStep expected, PresenceStep actual)
    {
        Assert.Equal(expected.Through, actual.Through);
        Assert.Equal(expected.Found, actual.Found);
        Assert.Equal(expected.Dismissed, actual.Dismissed);
    }
}
