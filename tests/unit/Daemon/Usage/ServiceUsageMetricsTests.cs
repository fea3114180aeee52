using Microsoft.Extensions.Time.Testing;
using Orchestrator.Daemon.Usage;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Tests.Unit.Daemon.Usage;

public sealed class ServiceUsageMetricsTests
{
    private const long Second = 1_000_000_000, Mebibyte = 1 << 20;

    private static readonly ServiceId Web = new("web");

    private readonly FakeTimeProvider time = new();
    private readonly Dictionary<ServiceId, MeasuredService> services = new() { [Web] = new("shop", "shop_web") };
    private readonly UsageSampler sampler;
    private readonly ServiceUsageMetrics metrics;
    private Dictionary<TaskId, TaskCounters> tasks = [];

    public ServiceUsageMetricsTests()
    {
        sampler = new(() => true, at => new(at, 4, default, default, default, tasks), time);
        metrics = new(sampler, () => services);
        sampler.TakeSample();
    }

    [Fact]
    public void A_service_has_the_sum_of_its_tasks_on_this_node()
    {
        Sample(15, ("a", 3), ("b", 6));

        var text = MetricText.Format(Scrape());

        Assert.Contains("""orch_service_cpu_seconds_total{stack="shop",service="shop_web"} 9""" + "\n", text, StringComparison.Ordinal);
        Assert.Contains("""orch_service_memory_bytes{stack="shop",service="shop_web"} 2097152""" + "\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_CPU_time_counts_each_sample_once_and_keeps_the_time_of_ended_tasks()
    {
        Sample(15, ("a", 3), ("b", 6));
        Assert.Equal([9, 2 * Mebibyte], Values());
        Assert.Equal([9, 2 * Mebibyte], Values());

        Sample(15, ("a", 6), ("short", 15));
        Sample(60, ("a", 36));
        Assert.Equal([57, Mebibyte], Values());

        Sample(15);
        Assert.Equal([57, 0], Values());
    }

    [Fact]
    public void A_service_without_a_container_has_no_series()
    {
        Sample(15, ("a", 3));
        services.Clear();

        Assert.Empty(Values());
    }

    [Fact]
    public void A_new_service_with_the_name_of_a_removed_one_shares_its_series()
    {
        services[new("removed")] = services[Web];
        Sample(15, ("a", 3));

        Assert.Equal([3, Mebibyte], Values());
    }

    private void Sample(int seconds, params (string Id, long CpuSeconds)[] running)
    {
        time.Advance(TimeSpan.FromSeconds(seconds));
        tasks = running.ToDictionary(task => new TaskId(task.Id), task => new TaskCounters(Web, task.CpuSeconds * Second, Mebibyte));
        sampler.TakeSample();
    }

    private MetricList Scrape()
    {
        var list = new MetricList();
        metrics.Write(list);
        return list;
    }

    private List<double> Values() => [.. Scrape().All.SelectMany(metric => metric.Points).Select(point => Math.Round(point.Value, 3))];
}
