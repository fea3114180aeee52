using System.Reflection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Daemon.Conditions;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Unit.Architecture;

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

    [Fact]
    public void Work_that_keeps_failing_is_a_condition_until_it_is_quiet_whatever_the_log_level()
    {
        var clock = new FakeTimeProvider();
        using var logs = new LoggedFaults(NullLoggerFactory.Instance, clock);
        var work = new LoopWork("agent", clock, logs.CreateLogger("test"));
        work.ReportFailure("making networks", new IOException("no memory"));
        work.ReportFailure("making networks", new IOException("no memory"));
        Assert.Empty(logs.Current(ConditionTypes.RepeatedFailure));
        clock.Advance(TimeSpan.FromMinutes(1));
        work.ReportFailure("making networks", new IOException("no memory"));
        var (subject, message) = Assert.Single(logs.Current(ConditionTypes.RepeatedFailure));
        Assert.Equal("agent: making networks", subject);
        Assert.EndsWith("no memory", message, StringComparison.Ordinal);
        clock.Advance(LoggedFaults.QuietTime);
        Assert.Empty(logs.Current(ConditionTypes.RepeatedFailure));
    }

    [Fact]
    public void Every_event_that_makes_a_condition_is_a_warning_or_error_with_these_keys()
    {
        var declared = OwnTypes.All.SelectMany(t => t.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .Where(m => LoggedFaults.Events.ContainsKey(m.Name)).ToLookup(m => m.Name, m => m.GetCustomAttribute<LoggerMessageAttribute>());
        Assert.All(LoggedFaults.Events, known =>
        {
            var line = Assert.Single(declared[known.Key].OfType<LoggerMessageAttribute>());
            Assert.InRange(line.Level, LogLevel.Warning, LogLevel.Error);
            Assert.All(known.Value.Keys, key => Assert.Contains($"{{{key}}}", line.Message, StringComparison.Ordinal));
        });
    }

    [Fact]
    public void Every_type_of_condition_has_a_metric_and_is_in_the_manual()
    {
        var types = typeof(ConditionTypes).GetFields().Where(f => f.IsLiteral).Select(f => f.Name).ToList();
        var manual = File.ReadAllText(Checkout.At("docs/reference/monitoring.md"));
        Assert.Equal(types.Order(StringComparer.Ordinal), ProblemTypes.Conditions.Select(type => type.Code).Order(StringComparer.Ordinal));
        Assert.All(types, type => Assert.Contains($"| `{type}` |", manual, StringComparison.Ordinal));
    }
}
