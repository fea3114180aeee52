using Orchestrator.Manager.Leadership;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Schedules;

[Trait("Seeded", "true")]
public sealed class ScheduleTests(ITestOutputHelper output)
{
    public static TheoryData<ulong> Years => [.. Seeds.Take(1)];

    [Theory]
    [MemberData(nameof(Years))]
    public void In_a_year_each_time_runs_once_or_is_reported_as_missed(ulong seed)
    {
        var year = new ScheduleYear(seed);
        year.Run();
        output.WriteLine($"seed {seed}: {year.LeaderChanges} leader changes, {year.JumpsForward} jumps forward, {year.JumpsBack} back");
        output.WriteLine($"{"zone and schedule",-32} calendar expected  made twice missed  in other years");
        Assert.All(year.Jobs, job =>
        {
            var calendar = job.Calendar.Where(time => time <= ScheduleYear.End).ToList();
            var made = job.Made.FindAll(time => time > ScheduleYear.Start && time <= ScheduleYear.Horizon);
            var missed = calendar.Except(made).ToList();
            output.WriteLine(
                $"{job.Id.Value,-32} {calendar.Count,8} {job.Expected.Count,8} {made.Count,5} {made.Count - made.Distinct().Count(),5} "
                + $"{missed.Count,6} {job.Made.Count - made.Count,15}");
            Assert.Equal(job.Expected.Order(), made.Order());
            Assert.Empty(job.Unseen.Except(made).Except(job.Reported));
        });
    }

    [Fact]
    public void A_sleeping_leader_notices_that_its_clock_was_set_forward_and_back()
    {
        var plane = new SimulatedControlPlane(1, nodes: 1);
        plane.Faults.Active = false;
        plane.RunFor(TimeSpan.FromMinutes(1)); // the node reports its version
        var id = plane.Create(new()
        {
            Name = "report", Mode = new() { ReplicatedJob = new() }, TaskTemplate = new() { ContainerSpec = new() { Image = "job:1" } },
            Orch = new() { Schedule = new() { Cron = "0 12 * * *", Timeout = TimeSpan.FromMinutes(1) } },
        });
        var noon = ScheduleYear.Start.AddHours(12);
        plane.RunFor(TimeSpan.FromMinutes(2));
        Assert.Equal((noon, 0), (Status().Next!.Value, Status().Runs.Count));

        plane.SetClock(TimeSpan.FromDays(30));
        plane.RunFor(ControlLoop.ClockCheck + TimeSpan.FromSeconds(1));
        Assert.Equal(noon.AddDays(29), Status().Running?.ScheduledAt);

        // The run's start is a month ahead now, and its timeout still comes.
        plane.SetClock(TimeSpan.Zero);
        plane.RunFor(TimeSpan.FromMinutes(2));
        Assert.Equal((noon, RunState.TimedOut), (Status().Next!.Value, Status().Runs[^1].State));

        ScheduleStatus Status() => plane.State.Services[id].ScheduleStatus!;
    }
}
