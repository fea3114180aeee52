using Orchestrator.Manager.Api;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Floating;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class FloatingAddressTests : AppliedApiScene
{
    private const string Address = "192.168.1.50";

    private static readonly FloatingProbe Able = new() { Hostname = "host-1", IsOnSubnet = true };
    private static readonly FloatingProbe Elsewhere = new() { Hostname = "host-2" };

    private string UpdatePath => $"/swarm/update?version={State.Swarm!.Version.Index}";

    [Fact]
    public async Task An_update_without_the_member_keeps_the_address_and_an_empty_one_removes_it()
    {
        await SetAsync(Address);
        await SucceedAsync("POST", UpdatePath, "{}");
        Assert.Equal([Address], State.Swarm!.Spec.Floating!.Addresses);
        await SetAsync();
        Assert.Null(State.Swarm!.Spec.Floating);
    }

    [Theory]
    [InlineData("192.168.1.50/24", "is not an IP address without a prefix length")]
    [InlineData("192.168.1", "is not an IP address")]
    [InlineData("127.0.0.2", "cannot be the address of a machine")]
    [InlineData("224.0.0.18", "cannot be the address of a machine")]
    [InlineData("fe80::1", "cannot be the address of a machine")]
    [InlineData("::ffff:192.168.1.50", "cannot be the address of a machine")]
    [InlineData("FD00::50", "write FD00::50 as fd00::50")]
    [InlineData("192.168.1.50 192.168.1.51", "192.168.1.51 is the second address of its family")]
    public async Task An_invalid_address_is_refused(string addresses, string reason) =>
        Assert.Contains(reason, await RefusalAsync("POST", UpdatePath, Spec(addresses.Split(' '))));

    [Fact]
    public void One_node_that_can_hold_the_address_suffices_and_the_others_are_named()
    {
        var (refusal, warnings) = FloatingAdmissionPlan.Plan(State, Address, [Able, Elsewhere]);
        Assert.Null(refusal);
        Assert.Equal(["WARNING: 192.168.1.50 cannot move to host-2: it is not on the address's subnet"], warnings);
    }

    [Fact]
    public void An_address_that_is_in_use_or_that_no_node_can_hold_is_refused()
    {
        Assert.Equal("in use", Refuse(Able, Able with { Conflict = "in use" }));
        Assert.StartsWith("192.168.1.50 is on no node's subnet", Refuse(Elsewhere));
        Assert.Equal(
            "no node can hold 192.168.1.50. host-1: no keepalived. host-2: it is not on the address's subnet",
            Refuse(Able with { Failure = "no keepalived" }, Elsewhere));
        Scene.Do(new RegisterNode(new("node-2"), Scene.NodeOf(2).Description!, Address) { At = Scene.Now });
        Assert.StartsWith("192.168.1.50 is the address of node host-2", Refuse(Able));

        string? Refuse(params FloatingProbe[] probes) => FloatingAdmissionPlan.Plan(State, Address, probes).Refusal;
    }

    [Fact]
    public async Task A_drained_node_takes_part_only_while_no_other_node_does()
    {
        await SetAsync(Address);
        var drained = State.Nodes[new("node-1")];
        var spec = drained.Spec with { Availability = NodeAvailability.Drain };
        Scene.Do(new UpdateNode(drained.Id, drained.Version.Index, spec) { At = Scene.Now });
        Assert.Equal([Address], FloatingNodes.Assign(State, drained.Id).Addresses);

        var before = State;
        var standby = Scene.NodeOf(2).Description! with { FloatingAddresses = [new(Address, IsHeld: false)] };
        Scene.Do(new RegisterNode(new("node-2"), standby, "") { At = Scene.Now });
        Assert.True(FloatingNodes.HaveInputsChanged(before, State));
        Assert.Empty(FloatingNodes.Assign(State, drained.Id).Addresses);

        before = State;
        Scene.Do(new SetNodeState(new("node-2"), NodeState.Down, "silent", Scene.Now) { At = Scene.Now });
        Assert.True(FloatingNodes.HaveInputsChanged(before, State));
        Assert.Equal([Address], FloatingNodes.Assign(State, drained.Id).Addresses);
    }

    [Fact]
    public async Task A_node_without_the_label_of_the_proxies_does_not_take_part()
    {
        await SetAsync(Address);
        await SucceedAsync("POST", UpdatePath, """{"Proxy": {"NodeLabel": "edge"}}""");
        Assert.Empty(FloatingNodes.Assign(State, new("node-2")).Addresses);
    }

    [Theory]
    [InlineData(ConditionTypes.DiskFailed, DiskUses.DataRoot, false)]
    [InlineData(ConditionTypes.TunnelDown, "", false)]
    [InlineData(ConditionTypes.TunnelDown, "10.0.0.3 10.0.0.4", false)]
    [InlineData(ConditionTypes.TunnelDown, "10.0.0.3", true)]
    [InlineData(ConditionTypes.TunnelDown, "10.0.0.3 10.0.0.9", true)]
    [InlineData(ConditionTypes.DiskFull, "/data", true)]
    public async Task A_node_that_cannot_serve_gives_way_to_one_that_can(string type, string subjects, bool takesPart)
    {
        await SetAsync(Address);
        foreach (var peer in new[] { 3, 4 })
        {
            Scene.Do(new JoinNode(Scene.NodeOf(peer)) { At = Scene.Now });
            Scene.Do(new RegisterNode(Scene.NodeOf(peer).Id, Scene.NodeOf(peer).Description!, $"10.0.0.{peer}:2377") { At = Scene.Now });
        }

        Report(2, isHeld: false);
        Report(1, isHeld: true, [.. subjects.Split(' ').Select(subject => new NodeCondition { Type = type, Subject = subject, Message = "m", Since = Scene.Now })]);
        Assert.Equal(takesPart, FloatingNodes.Assign(State, new("node-1")).Addresses.Count > 0);
    }

    [Fact]
    public async Task Members_claim_the_address_only_while_none_holds_it_and_later_from_a_silent_node_than_from_a_removed_one()
    {
        await SetAsync(Address);
        Report(2, isHeld: true);
        Assert.Empty(Claims());

        Scene.Do(new SetNodeState(new("node-2"), NodeState.Down, "silent", Scene.Now) { At = Scene.Now });
        var fromSilent = Assert.Single(Claims()).After;
        var before = State;
        await SucceedAsync("DELETE", "/nodes/node-2?force=1");
        Assert.True(FloatingNodes.HaveInputsChanged(before, State));
        Assert.True(Assert.Single(Claims()).After < fromSilent);

        IReadOnlyList<FloatingClaim> Claims() => FloatingNodes.Assign(State, new("node-1")).Claims;
    }

    private void Report(int node, bool isHeld, NodeCondition[]? conditions = null) => Scene.Do(
        new RegisterNode(Scene.NodeOf(node).Id, Scene.NodeOf(node).Description! with { FloatingAddresses = [new(Address, isHeld)] }, "")
        {
            At = Scene.Now, Conditions = conditions ?? [], Rules = ApplyRules.Newest,
        });

    private static string Spec(params string[] addresses) => Json(new SwarmSpec { Floating = new() { Addresses = addresses } });

    private async Task SetAsync(params string[] addresses) => await SucceedAsync("POST", UpdatePath, Spec(addresses));
}
