using Orchestrator.Manager.Routes.Dispatch;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Routes;

public sealed class RequestWindowTests
{
    private readonly RequestWindow window = new(Scene.Start);
    private DateTimeOffset now = Scene.Start;
    private RequestFailure? stored;
    private int changes;

    [Theory]
    [InlineData(100, 100, 100)]
    [InlineData(100, 12, 12)]
    [InlineData(100, 8, null)]
    public void Requests_fail_from_a_tenth_on(int requests, int errors, int? percent)
    {
        Run(60, requests, errors);
        Assert.Equal(percent, stored?.Percent);
    }

    [Fact]
    public void The_time_of_the_last_errors_does_not_follow_a_finding_that_outlasts_them()
    {
        Run(30, requests: 100, errors: 100);
        var last = window.MostlyFailedAt;
        Run(10, requests: 100, errors: 1);
        Assert.Equal((true, last), (stored!.AffectsMost, window.MostlyFailedAt));
        Assert.InRange((now - last).TotalSeconds, 10, 15);
    }

    [Fact]
    public void The_errors_of_a_restart_are_no_finding()
    {
        Run(10, requests: 1000, errors: 1000);
        Run(60, requests: 1000, errors: 0);
        Assert.Equal(0, changes);
    }

    [Fact]
    public void A_site_with_one_visitor_a_minute_is_found_and_does_not_flap()
    {
        for (var visit = 0; visit < 20; visit++)
        {
            Run(5, requests: 1, errors: 1);
            Run(55, requests: 0, errors: 0);
        }

        Assert.Equal((100, 1), (stored?.Percent, changes));
    }

    [Fact]
    public void A_share_that_varies_is_stored_once_and_ends_soon_after_the_last_error()
    {
        foreach (var errors in new[] { 30, 22, 15, 40, 5, 30 })
            Run(60, requests: 100, errors);
        Assert.Equal(1, changes);
        Run(35, requests: 100, errors: 0);
        Assert.Null(stored);
    }

    [Fact]
    public void A_new_leader_keeps_the_finding_until_it_has_had_time_for_samples()
    {
        stored = new(Scene.Start.AddHours(-1), 100, null);
        Run(20, requests: 0, errors: 0);
        Run(60, requests: 10, errors: 10);
        Assert.Equal(0, changes);
    }

    private void Run(int seconds, int requests, int errors)
    {
        for (var passed = 0; passed < seconds; passed += 5)
        {
            now = now.AddSeconds(5);
            window.Add(new(new("web"), requests, errors, null), now);
            var judged = window.Judge(stored, now);
            changes += judged == stored ? 0 : 1;
            stored = judged;
        }
    }
}
