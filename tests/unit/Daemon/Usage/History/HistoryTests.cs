using Orchestrator.Daemon.Usage;
using Orchestrator.Daemon.Usage.History;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Agent.Tasks;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Tests.Unit.Daemon.Usage.History;

public sealed class HistoryTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly ServiceId Web = new("web");
    private readonly string root = Directory.CreateTempSubdirectory("orch-unit-history-").FullName;

    [Fact]
    public void A_step_has_the_mean_of_its_usage_and_the_sum_of_its_counts_and_a_gap_is_no_zero()
    {
        var store = new HistoryStore(root);
        store.Append(Start, MinuteWith(cpu: 100, requests: 10));
        store.Append(Start.AddMinutes(1), MinuteWith(cpu: 300, requests: 30));
        store.Append(Start.AddMinutes(4), MinuteWith(cpu: 50, requests: 1));

        var series = Read(new(Start, 120, 3), nodes: 1);

        Assert.Equal([200, null, 50], series[HistorySeries.MilliCpus]);
        Assert.Equal([64 << 20, null, 64 << 20], series[HistorySeries.MemoryLimitBytes]);
        Assert.Equal([2, null, 1], series[HistorySeries.Restarts]);
        Assert.Equal([40, null, 1], series[HistorySeries.Requests]);
    }

    [Fact]
    public void The_nodes_parts_are_added_and_their_latency_is_not()
    {
        new HistoryStore(root).Append(Start, MinuteWith(cpu: 100, requests: 10));
        var series = Read(new(Start, 60, 1), nodes: 3);
        Assert.Equal((300, 30), (series[HistorySeries.MilliCpus][0], series[HistorySeries.Requests][0]));
        Assert.Equal(1750, series[HistorySeries.MedianMicroseconds][0]);
    }

    [Fact]
    public void The_stored_form_of_a_minute_stays() => Assert.Equal(
        "4740AE6347B0172C04AC020001", Convert.ToHexString(MinuteCodec.Write([new(SeriesKey.Host, [300, 0, 1, 0, 0, 0])])));

    [Theory]
    [InlineData(1, 60)]
    [InlineData(24, 300)]
    [InlineData(24 * 7, 1800)]
    [InlineData(24 * 365, 1800)]
    public void A_period_gets_the_shortest_steps_that_fit(int hours, int seconds)
    {
        var now = Start.AddSeconds(12_345);
        var range = HistoryRange.Cover(now.AddHours(-hours), now.AddDays(9), now);
        Assert.Equal(seconds, range.StepSeconds);
        Assert.InRange(range.Count, 60, HistoryRange.MaxCount);
        Assert.InRange(range.Until, now, now.AddSeconds(seconds));
    }

    [Fact]
    public void A_problem_is_one_mark_from_its_begin_to_its_end_although_it_is_stored_again()
    {
        var (store, open) = (new HistoryStore(root), new Dictionary<string, OpenMark>(StringComparer.Ordinal));
        for (var minute = 0; minute <= 40; minute++)
        {
            var now = Start.AddMinutes(minute);
            var mark = new HistoryMark("key", Web.Value, Start, "down") { Severity = ProblemSeverity.Critical, Until = now };
            (var due, open) = MarkPlan.Follow(open, minute <= 25 ? [mark] : [], now);
            due.ForEach(one => store.Append(now, one));
        }

        var found = Assert.Single(store.ReadMarks([Web.Value], new(Start.AddMinutes(12), 60, 20), CancellationToken.None));
        Assert.Equal((Start, Start.AddMinutes(25)), (found.At, found.Until));
        Assert.Empty(store.ReadMarks(["other"], new(Start, 60, 60), CancellationToken.None));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    private static Minute MinuteWith(int cpu, long requests)
    {
        var sample = new UsageSample(TimeSpan.Zero, default, default, default, [new(new("task"), Web, cpu, 100)]);
        var tasks = new Dictionary<TaskId, TaskCounters> { [new("task")] = new(Web, 0, 0) { MemoryLimitBytes = 64 << 20 } };
        return new(
            [sample], new(TimeSpan.Zero, 1, default, default, default, tasks),
            new Dictionary<ServiceId, IncidentCount> { [Web] = new(Restarts: 1, OomKills: 0) },
            [new RouteTraffic { ServiceId = Web, Host = "a.test", Requests = requests, Latency = [0, requests] }]);
    }

    /// <summary>With a new store, as after a restart.</summary>
    private Dictionary<string, IReadOnlyList<long?>> Read(HistoryRange range, int nodes)
    {
        var parts = new HistoryStore(root).Read([SeriesKey.ForUsage(Web), SeriesKey.ForRequests(Web)], range, CancellationToken.None);
        return HistorySumPlan.Sum(Enumerable.Repeat(parts, nodes).SelectMany(part => part), range.Count);
    }
}
