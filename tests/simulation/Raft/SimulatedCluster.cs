using System.Buffers.Binary;
using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Tests.Simulation.Raft;

/// <summary>
/// Voters over a network that loses, repeats, reorders and partitions, on disks of different speed that stall, under clocks of different
/// rate, driven by one seeded generator.
/// </summary>
internal sealed class SimulatedCluster
{
    private readonly SeededRandom random;
    private readonly SimulatedVoter[] voters;
    private readonly List<Message> wire = [];
    private readonly HashSet<PeerId> cutOff = [];
    private ulong proposed;

    private readonly bool changes;
    private readonly List<string>? script;
    private readonly HashSet<PeerId> stalled = [];

    /// <summary>The voter that was last put back to an image of its disk, and the term and the log that its leader had then.</summary>
    private (SimulatedVoter Voter, ulong Term, LogEnd End)? restored;

    /// <param name="script">Records every step, for debugging a failing seed.</param>
    /// <param name="spares">Nodes that are no members at first; with any, members change all the time.</param>
    internal SimulatedCluster(ulong seed, int size, int spares = 0, List<string>? script = null)
    {
        random = new(seed);
        changes = spares > 0;
        this.script = script;
        PeerId[] ids = [.. Enumerable.Range(1, size).Select(i => new PeerId((ulong)i))];
        voters =
        [
            .. ids.Select(id => new SimulatedVoter(id, ids, random, Checker)),
            .. Enumerable.Range(size + 1, spares).Select(i => new SimulatedVoter(new((ulong)i), [], random, Checker)),
        ];
    }

    internal SafetyChecker Checker { get; } = new();

    internal void InjectFaults(int steps)
    {
        for (var i = 0; i < steps; i++)
        {
            var voter = voters[random.Below(voters.Length)];
            switch (random.Below(1000))
            {
                case < 540:
                    DeliverOne();
                    break;
                case < 700:
                    if (random.Chance(voter.ClockRate))
                        Do(voter, "ticks", () => voter.Core.Tick());
                    break;
                case < 870:
                    if (voter.Disk.Busy && !stalled.Contains(voter.Id) && random.Chance(voter.DiskRate))
                        Complete(voter);
                    break;
                case < 940:
                    ProposeOrGoBack(voter);
                    break;
                case < 966:
                    Do(voter, "reads", voter.AskRead);
                    break;
                case < 974 when changes:
                    ChangeMembers(Array.Find(voters, v => v.Core.Role == Role.Leader) ?? voter);
                    break;
                case < 975:
                    Do(voter, "takes a snapshot", voter.TakeSnapshot);
                    break;
                case < 980:
                    if (voter != CatchingUp) // it would know what it has forgotten only from the next heartbeat
                        Do(voter, "crashes", voter.Crash);
                    break;
                case < 984:
                    Record($"{voter.Id} is cut off");
                    cutOff.Add(voter.Id);
                    break;
                case < 988:
                    Record($"{voter.Id} is back");
                    cutOff.Remove(voter.Id);
                    break;
                case < 990:
                    Record($"the disk of {voter.Id} stalls");
                    stalled.Add(voter.Id);
                    break;
                case < 994:
                    Record($"the disk of {voter.Id} goes on");
                    stalled.Remove(voter.Id);
                    break;
                case < 996:
                    Do(voter, "hears that a connection broke", () => Break(voter));
                    break;
                default:
                    var to = voters[random.Below(voters.Length)].Id;
                    Do(voter, $"hands over to {to}", () => voter.Core.TransferTo(to));
                    break;
            }
        }
    }

    /// <summary>The voters that a heartbeat has found to lack what they had acknowledged.</summary>
    internal int Regressions { get; private set; }

    private SimulatedVoter? CatchingUp => restored is var (voter, term, end)
        && !(voter.Disk.HardState.Term >= term && voter.Core.Log.End.Covers(end) && !voter.Disk.Busy) ? voter : null;

    private void ProposeOrGoBack(SimulatedVoter voter)
    {
        if (changes || random.Chance(85))
            Propose(voter);
        else if (random.Chance(25))
            Do(voter, "gets an image of its disk", () => voter.DiskImage = voter.Disk.Copy());
        else
            GoBack(voter);
    }

    /// <summary>Within the guarantee of src/Manager/Raft/README.md: one voter at a time, which hears the leader first.</summary>
    private void GoBack(SimulatedVoter voter)
    {
        var term = voters.Max(v => v.Core.Term);
        var leader = Array.Find(voters, v => v != voter && v.Core.HasAppliedOwnTerm && v.Core.Term == term);
        if (leader is null || CatchingUp is not null || leader.Core.Followers[voter.Id].Acknowledged > leader.Core.Log.Stable)
            return;
        var sent = wire.Count;
        Do(leader, "ticks", () => leader.Core.Tick());
        if (wire.Skip(sent).FirstOrDefault(m => m.Kind == MessageKind.Heartbeat && m.To == voter.Id) is not { } heartbeat)
            return;
        wire.RemoveAll(m => m.From == voter.Id);
        restored = (voter, term, leader.Core.Log.End);
        Do(voter, "boots from the image of its disk", voter.BootFromImage);
        Do(voter, $"hears {Text(heartbeat)}", () => voter.Core.Step(heartbeat));
        Regressions += voter.Core.Regressions;
    }

