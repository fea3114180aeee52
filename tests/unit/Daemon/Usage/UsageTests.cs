using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Daemon.Usage;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Tests.Unit.Daemon.Usage;

public sealed class UsageTests
{
    private const long Second = 1_000_000_000;

    private static readonly ServiceId Web = new("web");
    private static readonly NodeId Host1 = new("host1");
    private static readonly TimeSpan Interval = UsageSampler.Interval;

    [Fact]
    public void A_host_is_busy_for_all_time_but_idle_and_iowait() => Assert.Equal(
        new UsedAmount(137, 1037), UsageCounterReader.ParseCpuTicks("cpu  100 1 30 800 100 2 3 1 50 0\ncpu0 9 9 9 9\n"u8));

    [Fact]
    public void A_counter_is_found_by_its_full_name()
    {
        var stat = "total_inactive_file 9\ninactive_file_extra 8\ninactive_file 7"u8;

        Assert.Equal(7, CgroupStatParser.Value(stat, "inactive_file"u8));
        Assert.Null(CgroupStatParser.Value(stat, "active_file"u8));
    }

    [Fact]
    public void A_service_uses_what_its_tasks_that_go_on_start_and_restart_use()
    {
        var before = Counters(TimeSpan.Zero, new(100, 1000), ("old", 10 * Second), ("restarted", 99 * Second), ("ended", Second));
        var now = Counters(TimeSpan.FromSeconds(10), new(350, 2000), ("old", 15 * Second), ("restarted", Second), ("new", 2 * Second));

        var sample = UsageSamplePlan.Between(before, now);

        Assert.Equal(new UsedAmount(1000, 4000), sample.MilliCpus);
        var service = Assert.Single(UsageReportPlan.ForNode(Host1, [sample], sample.At, Interval).Services);
        Assert.Equal((800, 3 << 20), (service.MilliCpus[0], service.MemoryBytes[0]));
        Assert.Equal(500, UsageReportPlan.ForNode(Host1, [sample], sample.At, Interval, new("old")).Services[0].MilliCpus[0]);
    }

    [Fact]
    public void The_sampler_keeps_one_hour_and_reads_nothing_outside_a_cluster()
    {
        var (time, isInCluster, reads) = (new FakeTimeProvider(), true, 0);
        var sampler = new UsageSampler(() => isInCluster, at => Counters(at, new(++reads, reads)), time);
        for (var i = 0; i < 1000; i++)
        {
            time.Advance(Interval);
            sampler.TakeSample();
        }

        Assert.Equal(240, sampler.Samples.Count);
        isInCluster = false;
        sampler.TakeSample();
        Assert.Equal((0, 1000), (sampler.Samples.Count, reads));
    }

    [Fact]
    public void A_step_is_the_mean_of_its_samples_and_the_last_step_is_now()
    {
        UsageSample[] samples = [Sample(0, 10), Sample(1, 20), Sample(2, 40), Sample(3, 100), Sample(4, 200) with { Tasks = [] }];

        var report = UsageReportPlan.ForNode(Host1, samples, Interval * 4.9, Interval * 2);

        Assert.Equal([10, 30, 150], report.Nodes[0].MilliCpus);
        Assert.Equal([10, 30, 50], report.Services[0].MilliCpus);
    }

    [Fact]
    public void Steps_without_samples_are_gaps_and_a_late_timer_makes_none()
    {
        UsageSample[] samples = [Sample(0, 1), Sample(1.3, 2), Sample(2, 3), Sample(5, 4)];

        Assert.Equal([1, 2, 3, null, null, 4, null], UsageReportPlan.ForNode(Host1, samples, Interval * 7.5, Interval).Nodes[0].MilliCpus);
    }

    [Fact]
    public void The_series_of_nodes_are_added_from_their_ends_without_removed_services()
    {
        var old = UsageReportPlan.ForNode(Host1, [Sample(0, 1), Sample(2, 2), Sample(3, 3)], Interval * 3, Interval);
        var young = UsageReportPlan.ForNode(new("host2"), [Sample(70, 10)], Interval * 70, Interval);

        Assert.Equal([1, null, 2, 13], UsageReportPlan.ForCluster([old, young], Interval, _ => true).Services[0].MilliCpus);
        Assert.Empty(UsageReportPlan.ForCluster([old, young], Interval, _ => false).Services);
    }

    [Fact]
    public void A_report_for_a_deployer_has_no_figure_of_a_host()
    {
        var report = UsageReportPlan.WithoutHosts(UsageReportPlan.ForNode(Host1, [Sample(0, 7)], TimeSpan.Zero, Interval));

        Assert.Equal((0, 0L), (report.Nodes[0].MilliCpus.Count, report.Nodes[0].TotalMilliCpus));
        Assert.Equal([7], report.Services[0].MilliCpus);
    }

    [Fact]
    public void A_report_keeps_its_gaps_on_the_way_to_the_manager()
    {
        var sent = ModelJson.Write(UsageReportPlan.ForNode(Host1, [Sample(0, 1), Sample(2, 2)], Interval * 2, Interval));

        Assert.Equal([1, null, 2], UsageApi.Read(Host1, new(200, "application/json", sent)).Nodes[0].MilliCpus);
    }

    [Fact]
    public void A_node_without_samples_is_listed_with_the_reason()
    {
        var body = Encoding.UTF8.GetBytes("""{"Nodes":[{"NodeID":"host2"}]}""");

        var node = Assert.Single(UsageApi.Read(Host1, new(200, "application/json", body)).Nodes);

        Assert.Equal(Host1, node.NodeId);
        Assert.Contains("another node", node.Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(20UL)]
    [InlineData(3615UL)]
    [InlineData(ulong.MaxValue)]
    public void A_step_that_the_samples_do_not_fill_is_refused(ulong seconds) =>
        Assert.Contains("'step'", Assert.Throws<ApiException>(() => UsageApi.ParseStep(seconds)).Message, StringComparison.Ordinal);

    private static UsageCounters Counters(TimeSpan at, UsedAmount ticks, params (string Id, long Cpu)[] tasks) =>
        new(at, 4, ticks, default, default, tasks.ToDictionary(t => new TaskId(t.Id), t => new TaskCounters(Web, t.Cpu, 1 << 20)));

    private static UsageSample Sample(double intervals, int cpu) =>
        new(Interval * intervals, new(cpu, 4000), default, default, [new(new("task"), Web, cpu, 100)]);
}
