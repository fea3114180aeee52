using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// The callers whose proposals are not applied yet, and those that wait until this node has applied everything up to a read point.
/// </summary>
internal sealed class WaitingCallers
{
    private readonly Queue<(ulong Index, ulong Term, TaskCompletionSource<ulong> Done)> proposals = new();
    private readonly Queue<(ulong Read, TaskCompletionSource<ulong> Done)> reads = new();
    private readonly PriorityQueue<TaskCompletionSource<ulong>, ulong> awaiting = new();

    /// <summary>The proposal became the entry at this position, unless another leader's entry replaces it.</summary>
    internal void Proposed((ulong Index, ulong Term) position, TaskCompletionSource<ulong> done) =>
        proposals.Enqueue((position.Index, position.Term, done));

    /// <summary>The leader was asked for a read point, under this number.</summary>
    internal void AskedRead(ulong read, TaskCompletionSource<ulong> done) => reads.Enqueue((read, done));

    /// <summary>Completes the proposals that the entry decides: its own, and older ones that it has overtaken.</summary>
    internal void Applied(Entry entry)
    {
        while (proposals.TryPeek(out var oldest) && oldest.Index <= entry.Index)
        {
            var (index, term, done) = proposals.Dequeue();
            if (index == entry.Index && term == entry.Term)
                done.TrySetResult(index);
            else
                done.TrySetException(new ProposalDroppedException("another leader's entry took its place"));
        }
    }

    /// <summary>Takes new read points, and completes the reads whose point is applied.</summary>
    internal void CompleteReads(IReadOnlyList<ReadPoint> points, ulong applied)
    {
        foreach (var (through, index) in points)
        {
            while (reads.TryPeek(out var read) && read.Read <= through)
            {
                reads.Dequeue();
                if (index is { } wanted)
                    awaiting.Enqueue(read.Done, wanted);
                else
                    read.Done.TrySetException(new ProposalDroppedException("the leader was lost before it answered"));
            }
        }

        while (awaiting.TryPeek(out var done, out var wanted) && wanted <= applied)
        {
            awaiting.Dequeue();
            done.TrySetResult(wanted);
        }
    }

    /// <summary>
    /// Drops the proposals if they were made in another term than the one in which this node leads; null: it does not lead.
    /// </summary>
    internal void KeepProposalsOf(ulong? term)
    {
        if (proposals.TryPeek(out var oldest) && oldest.Term != term)
            DropProposals("leadership was lost while it was under way");
    }

    /// <summary>No leader is known. It may take long until this manager is up to date again, and a caller can ask again.</summary>
    internal void LoseLeader() => DropAwaiting("the leader was lost before this manager was up to date");

    internal void Stop()
    {
        DropProposals("this manager is stopping");
        while (reads.TryDequeue(out var read))
            read.Done.TrySetException(RaftErrors.Stopping());
        DropAwaiting("this manager is stopping");
    }

    private void DropProposals(string reason)
    {
        while (proposals.TryDequeue(out var dropped))
            dropped.Done.TrySetException(new ProposalDroppedException(reason));
    }

    private void DropAwaiting(string reason)
    {
        while (awaiting.TryDequeue(out var read, out _))
            read.TrySetException(new ProposalDroppedException(reason));
    }
}
