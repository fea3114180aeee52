using System.Buffers.Binary;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Planning;

namespace Orchestrator.Tests.Simulation.Schedules;

/// <summary>
/// The control loop's turns and the leader's clock through the year 2026, without Raft and agents. The loop runs only at the times that it
/// asks for, and after a fault. Turns are lost and written twice, leaders change and stay away, and the clock is set and corrected.
/// </summary>
internal sealed class ScheduleYear : TimeProvider
{
    internal static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    internal static readonly DateTimeOffset End = Start.AddYears(1);

    /// <summary>The calendars go on for some days, because a clock may be ahead at the end of the year.</summary>
    internal static readonly DateTimeOffset Horizon = End.AddDays(5);

    private readonly SeededRandom random;
    private readonly IdSource ids;
    private readonly Dictionary<ServiceId, ScheduledJob> jobs;
    private WorkQueue queue = new();
    private LeaderClock clock = new();
    private ClusterState state = ClusterState.Empty;
    private DateTimeOffset real = Start;
    private TimeSpan error;
    private TimeSpan? sleep;

    internal ScheduleYear(ulong seed)
    {
        random = new(seed);
        ids = new(bytes =>
        {
            bytes.Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, random.Next());
        });
        jobs = ZoneOf2026.All.SelectMany(zone => ExpectedTimes.All.Select(times => new ScheduledJob(times, zone, Start, Horizon)))
            .ToDictionary(job => job.Id);
    }

    internal IEnumerable<ScheduledJob> Jobs => jobs.Values;
    internal int LeaderChanges { get; private set; }
    internal int JumpsForward { get; private set; }
    internal int JumpsBack { get; private set; }

    public override DateTimeOffset GetUtcNow() => real + error;

    internal void Run()
    {
        Apply(new InitSwarm(new() { Id = "swarm" }, RandomEvents.NewNode(0)) { At = real });
        foreach (var (number, job) in Jobs.Index())
        {
            Apply(new CreateService(job.Id, new()
            {
                Name = $"job{number}", Mode = number % 2 == 0 ? new() { ReplicatedJob = new() } : new() { GlobalJob = new() },
                TaskTemplate = new() { ContainerSpec = new() { Image = "job:1" } }, Orch = new() { Schedule = job.Schedule },
            }) { At = real });
        }

        Settle();
        Pass(TimeSpan.FromDays(2));
        while (real < End.AddDays(-7))
        {
            Disturb();
            Pass(TimeSpan.FromDays(3) + Below(TimeSpan.FromDays(2)));
        }

        Pass(End - real);
    }

    private void Disturb()
    {
        var wrong = random.Below(10) switch
        {
            0 => TimeSpan.FromDays(400),
            1 => TimeSpan.FromDays(-9000),
            2 or 3 or 4 => Below(TimeSpan.FromHours(30)),
            5 or 6 or 7 => -Below(TimeSpan.FromHours(30)),
            _ => TimeSpan.Zero,
        };
        if (wrong == TimeSpan.Zero)
        {
            ChangeLeader(Below(TimeSpan.FromHours(40)), TimeSpan.Zero);
            return;
        }

        SetClock(wrong);
        Pass(Below(TimeSpan.FromHours(12)));
        if (random.Chance(50))
            SetClock(TimeSpan.Zero);
        else
            ChangeLeader(TimeSpan.FromSeconds(2), TimeSpan.Zero);
    }

    private TimeSpan Below(TimeSpan max) => TimeSpan.FromSeconds(1 + random.Below((int)max.TotalSeconds));

    private void SetClock(TimeSpan wrong) => Jump(TimeSpan.Zero, wrong);

    private void ChangeLeader(TimeSpan outage, TimeSpan wrong)
    {
        (queue, clock) = (new(), new());
        LeaderChanges++;
        Jump(outage, wrong, isNewLeader: true);
    }

    private void Jump(TimeSpan outage, TimeSpan wrong, bool isNewLeader = false)
    {
        var before = GetUtcNow();
        (JumpsForward, JumpsBack) = (JumpsForward + (wrong > error ? 1 : 0), JumpsBack + (wrong < error ? 1 : 0));
        (real, error) = (real + outage, wrong);
        foreach (var job in Jobs)
            job.ExpectLast(before, GetUtcNow());
        if (isNewLeader)
            state = state with { LeadsSince = clock.BeginTerm(state, this) };
        Settle();
    }

    /// <summary>Some leaders end at the very time at which a run is due.</summary>
    private void Pass(TimeSpan length)
    {
        for (var end = real + length; real < end;)
        {
            var (before, isDue) = (GetUtcNow(), sleep <= end - real);
            var step = isDue ? sleep!.Value : end - real;
            var changesLeader = isDue && random.Chance(3);
            real += changesLeader ? step - TimeSpan.FromTicks(1) : step;
            foreach (var job in Jobs)
                job.ExpectAll(before, GetUtcNow());
            if (changesLeader)
                ChangeLeader(Below(TimeSpan.FromSeconds(30)), error);
            else
                Settle();
        }
    }

    /// <summary>Runs the loop until it sleeps. The node completes each task at once.</summary>
    private void Settle()
    {
        while (true)
        {
            var (now, lead) = clock.Read(this);
            var decision = ControlTurn.Plan(queue, state = state with { ClockLead = lead }, now, ids);
            if (decision.Commands.Count == 0 && !queue.HasWork)
            {
                sleep = decision.WakeAt - now;
                return;
            }

            var turn = new Turn(decision.Commands) { At = now };
            for (var times = random.Chance(3) ? 0 : random.Chance(3) ? 2 : 1; times > 0; times--)
                Apply(turn);
            foreach (var task in state.Tasks.Scan().Where(t => t.OccupiesNode).ToList())
                Complete(task, now);
        }
    }

    private void Complete(ServiceTask task, DateTimeOffset now)
    {
        var time = state.Services[task.ServiceId].ScheduleStatus!.Runs.Single(run => run.Number == task.Run).ScheduledAt!.Value;
        Assert.True(time <= GetUtcNow(), $"{task.ServiceId} ran before {time:u}");
        jobs[task.ServiceId].Made.Add(time);
        var status = new ServiceTaskStatus { State = TaskState.Complete, Timestamp = now };
        Apply(new ReportTasks([new(task.NodeId, [new() { TaskId = task.Id, Status = status }])]) { At = now });
    }

    private void Apply(Command command)
    {
        var applied = CommandApplier.Run(state, state.Index + 1, command with { Rules = ApplyRules.Newest });
        state = applied.Fault is { } fault ? throw fault : applied.State;
        Assert.Null(applied.Outcome.Refusal);
        foreach (var change in applied.Changes)
        {
            if (change is not { Before: Service { ScheduleStatus: { } old }, After: Service { ScheduleStatus: { } status } job })
                continue;
            foreach (var missed in status.Runs.Except(old.Runs).Where(run => run.State == RunState.Missed))
                jobs[job.Id].Report(missed, real.AddDays(2));
        }
    }
}
