using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Load;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Tests.Unit.Worker.Agent.Load;

public sealed class LoadPlanTests
{
    private static readonly ServiceId Web = new("web");

    [Fact]
    public void Means_are_over_the_whole_window_and_a_task_needs_two_readings()
    {
        var load = LoadPlan.Measure(
        [
            Reading(0, 500, ("old", 9000)), Reading(1, 10, ("old", 9800), ("new", 700)),
            Reading(2, 30, ("old", 10_200), ("new", 1100), ("next", 5)),
        ]);
        Assert.Equal([new TaskLoad(new("old"), 600, 1), new TaskLoad(new("new"), 200, 1)], load.Tasks);
        Assert.Equal((new RequestRate(Web, 20), true), (Assert.Single(load.Routes), load.HasAllRoutes));
    }

    [Fact]
    public void Requests_of_an_unknown_time_count_as_use_and_not_as_a_rate()
    {
        var load = LoadPlan.Measure([Reading(0, 1), Reading(1, null), Reading(2, 100_000)]);
        Assert.Equal((new RequestRate(Web, 0), false), (Assert.Single(load.Routes), load.HasAllRoutes));
    }

    [Fact]
    public void A_backend_is_busy_with_open_requests_at_two_readings_and_that_is_reported_early()
    {
        var load = LoadPlan.Measure([Open(0, "10.0.0.2", "10.0.0.3"), Open(1, "10.0.0.3", "10.0.0.4")]);
        Assert.Equal(["10.0.0.3"], Assert.Single(load.Routes).BusyBackends);
        Assert.True(LoadPlan.HasChanged(new() { HasAllRoutes = true, Routes = [new(Web, 0)] }, load));
        Assert.False(LoadPlan.HasChanged(load, load));

        static LoadReading Open(int second, params string[] busy) =>
            Reading(second, 0) with { Requests = [new(Web, 0) { BusyBackends = busy }] };
    }

    [Theory]
    [InlineData(105, false)]
    [InlineData(115, true)]
    [InlineData(85, true)]
    public void Only_a_large_change_is_reported_early(int rate, bool isEarly) =>
        Assert.Equal(isEarly, LoadPlan.HasChanged(new() { Routes = [new(Web, 100)] }, new() { Routes = [new(Web, rate)] }));

    private static LoadReading Reading(int second, int? requests, params (string Id, long Milliseconds)[] tasks) => new(
        TimeSpan.FromSeconds(second),
        tasks.ToDictionary(t => new TaskId(t.Id), t => new TaskCounters(Web, t.Milliseconds * 1_000_000, 9) { OwnMemoryBytes = 1 }),
        requests is { } count ? [new(Web, count)] : null);
}
