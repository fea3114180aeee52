using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class BatchTests
{
    [Fact]
    public async Task A_command_that_breaks_its_batch_fails_alone()
    {
        var cluster = new Cluster(
            1, step: (draft, command) => command is Turn turn && turn.Steps.Any(IsBroken)
                ? throw new InvalidOperationException()
                : CommandApplier.Step(draft, command));
        cluster.ProposeThrough(new Log(cluster));
        await cluster.ProposeAsync(new InitSwarm(new() { Id = "swarm" }, Scene.NodeOf(1, NodeRole.Manager)) { At = Scene.Start }, default);
        ImmutableArray<Command> commands = [.. Enumerable.Range(0, 9)
            .Select(i => new CreateNetwork(new($"n{i}"), new() { Name = i is 3 or 8 ? $"broken{i}" : $"n{i}" }) { At = Scene.Start })];
        var left = await Batch.ProposeAsync(cluster, commands, some => new Turn(some) { At = Scene.Start }, default);
        Assert.Equal([commands[3], commands[8]], left);
        Assert.Equal(7, cluster.Current.Networks.Values.Count(n => !n.Ingress));
    }

    private static bool IsBroken(Command command) => command is CreateNetwork { Spec.Name: ['b', ..] };

    /// <summary>A majority of one without a disk.</summary>
    private sealed class Log(Cluster cluster) : StubRaft(TimeProvider.System)
    {
        private ulong last;

        public override Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop)
        {
            cluster.Apply(++last, entry);
            return Task.FromResult(last);
        }
    }
}
