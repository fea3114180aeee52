using System.Collections.Immutable;
using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.State;

/// <summary>The choice of the successor when a leader leaves.</summary>
public sealed class HandOverTests
{
    private static readonly ImmutableArray<NodeId> Nodes = [new("a"), new("b"), new("c"), new("d")];

    [Theory]
    [InlineData(null, null, "b")]
    [InlineData(MemberState.Leaving, null, "c")]
    [InlineData(MemberState.Unreachable, MemberState.Reachable, "c")]
    [InlineData(MemberState.Leaving, MemberState.Leaving, "b")] // for want of a better one
    public async Task A_reachable_manager_that_stays_leads_next(MemberState? b, MemberState? c, string next)
    {
        var cluster = new Cluster(1);
        for (var i = 0; i < Nodes.Length; i++)
        {
            var node = new Node
            {
                Id = Nodes[i], Spec = new() { Role = NodeRole.Manager }, ManagerStatus = new()
                {
                    Addr = $"{Nodes[i]}:2377", Member = (ulong)i + 1,
                },
            };
            Command command = i == 0 ? new InitSwarm(new() { Id = "swarm" }, node) { At = default } : new JoinNode(node) { At = default };
            cluster.Apply((ulong)i + 1, EntryCodec.Write(new(2, (ulong)i), command));
        }

        var raft = new Raft();
        var managers = new RaftManagers(Nodes[0], new(1), cluster, raft)
        {
            Statuses = () => [.. new[] { (Nodes[1], b), (Nodes[2], c) }.Where(s => s.Item2 is not null)
                .Select(s => new MemberStatus(s.Item1, s.Item2!.Value, default, ""))],
        };
        await managers.HandOverAsync(TestContext.Current.CancellationToken);
        Assert.Equal(next, Nodes[(int)raft.Next!.Value.Value - 1].Value);
    }

    /// <summary>The fourth manager does not respond to Raft's messages.</summary>
    private sealed class Raft() : Doubles.StubRaft(TimeProvider.System)
    {
        internal PeerId? Next { get; private set; }

        public override MembershipView Members => new([new(1), new(2), new(3), new(4)], [], [new(4)]);

        public override Task TransferAsync(PeerId to, CancellationToken stop)
        {
            Next = to;
            return Task.CompletedTask;
        }
    }
}
