using System.Security.Cryptography;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>The way of a node's conditions from its heartbeats into the state and the events.</summary>
public sealed class ConditionTests
{
    private static readonly NodeCondition Skew = new() { Type = "ClockSkew", Message = "the clock is 9 s behind" };
    private static readonly NodeCondition Port = new() { Type = "PortConflict", Subject = "80/tcp", Message = "nginx has it" };
    private static readonly Node Node = Scene.NodeOf(1, NodeRole.Manager);

    [Fact]
    public void Raising_and_clearing_are_stored_at_once_and_no_change_never()
    {
        var throttle = new ConditionThrottle([]);
        Assert.Null(throttle.Take([], Seconds(0)));
        throttle.Report([Port], Seconds(1));
        Assert.Equal([Port], throttle.Take([], Seconds(1)));
        Assert.Null(throttle.Take([Port], Seconds(2)));
        throttle.Report([], Seconds(2));
        Assert.Empty(throttle.Take([Port], Seconds(2))!);
    }

    [Fact]
    public void The_end_of_a_failed_disk_is_stored_at_once_after_any_number_of_entries()
    {
        NodeCondition[] failed = [new() { Type = ConditionTypes.DiskFailed }];
        var throttle = new ConditionThrottle([Port]);
        for (var entry = 0; entry < ConditionThrottle.Burst; entry++)
            throttle.Take([], Seconds(0));
        Assert.Null(throttle.Take([], Seconds(0)));
        Assert.Equal([Port], throttle.Take(failed, Seconds(0)));
    }

    [Fact]
    public void A_number_is_stored_only_when_it_has_stopped_wobbling()
    {
        var throttle = new ConditionThrottle([Skew]);
        for (var second = 1; second <= 600; second++)
        {
            throttle.Report([Skew with { Message = $"the clock is {10 + (second % 2)} s behind" }], Seconds(second));
            Assert.Null(throttle.Take([Skew], Seconds(second)));
        }

        Assert.Equal("the clock is 10 s behind", throttle.Take([Skew], Seconds(600) + ConditionThrottle.SettleTime)!.Single().Message);
    }

    [Fact]
    public void A_condition_that_flaps_gets_a_burst_of_entries_and_then_three_a_minute()
    {
        var throttle = new ConditionThrottle([]);
        IReadOnlyList<NodeCondition> stored = [];
        var entries = 0;
        for (var second = 0; second < 600; second++)
        {
            throttle.Report(stored.Count == 0 ? [Port] : [], Seconds(second));
            if (throttle.Take(stored, Seconds(second)) is { } due)
                (stored, entries) = (due, entries + 1);
        }

        Assert.Equal(ConditionThrottle.Burst + 29, entries);
    }

    [Fact]
    public void A_heartbeat_with_a_condition_causes_an_entry_with_its_plain_text()
    {
        var cluster = new Cluster(1);
        cluster.Apply(1, EntryCodec.Write(default, new InitSwarm(new() { Id = "swarm" }, Node) { At = Scene.Start }));
        var sessions = new SessionTable(cluster, () => null, new(RandomNumberGenerator.Fill), new FakeTimeProvider());
        sessions.Begin(TestContext.Current.CancellationToken);
        using var session = sessions.Open(new() { NodeId = Node.Id, Description = new() }, TestContext.Current.CancellationToken);
        var hostile = Port with { Message = "\e[2J" + new string('x', 5000) };
        Assert.True(sessions.Heard(new() { NodeId = Node.Id, SessionId = session.Id, Conditions = [hostile] }, sessions.Period));
        Assert.Equal([" [2J" + new string('x', 995) + "…"], session.Request.Conditions.Select(c => c.Message));
    }

    [Theory]
    [InlineData(7, 0)]
    [InlineData(8, 1)]
    public void The_state_holds_conditions_since_rules_8(int rules, int count)
    {
        var scene = new Scene();
        scene.Do(new RegisterNode(Node.Id, Node.Description!, "") { At = scene.Now, Rules = rules, Conditions = [Port] });
        Assert.Equal(count, scene.State.Nodes[Node.Id].Status.Conditions.Count);
    }

    [Fact]
    public void A_heartbeat_distinguishes_no_conditions_from_unchanged_ones()
    {
        var heartbeat = new HeartbeatRequest { NodeId = Node.Id, SessionId = "s" };
        Assert.Null(ModelJson.Read<HeartbeatRequest>(ModelJson.Write(heartbeat)).Conditions);
        Assert.Empty(ModelJson.Read<HeartbeatRequest>(ModelJson.Write(heartbeat with { Conditions = [] })).Conditions!);
    }

    [Fact]
    public void Many_conditions_of_one_type_hide_no_other_type()
    {
        var limited = ConditionLimits.Apply([.. Enumerable.Range(100, 500).Select(n => Port with { Subject = $"{n}/tcp" }), null, Skew]);
        Assert.Equal(ConditionLimits.MaxPerType + 1, limited.Count);
        Assert.Equal(Skew, limited[0]);
        Assert.StartsWith("493 more conditions of type PortConflict", limited[^1].Message, StringComparison.Ordinal);
        Assert.Equal(limited, ConditionLimits.Apply(limited));
        var ofManyTypes = Enumerable.Range(0, 500).Select(n => Port with { Type = $"T{n}" });
        Assert.Equal(ConditionLimits.MaxCount, ConditionLimits.Apply(ofManyTypes).Count);
    }

    [Fact]
    public void Raising_and_clearing_are_events_and_another_message_is_not()
    {
        var events = ClusterEvents.ConditionChanges(With(Skew), With(Port)).Select(e => e.Actor.Attributes).ToList();
        Assert.Equal(2, events.Count);
        Assert.Equal("ClockSkew", events[0]["condition.cleared"]);
        Assert.Equal(("PortConflict", "80/tcp"), (events[1]["condition.raised"], events[1]["condition.subject"]));
        Assert.Empty(ClusterEvents.ConditionChanges(With(Port), With(Port with { Message = "caddy has it" })));

        static Node With(NodeCondition condition) => Node with { Status = new() { Conditions = [condition] } };
    }

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);
}
