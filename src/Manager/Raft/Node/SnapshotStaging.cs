using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>Writes a leader's snapshot to the journal as its chunks arrive. Each chunk is acknowledged when it is written.</summary>
internal sealed class SnapshotStaging(IJournal journal, IPeerNetwork network)
{
    private ISnapshotWriter? writer;

    internal async Task TakeAsync(StagedChunk staged)
    {
        var chunk = staged.Chunk;
        if (chunk.Offset == 0)
        {
            await DropAsync();
            writer = journal.BeginSnapshot(chunk.Snapshot!);
        }

        if (writer is null || writer.Length != chunk.Offset)
            throw new InvalidOperationException(
                $"a piece from {chunk.Offset} on does not follow {writer?.Length} bytes of snapshot {chunk.Snapshot!.Index}");
        await writer.AppendAsync(chunk.SnapshotData);
        if (staged.Reply is { } reply)
            network.Send(reply);
    }

    /// <summary>Makes the staged snapshot the journal's own. Completes when that is durable.</summary>
    internal Task InstallAsync(HardState state)
    {
        var complete = writer ?? throw new InvalidOperationException("no snapshot is staged");
        writer = null;
        return FinishAsync(complete, complete.InstallAsync(state));
    }

    internal async Task DropAsync()
    {
        if (writer is not null)
            await writer.DisposeAsync();
        writer = null;
    }

    private static async Task FinishAsync(ISnapshotWriter complete, Task write)
    {
        await using (complete)
            await write;
    }
}
