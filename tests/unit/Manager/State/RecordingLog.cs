using Orchestrator.Manager.Raft;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.State;

/// <summary>A cluster whose log is a list: a majority of one without a disk.</summary>
internal sealed class RecordingLog : StubRaft
{
    private readonly Lock guard = new();

    private RecordingLog()
        : base(TimeProvider.System) => Cluster.ProposeThrough(this);

    internal Cluster Cluster { get; } = new(1);

    internal List<ReadOnlyMemory<byte>> Entries { get; } = [];

    /// <summary>A proposal is appended when the returned task has completed.</summary>
    internal Func<Task> BeforeAppend { get; set; } = () => Task.CompletedTask;

    internal static async Task<RecordingLog> StartAsync(Node manager)
    {
        var log = new RecordingLog();
        Assert.Null((await log.Cluster.ProposeAsync(new InitSwarm(new() { Id = "swarm" }, manager) { At = Scene.Start }, default)).Refusal);
        return log;
    }

    /// <summary>Another manager, which has the state from a snapshot and leads from here on.</summary>
    internal async Task<RecordingLog> SuccessorAsync()
    {
        var next = new RecordingLog();
        using var snapshot = new MemoryStream();
        await Cluster.Capture().WriteAsync(snapshot, default);
        snapshot.Position = 0;
        await next.Cluster.RestoreAsync(snapshot, default);
        return next;
    }

    /// <summary>The leadership is lost when the log has this many entries.</summary>
    internal void LoseLeadershipAt(int entries) =>
        BeforeAppend = () => Entries.Count < entries ? Task.CompletedTask : throw new ProposalDroppedException("another manager leads");

    public override async Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop)
    {
        await BeforeAppend();
        lock (guard)
        {
            Entries.Add(entry);
            Cluster.Apply(Cluster.Current.Index + 1, entry);
            return Cluster.Current.Index;
        }
    }
}
