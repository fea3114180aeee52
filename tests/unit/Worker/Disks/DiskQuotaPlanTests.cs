using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Engine.Api;

namespace Orchestrator.Tests.Unit.Worker.Disks;

/// <summary>A quota of 100 MiB. The container <c>db</c> writes to the volume <c>data</c>, and <c>web</c> to its own layer.</summary>
public sealed class DiskQuotaPlanTests
{
    private static readonly Dictionary<string, long> None = [];

    private DiskQuotaStep? last;

    [Fact]
    public void Only_the_container_that_grows_beyond_the_quota_is_paused()
    {
        Assert.Equal("", Measure(data: 10, layer: 60));
        Assert.Equal(("", 10L << 20), (Measure(data: 30, layer: 60), last!.Headroom));
        Assert.Equal("db", Measure(data: 45, layer: 60));
        Assert.Equal(("shop", 105L << 20, "db"), (last.Report[0].Stack, last.Report[0].Bytes, last.Report[0].Paused.Single()));
        Assert.Equal("data", last.Refusals.Keys.Single());
        Assert.NotNull(last.Condition);
    }

    [Fact]
    public void A_quota_below_the_present_use_pauses_nothing_until_slow_growth_adds_up()
    {
        Assert.Equal("", Measure(data: 500, layer: 60));
        Assert.Equal("", Measure(data: 500, layer: 61));
        Assert.Null(last!.Condition);
        Assert.Equal("web", Measure(data: 500, layer: 62));
        Assert.Empty(last.Refusals);
    }

    [Theory]
    [InlineData(-1, 99L << 20)]
    [InlineData(1, (100L << 20) + 1)]
    public void A_report_is_rounded_unless_that_could_hide_an_excess(long excess, long reported) =>
        Assert.Equal(reported, DiskQuotaPlan.Plan([Quota(0)], [new("data", "shop", (100 << 20) + excess)], [], None).Report[0].Bytes);

    [Fact]
    public void The_other_nodes_count()
    {
        Measure(data: 10, layer: 0, others: 80);
        Assert.Equal("db", Measure(data: 25, layer: 0, others: 80));
        Assert.Equal("", Measure(data: 25, layer: 0, others: 70));
    }

    [Fact]
    public void A_pause_lasts_until_the_stacks_fit_or_the_quota_is_gone()
    {
        Measure(data: 10, layer: 0);
        Assert.Equal("db", Measure(data: 200, layer: 0));
        Assert.Equal("db", Measure(data: 150, layer: 0));
        Assert.Equal("", Measure(data: 100, layer: 0));
        Assert.Empty(last!.Refusals);
        Assert.Equal("db", Measure(data: 200, layer: 0));
        Assert.Empty(DiskQuotaPlan.Plan([], [], last.Paused, last.Baselines).Paused);
    }

    [Fact]
    public void A_new_container_can_delete_from_the_volume_that_has_grown_and_a_person_s_pause_is_not_taken_over()
    {
        Measure(data: 10, layer: 0);
        QuotaContainer[] containers = [new("run", "db", "shop", 4096, ["data"]), new("db", "db", "shop", 0, ["data"]) { IsPaused = true }];
        Assert.Empty(DiskQuotaPlan.Plan([Quota(0)], [new("data", "shop", 200 << 20)], containers, last!.Baselines).Paused);
    }

    [Theory]
    [InlineData(0, 0, 100, 2_000_000_000, 0)]
    [InlineData(500, 800_000, 100, 2_000_000_000, 0)]
    [InlineData(50, 50_000, 50, 0, 50_000)]
    public void A_build_step_gets_the_lower_of_its_own_limits_and_the_quota(long memory, long cpuQuota, long limit, long cpus, long kept)
    {
        var asked = new HostConfig { Memory = memory, CpuQuota = cpuQuota };
        var host = QuotaBuildRunner.Limit(asked, new() { MemoryBytes = 100, NanoCpus = 4_000_000_000 }, hostCpus: 2);
        Assert.Equal((limit, limit, cpus, kept), (host.Memory, host.MemorySwap, host.NanoCpus, host.CpuQuota));
    }

    private static DiskQuota Quota(long others) => new("ann", 100 << 20, others << 20) { Stacks = [new("shop")] };

    /// <summary>Sizes are in MiB. Returns the containers that are paused afterwards.</summary>
    private string Measure(long data, long layer, long others = 0)
    {
        QuotaContainer[] containers = [Running("db", 0, "data"), Running("web", layer)];
        last = DiskQuotaPlan.Plan([Quota(others)], [new("data", "shop", data << 20)], containers, last?.Baselines ?? None);
        return string.Join(' ', last.Paused.Select(one => one.Id));

        QuotaContainer Running(string id, long size, params string[] volumes)
        {
            var isPaused = last?.Paused.Any(one => one.Id == id) == true;
            return new(id, id, "shop", size << 20, volumes) { IsPaused = isPaused, IsPausedForQuota = isPaused };
        }
    }
}
