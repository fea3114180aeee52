using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class ConditionReporterTests
{
    [Theory]
    [InlineData(0, 60, 0.01, 60)]
    [InlineData(0, -60, 0, -60)]
    [InlineData(0, 1.5, 0.01, 0)] // too little to raise it
    [InlineData(60, 1.5, 0.01, 60)] // too much to clear it
    [InlineData(60, 0.2, 0.01, 0)]
    [InlineData(60, 60.4, 0.01, 60)] // the number does not wobble
    [InlineData(60, 90, 0.01, 90)]
    [InlineData(0, -5, 5, 0)] // the leader answered late
    public void A_clock_is_wrong_only_by_what_no_delay_explains(double reported, double sent, double roundTrip, double expected)
    {
        var leader = DateTimeOffset.UnixEpoch.AddDays(1);
        Assert.Equal(
            TimeSpan.FromSeconds(expected),
            ClockSkewPlan.Next(TimeSpan.FromSeconds(reported), leader.AddSeconds(sent), leader, leader.AddSeconds(sent + roundTrip)));
    }

    [Fact]
    public void A_wrong_clock_is_reported_until_a_leader_sends_no_time()
    {
        var clock = new FakeTimeProvider();
        var reporter = new ConditionReporter(new(clock), clock);
        reporter.CompareClocks(clock.GetUtcNow(), clock.GetUtcNow().AddSeconds(45));
        Assert.StartsWith("the clock is 45 s behind the leader's", Assert.Single(reporter.Current).Message, StringComparison.Ordinal);
        Assert.Same(reporter.Current, reporter.Current);
        reporter.CompareClocks(clock.GetUtcNow(), leader: null);
        Assert.Empty(reporter.Current);
    }

    [Fact]
    public void A_node_without_a_manager_says_so_itself_and_does_not_report_it_later()
    {
        var clock = new FakeTimeProvider();
        var conditions = new NodeConditions(clock);
        var reporter = new ConditionReporter(conditions, clock);
        reporter.SessionFailed("no answer");
        Assert.Empty(conditions.Current);
        clock.Advance(TimeSpan.FromSeconds(10));
        reporter.SessionFailed("no answer");
        Assert.Equal(ConditionTypes.ManagerUnreachable, Assert.Single(conditions.Current).Type);
        Assert.Empty(reporter.Current);
        reporter.SessionOpened();
        Assert.Empty(conditions.Current);
    }
}
