using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>
/// A simulated replicated log in place of Raft: one log, at most one manager whose proposals are committed, and a manager that was cut off
/// believes for a second that it still leads. Raft itself is simulated elsewhere.
/// </summary>
internal sealed class SharedLog(VirtualTime clock, SeededRandom chance)
{
    private readonly VirtualTime time = clock;
    private readonly SeededRandom random = chance;
    private readonly List<byte[]> entries = [];
    private readonly List<Replica> replicas = [];
    private ulong term;

    /// <summary>The replica whose proposals are committed; null during an election.</summary>
    internal Replica? Leader { get; private set; }

    internal Replica Join(PeerId id, Cluster cluster)
    {
        var replica = new Replica(this, id, cluster);
        replicas.Add(replica);
        return replica;
    }

    /// <summary>Makes the replica the leader; the former leader learns of it unless it is cut off.</summary>
    internal void Elect(Replica next)
    {
        term++;
        Leader = next;
        foreach (var replica in replicas.Where(s => !s.IsCut))
            replica.SetLeadership(new(term, next.Id, replica == next));
    }

    /// <summary>No replica leads, and every replica that is not cut off knows it.</summary>
    internal void Depose()
    {
        Leader = null;
        foreach (var replica in replicas.Where(s => !s.IsCut))
            replica.SetLeadership(new(term, null, IsLeader: false));
    }

    /// <summary>No word to or from the other managers: it goes on leading for the length of an election, in vain.</summary>
    internal async Task CutAsync(Replica replica)
    {
        replica.IsCut = true;
        if (Leader == replica)
            Leader = null;
        await Task.Delay(TimeSpan.FromSeconds(1), time, CancellationToken.None);
        if (replica.IsCut)
            replica.SetLeadership(new(term, null, IsLeader: false));
    }

    internal void Heal(Replica replica)
    {
        replica.IsCut = false;
        CatchUp(replica);
        replica.SetLeadership(new(term, Leader?.Id, replica == Leader));
    }

    private void CatchUp(Replica replica)
    {
        while (replica.Applied < entries.Count)
        {
            var entry = entries[replica.Applied++];
            replica.Cluster.Apply((ulong)replica.Applied, entry);
        }
    }

    /// <summary>One manager's end of the log.</summary>
    internal sealed class Replica(SharedLog log, PeerId id, Cluster cluster) : StubRaft(log.time)
    {
        internal PeerId Id { get; } = id;
        internal Cluster Cluster { get; } = cluster;
        internal bool IsCut { get; set; }
        internal int Applied { get; set; }

        public override MembershipView Members => new([.. log.replicas.Select(s => s.Id).Order()], [], []);

        public override async Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop)
        {
            if (!Current.IsLeader)
                throw new NotLeaderException(Current.Leader);
            await Task.Delay(TimeSpan.FromMicroseconds(500 + log.random.Below(4000)), log.time, stop);
            while (IsCut && Current.IsLeader)
                await Changed.WaitAsync(stop);
            if (log.Leader != this)
                throw new ProposalDroppedException("leadership was lost");
            log.entries.Add(entry.ToArray());
            var index = (ulong)log.entries.Count;
            foreach (var replica in log.replicas.Where(s => !s.IsCut))
                log.CatchUp(replica);
            return index;
        }

        public override async Task ReadIndexAsync(CancellationToken stop)
        {
            await Task.Delay(TimeSpan.FromMicroseconds(500 + log.random.Below(2000)), log.time, stop);
            while (IsCut && Current.IsLeader)
                await Changed.WaitAsync(stop);
            if (log.Leader is null || IsCut)
                throw new NotLeaderException(null);
            log.CatchUp(this);
        }
    }
}