    private void Break(SimulatedVoter voter)
    {
        var peer = voters[random.Below(voters.Length)].Id;
        voter.Core.ReportUnreachable(peer);
        if (voter.Core.Leader == peer)
            voter.Core.ForgetLeader();
    }

    private void Do(SimulatedVoter voter, string what, Action act)
    {
        Record($"{voter.Id} {what}");
        act();
        Send(voter.ProcessReady());
    }

    private void Record(string what) => script?.Add(what);

    private void Complete(SimulatedVoter voter)
    {
        Record($"{voter.Id} has written");
        Send(voter.CompleteWrite());
    }

    /// <summary>With a whole network and working disks a new proposal commits everywhere, and every state is the same.</summary>
    internal void Heal()
    {
        Record("everything heals");
        cutOff.Clear();
        var goal = 0ul;
        var asked = false;
        for (var round = 0; round < 3000; round++)
        {
            foreach (var voter in voters)
            {
                if (round % 5 == 0)
                    voter.Core.Tick();
                Send(voter.ProcessReady());
                while (voter.Disk.Busy)
                    Complete(voter);
            }

            for (var n = wire.Count; n > 0; n--)
                Deliver(0);
            // A removed voter's view does not count: it gets no messages any more.
            var leader = voters.SingleOrDefault(
                v => v.Core.HasAppliedOwnTerm && !v.Core.IsChanging && Members(v).All(o => o.Core.Leader == v.Id));
            var members = leader is null ? [] : Members(leader);
            if (leader is not null && goal == 0)
                goal = Propose(leader);
            if (goal > 0 && leader is not null
                && members.All(v => v.Core.Log.Applied >= goal && v.Core.Log.Applied == leader.Core.Log.Applied))
            {
                Assert.All(members, v => Assert.Equal(leader.State, v.State));
                if (!asked)
                {
                    asked = true;
                    foreach (var member in members)
                        Do(member, "reads", member.AskRead);
                }

                if (members.All(m => m.OpenReads == 0))
                    return;
            }

            if (goal > 0 && leader is not null && members.All(v => v.Core.Log.Last < goal))
                goal = 0; // its leader was replaced before anybody else had it
        }

        throw new InvalidOperationException(
            "the healed cluster does not agree: "
            + string.Join(
                "; ", voters.Select(v => $"{v.Id} {v.Core.Role} term {v.Core.Term} last {v.Core.Log.Last} commit {v.Core.Log.Commit}")));
    }

    private SimulatedVoter[] Members(SimulatedVoter of) => [.. of.Core.Membership.Peers.Select(p => voters[(int)p.Value - 1])];

    private void ChangeMembers(SimulatedVoter voter)
    {
        List<PeerId> chosen = [.. voters.Select(v => v.Id).Where(_ => random.Chance(60))];
        if (chosen.Count == 0)
            return;
        List<PeerId> learners = [.. voters.Select(v => v.Id).Except(chosen).Where(_ => random.Chance(40))];
        Record($"{voter.Id} is to change the members to {string.Join(',', chosen)} learners {string.Join(',', learners)}");
        if (voter.Core.ProposeMembership(chosen, learners) is not null)
            Changes++;
        Send(voter.ProcessReady());
    }

    internal int Changes { get; private set; }

    private ulong Propose(SimulatedVoter voter)
    {
        var data = new byte[8];
        BinaryPrimitives.WriteUInt64LittleEndian(data, ++proposed + 1000);
        Record($"{voter.Id} proposes {proposed}");
        var position = voter.Core.Propose(data);
        Send(voter.ProcessReady());
        return position?.Index ?? 0;
    }

    private void Send(List<Message> outgoing) => wire.AddRange(outgoing);

    private void DeliverOne()
    {
        if (wire.Count == 0)
            return;
        var at = random.Chance(70) ? 0 : random.Below(wire.Count);
        if (random.Chance(3))
            wire.Add(wire[at]);
        if (random.Chance(4))
            Lose(at);
        else
            Deliver(at);
    }

    private void Lose(int at)
    {
        var m = wire[at];
        Record($"lost: {Text(m)}");
        wire.RemoveAt(at);
        if (m.Kind == MessageKind.Snapshot)
            voters[(int)m.From.Value - 1].Core.ReportSnapshotLost(m.To);
    }

    private void Deliver(int at)
    {
        var m = wire[at];
        if (cutOff.Contains(m.From) != cutOff.Contains(m.To))
        {
            Lose(at);
            return;
        }

        Record(Text(m));
        wire.RemoveAt(at);
        var to = voters[(int)m.To.Value - 1];
        to.Core.Step(m);
        Send(to.ProcessReady());
    }

    private static string Text(Message m) =>
        $"{m.From}->{m.To} {m.Kind} term {m.Term} at {m.LogIndex}/{m.LogTerm} commit {m.Commit}{(m.Reject ? " REJECT" : "")} hint {m.Hint} read {m.Context}"
        + $" from {m.Offset}/{m.Length} snapshot {m.Snapshot?.Index} entries {m.Entries.Count}";

    internal int Reads => voters.Sum(v => v.CompletedReads);
}
