using System.Buffers.Binary;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>
/// The control loop against random commands, without Raft and agents, so that a seed takes milliseconds. Other entries get between a turn's
/// plan and its commit, turns are lost, and leaders change.
/// </summary>
internal sealed class PlanningRun
{
    private const int Events = 60;
    private const int MaxTurns = 50;
    private const int QuietRounds = 60;

    private readonly SeededRandom random;
    private readonly IdSource ids;
    private readonly RandomEvents events;
    private WorkQueue queue = new();
    private ClusterState state = ClusterState.Empty;
    private DateTimeOffset now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private DateTimeOffset? wakeAt;
    private (ClusterState State, DateTimeOffset Time) last = (ClusterState.Empty, default);

    internal PlanningRun(ulong seed)
    {
        random = new(seed);
        ids = new(bytes =>
        {
            bytes.Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, random.Next());
        });
        events = new(random, ids);
    }

    /// <summary>Whether services also mount cluster volumes.</summary>
    internal bool HasClusterVolumes { get; init; }

    /// <summary>Whether services also mount a shared folder.</summary>
    internal bool HasSharedFolder { get; init; }

    /// <summary>Whether an operator also changes, cancels and pauses jobs, and replaces their secret.</summary>
    internal bool HasJobs { get; init; }

    /// <summary>Whether an operator also rebalances, whenever a task can move.</summary>
    internal bool Rebalances { get; init; }

    /// <summary>Whether all services reserve room, and some have priorities.</summary>
    internal bool IsFull { get; init; }

    /// <summary>The number of tasks that were chosen as victims.</summary>
    internal int Victims { get; private set; }

    /// <summary>The states that moves have reached.</summary>
    internal HashSet<RebalanceMoveState> MoveStates { get; init; } = [];

    internal void Run()
    {
        Apply(new InitSwarm(new() { Id = "swarm" }, RandomEvents.NewNode(0)) { At = now });
        Apply(new JoinNode(RandomEvents.NewNode(1)) { At = now });
        Apply(events.ForNetwork(state, now));
        Apply(events.ForNetwork(state, now));
        var volumes = HasClusterVolumes ? new ClusterVolumeEvents(random, ids, () => (state, now), Apply) : null;
        var jobs = HasJobs ? new JobEvents(random, ids) : null;
        var folder = HasSharedFolder ? new SharedFolderEvents(random) : null;
        var full = IsFull ? new FullClusterEvents(random) : null;
        for (var i = 0; i < Events; i++)
        {
            var next = events.Next(state, now);
            Apply(volumes?.Adapt(next) ?? folder?.Adapt(next) ?? full?.Adapt(next) ?? next);
            volumes?.Step();
            if (folder is not null)
                Apply(folder.Next(state, now));
            if (jobs is not null)
                Apply(jobs.Next(state, now));
            if (Rebalances)
                Rebalance();
            if (random.Chance(2))
                queue = new();
            if (random.Chance(85))
                Settle();
            if (random.Chance(25))
                Wait(TimeSpan.FromSeconds(random.Chance(75) ? random.Below(6) : random.Below(400)));
        }

        Settle();
        if (IsFull)
            AssertPreemptionsEnd();
    }

    /// <summary>Left alone with sound nodes, no services preempt each other in turn. A scheduled job would start again and again.</summary>
    private void AssertPreemptionsEnd()
    {
        foreach (var job in state.Services.Values.Where(service => service.ScheduleStatus is not null))
            Apply(new RemoveService(job.Id) { At = now });
        var earlier = 0;
        for (var round = 0; round < QuietRounds; round++)
        {
            earlier = round == QuietRounds * 3 / 4 ? Victims : earlier;
            Apply(RandomEvents.Activate(state, now));
            Apply(events.Report(state, now, share: 100, failures: 0));
            Wait(TimeSpan.FromSeconds(30));
        }

        Assert.Equal(earlier, Victims);
    }

    /// <summary>Only services whose tasks all serve are moved, so the nodes get some time first.</summary>
    private void Rebalance()
    {
        MoveStates.UnionWith(state.Rebalance?.Moves.Select(move => move.State) ?? []);
        if (state.Rebalance is { IsActive: true })
        {
            if (random.Chance(5))
                Apply(new CancelRebalance { At = now });
            return;
        }

        Settle();
        Apply(events.Report(state, now, share: 100, failures: 0));
        if (RebalancePlan.Plan(state, new() { WithData = random.Chance(60) }, now, ids).Moves is [_, ..] moves)
            Apply(new BeginRebalance(ids.Next(), moves, IsAutomatic: false) { At = now });
    }

    /// <summary>Runs the loop only at the times that it asks for, so the check afterwards finds a time that it has missed.</summary>
    private void Wait(TimeSpan length)
    {
        var end = now + length;
        for (Settle(); wakeAt <= end; Settle())
            now = wakeAt > now ? wakeAt.Value : now;
        now = end > now ? end : now;
        if (!(wakeAt <= now))
            Check();
    }

    private void Settle()
    {
        for (var turns = 0; turns < MaxTurns; turns++)
        {
            var decision = ControlTurn.Plan(queue, state, now, ids);
            if (decision.Commands.Count == 0 && !queue.HasWork)
            {
                wakeAt = decision.WakeAt;
                Check();
                return;
            }

            var turn = new Turn(decision.Commands) { At = now };
            JobRules.Check(state, turn, queue.State);
            Victims += PriorityRules.CheckVictims(state, queue.State);
            if (random.Chance(10))
                Apply(events.Next(state, now));
            if (turn.Steps.Count > 0 && random.Chance(95))
                Apply(turn);
        }

        var next = ReferenceChecks.Describe(ControlTurn.Plan(queue, state, now, ids).Commands.Take(8));
        throw new InvalidOperationException($"the control loop does not rest after entry {state.Index}: {next}");
    }

    private void Apply(Command command)
    {
        var applied = CommandApplier.Run(state, state.Index + 1, command with { Rules = ApplyRules.Newest });
        if (command is not Turn)
            JobRules.Check(state, command, applied.State);
        state = applied.Fault is { } fault ? throw fault : applied.State;
        now += TimeSpan.FromMilliseconds(1);
    }

    /// <summary>Only tasks of one slot share an address, and only one of them is meant to run.</summary>
    private void AssertAddressesAreExclusive()
    {
        var holders =
            from task in state.Tasks.Scan()
            where !task.IsGone
            from attachment in task.NetworksAttachments
            from address in attachment.Addresses
            group task by (attachment.NetworkId, address);
        foreach (var tasks in holders)
        {
            Assert.Single(tasks.DistinctBy(t => (t.ServiceId, SlotId.For(t))));
            Assert.InRange(tasks.Count(t => t.DesiredState == TaskState.Running && !t.Status.State.IsTerminal()), 0, 1);
        }
    }

    private void Check()
    {
        var isSame = !state.Differs(last.State, StateParts.Members | StateParts.Work);
        if (!isSame || now - last.Time >= TimeSpan.FromSeconds(1))
            ReferenceChecks.NoWorkIsMissed(state, now, wakeAt);
        last = (state, now);
        if (isSame)
            return;
        ReferenceChecks.IndexesAreRight(state);

        // The promises of a loop at rest, stated without the plans.
        DeployRules.NoNodeIsOverbooked(state);
        PriorityRules.NoTaskWaitsForALowerPriority(state);
        AssertAddressesAreExclusive();
        SharedFolderInvariants.ClientsCoverTasks(state);
        foreach (var service in state.Services.Values.Where(s => !s.PendingDelete))
        {
            var slots = state.Tasks.OfService(service.Id).Where(t => t.DesiredState < TaskState.Remove).ToLookup(SlotId.For);
            if (service.ScheduleStatus is { } runs)
            {
                // Only a task from before the job had a history can be of another run.
                Assert.All(
                    slots.SelectMany(s => s).Where(t => t.IsLive && (t.JobIteration == service.JobStatus!.JobIteration || !t.MayRun)),
                    t => Assert.Equal(runs.Running?.JobIteration, t.JobIteration));
            }

            // A migration that was rolled back gets no task.
            if (service is { Spec.Mode.Replicated: not null, Migration: null or { Hold: null } })
                Assert.Equal((int)ReplicaCount.For(service), slots.Count);
        }
    }
}
