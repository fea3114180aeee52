using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Readiness;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class ReadinessCheckPlanTests
{
    private HealthConfig check = ReadinessCheckPlan.WithDefaults(new() { Test = ["CMD", "ready"] });
    private ReadinessHistory history = new(new(false, null));
    private int seconds;
    private int verdicts;

    [Fact]
    public void One_success_makes_a_task_ready_and_three_failures_in_a_row_end_that()
    {
        Assert.Equal(new(false, "not ready: no"), Probe("no"));
        Assert.All([Probe(null), Probe("no"), Probe("no"), Probe(null), Probe("no"), Probe("no")], verdict => Assert.True(verdict.IsReady));
        Assert.Equal(new(false, "not ready: never"), Probe("never"));
        Assert.True(Probe(null).IsReady);
    }

    [Fact]
    public void A_task_that_is_not_ready_is_probed_every_second_whatever_its_interval()
    {
        check = check with { Interval = TimeSpan.FromMinutes(1) };
        Assert.Equal(TimeSpan.FromSeconds(1), ReadinessCheckPlan.NextProbeDelay(check, history));
        Probe(null);
        Assert.Equal(TimeSpan.FromMinutes(1), ReadinessCheckPlan.NextProbeDelay(check, history));
    }

    [Fact]
    public void A_check_that_flaps_for_an_hour_changes_the_verdict_a_few_times_and_recovers_when_it_is_steady()
    {
        check = check with { Retries = 1 };
        while (seconds < 3600)
            Probe(seconds / 3 % 2 == 0 ? null : "no");
        Assert.InRange(verdicts, 2, 14);
        for (var i = 0; i < 90; i++)
            Probe(null);
        Assert.Equal((true, false, true), (history.Verdict.IsReady, Probe("no").IsReady, Probe(null).IsReady));
    }

    [Fact]
    public void An_output_that_differs_each_time_is_reported_ever_more_rarely()
    {
        while (seconds < 3600)
            Probe($"no leader at {seconds}");
        Assert.InRange(verdicts, 8, 12);
    }

    private ReadinessVerdict Probe(string? failure)
    {
        var before = history.Verdict;
        history = ReadinessCheckPlan.After(check, history, failure, TimeSpan.FromSeconds(seconds++));
        verdicts += history.Verdict == before ? 0 : 1;
        return history.Verdict;
    }
}
