using System.Buffers.Binary;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>
/// One service through good and bad deploys, second by second, while nodes fail and leaders change. Every host has a clock of its own.
/// <see cref="DeployRules"/> checks each command of the leader.
/// </summary>
internal sealed class DeployRun : TimeProvider
{
    private const int Events = 25;
    private const int MaxSeconds = 600;

    private readonly SeededRandom random;
    private readonly IdSource ids;
    private readonly DeployEvents events;
    private readonly DeployRules rules = new();
    private readonly List<string> decisions = [];
    private WorkQueue queue = new();
    private LeaderClock clock = new();
    private ClusterState state = ClusterState.Empty;
    private TimeSpan leaderSkew;

    /// <summary>The true time, which no host knows.</summary>
    private DateTimeOffset now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <param name="skew">The unit by which the clocks of nodes, and of the manager that clients call, differ from the true time.</param>
    internal DeployRun(ulong seed, TimeSpan skew)
    {
        random = new(seed);
        ids = new(bytes =>
        {
            bytes.Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, random.Next());
        });
        events = new(random, skew);
    }

    /// <summary>The clock of the leader's host.</summary>
    public override DateTimeOffset GetUtcNow() => now + leaderSkew;

    /// <returns>The leader's commands.</returns>
    internal List<string> Run()
    {
        foreach (var command in events.Begin(now))
            Apply(command);
        Pass(5);
        for (var i = 0; i < Events; i++)
        {
            if (random.Chance(10))
                ChangeLeader();
            Apply(events.Next(state, now, clock.Now(this)));
            now += TimeSpan.FromMilliseconds(1);
            Pass(random.Chance(90) ? random.Below(10) : 40);
        }

        while (events.Heal(state, clock.Now(this)) is { } repair)
            Apply(repair);
        for (var seconds = 0; FindMissing() is { } missing; seconds++)
        {
            Assert.True(seconds < MaxSeconds, $"{missing}: {DeployRules.Describe(state)}");
            Pass(1);
        }

        return decisions;
    }

    private string? FindMissing()
    {
        var service = state.Services[DeployEvents.Id];
        var live = state.Tasks.Scan().Where(t => t.IsLive).ToList();
        return service.UpdateStatus is not { IsCompleted: true } ? "the update does not end"
            : live.Count != (int)service.Spec.Mode.Replicated!.Replicas!.Value ? "the number of tasks is wrong"
            : live.Exists(t => !t.IsServing || !ReferenceEquals(t.Spec, service.Spec.TaskTemplate)) ? "a task is old or does not serve"
            : null;
    }

    private void ChangeLeader()
    {
        (queue, clock, leaderSkew) = (new(), new(), TimeSpan.FromSeconds(random.Below(600) - 300));
        state = state with { LeadsSince = clock.BeginTerm(state, this) };
    }

    private void Pass(int seconds)
    {
        Settle();
        for (var i = 0; i < seconds; i++)
        {
            now += TimeSpan.FromSeconds(1);
            if (events.Report(state, now) is [_, ..] reports)
                Apply(new ReportTasks(reports) { At = clock.Now(this) });
            if (RandomEvents.Activate(state, clock.Now(this)) is { Reports.Count: > 0 } activated)
                Apply(activated);
            Settle();
        }
    }

    private void Settle()
    {
        for (var turns = 0; ; turns++)
        {
            Assert.True(turns < 50, "the control loop does not rest");
            var at = clock.Now(this);
            var decision = ControlTurn.Plan(queue, state, at, ids);
            if (decision.Commands.Count == 0 && !queue.HasWork)
            {
                if (random.Chance(10))
                    ReferenceChecks.NoWorkIsMissed(state, at, decision.WakeAt);
                return;
            }

            if (random.Chance(5))
                continue; // the turn is lost
            decisions.Add(ReferenceChecks.Describe(decision.Commands));
            foreach (var command in decision.Commands)
                Apply(command);
            now += TimeSpan.FromMilliseconds(1);
        }
    }

    private void Apply(Command command)
    {
        var before = state;
        var applied = CommandApplier.Run(state, state.Index + 1, command with { Rules = ApplyRules.Newest });
        state = applied.Fault is { } fault ? throw fault : applied.State;
        rules.Check(before, command, state, now);
    }
}
