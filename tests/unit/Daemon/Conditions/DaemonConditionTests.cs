using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Daemon.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Daemon.Conditions;

public sealed class DaemonConditionTests
{
    private const long GiB = 1L << 30;

    [Theory]
    [InlineData(20, new long[] { 3000, 2000, 2900, 3100, 2900 }, "-++--")]
    [InlineData(4000, new long[] { 100_000, 10_000, 15_000, 16_000 }, "-++-")]
    public void Disk_pressure_clears_later_than_it_is_raised(long sizeInGiB, long[] freeInMiB, string expected)
    {
        string? message = null;
        var seen = freeInMiB.Select(free => message = DiskPressurePlan.Evaluate("/d", (sizeInGiB * GiB, free << 20), (0, 0), message));
        Assert.Equal(expected, string.Concat(seen.Select(m => m is null ? '-' : '+')));
    }

    [Fact]
    public void A_disk_without_free_inodes_is_under_pressure()
    {
        Assert.Null(DiskPressurePlan.Evaluate("/d", (GiB, GiB), (1000, 50), null));
        Assert.Contains("out of inodes", DiskPressurePlan.Evaluate("/d", (GiB, GiB), (1000, 49), null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(5L << 20, 100, false)]
    [InlineData(1L << 20, 100, true)]
    [InlineData(GiB, 3, true)]
    public void A_disk_is_full_without_space_or_inodes(long freeBytes, long freeInodes, bool isFull) =>
        Assert.Equal(isFull, DiskPressurePlan.FindFull("/d", (1L << 30, freeBytes), (1000, freeInodes), wasFull: false) is not null);

    [Theory]
    [InlineData(60, true)]
    [InlineData(300, false)]
    public void The_inodes_that_a_failed_task_frees_do_not_end_a_full_disk(long freeInodes, bool isFull) =>
        Assert.Equal(isFull, DiskPressurePlan.FindFull("/d", (GiB, GiB), (50_000, freeInodes), wasFull: true) is not null);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Work_that_keeps_failing_is_a_condition_until_it_succeeds_or_is_quiet(bool succeeds)
    {
        var clock = new FakeTimeProvider();
        using var logs = new DaemonLoggers(NullLoggerFactory.Instance, new(clock));
        var work = new LoopWork("agent", clock, logs.CreateLogger<LoopWork>());
        for (var attempt = 0; attempt < 3; attempt++)
            work.ReportFailure("making networks", new IOException("no memory"));
        Assert.Empty(logs.Failures.ListRepeated());
        clock.Advance(WorkFailures.MinDuration);
        work.ReportFailure("making networks", new IOException("no memory"));
        Assert.Equal([("agent: making networks", "agent: making networks keeps failing: no memory")], logs.Failures.ListRepeated());
        if (succeeds)
            Assert.True(work.Try("making networks", () => { }));
        else
            clock.Advance(WorkFailures.QuietTime);
        Assert.Empty(logs.Failures.ListRepeated());
    }

    [Fact]
    public void Every_type_of_condition_has_a_metric_and_is_in_the_manual()
    {
        var types = typeof(ConditionTypes).GetFields().Where(f => f.IsLiteral).Select(f => f.Name).ToList();
        var manual = File.ReadAllText(Checkout.At("docs/reference/problems.md"));
        Assert.Equal(types.Order(StringComparer.Ordinal), ProblemTypes.Conditions.Select(type => type.Code).Order(StringComparer.Ordinal));
        Assert.All(types, type => Assert.Contains($"`{type}`", manual, StringComparison.Ordinal));
    }
}
