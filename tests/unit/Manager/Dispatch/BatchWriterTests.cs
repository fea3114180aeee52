using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class BatchWriterTests : IDisposable
{
    private readonly Cluster cluster = new(1);
    private readonly CancellationTokenSource term = new();
    private readonly FakeTimeProvider clock = new();
    private readonly SessionTable sessions;
    private readonly List<Command> entries = [];

    public BatchWriterTests()
    {
        var joins = Enumerable.Range(2, 99).Select(node => new JoinNode(Scene.NodeOf(node)) { At = Scene.Start });
        var init = new InitSwarm(new() { Id = "swarm" }, Scene.NodeOf(1, NodeRole.Manager)) { At = Scene.Start };
        cluster.Apply(1, EntryCodec.Write(default, init));
        cluster.Apply(2, EntryCodec.Write(default, new Turn([.. joins]) { At = Scene.Start }));
        cluster.ProposeThrough(new RecordingLog(cluster, entries));
        sessions = new(cluster, () => null, new(RandomNumberGenerator.Fill), clock);
        sessions.Begin(term.Token);
    }

    public void Dispose() => term.Dispose();

    [Fact]
    public async Task Registrations_share_an_entry_and_those_that_change_nothing_write_nothing()
    {
        var registrar = new NodeRegistrar(cluster, sessions, clock);
        var first = RegisterAll();
        var loop = registrar.WriteAsync(term.Token);
        await first;
        await RegisterAll();
        Assert.Equal(100, Assert.IsType<Turn>(Assert.Single(entries)).Steps.Count);
        await StopAsync(loop);

        Task RegisterAll() => Task.WhenAll([.. cluster.Current.Nodes.Values.Select(node => registrar.RegisterAsync(
            sessions.Open(new() { NodeId = node.Id, Description = node.Description!, Address = "192.0.2.1:2377" }, default), default))]);
    }

    [Theory]
    [InlineData(100, 10)]
    [InlineData(1, 1000)]
    public async Task Reports_share_entries_of_a_limited_size(int nodes, int updates)
    {
        var writer = new ReportWriter(cluster, sessions.NotLeading, clock, NullLogger.Instance);
        var update = new TaskStatusUpdate { TaskId = new("task"), Status = new() { State = TaskState.Running } };
        var stored = Task.WhenAll([.. cluster.Current.Nodes.Keys.Take(nodes).Select(node => writer.StoreAsync(
            new() { NodeId = node, SessionId = "s", Updates = [.. Enumerable.Repeat(update, updates)] }, default))]);
        var loop = writer.RunAsync(term.Token);
        await stored;
        Assert.Equal([400, 400, 200], entries.Cast<ReportTasks>().Select(entry => entry.Nodes.Sum(node => node.Updates.Count)));
        await StopAsync(loop);
    }

    private async Task StopAsync(Task loop)
    {
        await term.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop);
    }

    private sealed class RecordingLog(Cluster cluster, List<Command> entries) : StubRaft(TimeProvider.System)
    {
        public override Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop)
        {
            entries.Add(EntryCodec.ReadCommand(entry.Span));
            cluster.Apply(cluster.Current.Index + 1, entry);
            return Task.FromResult(cluster.Current.Index);
        }
    }
}
