using System.Net;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class BackendBalancerTests
{
    private static readonly ServiceId Web = new("web");
    private static readonly ForwardFailure Refused = new(FailureKind.Unreachable, 502, "refused");
    private static readonly ForwardFailure Hangs = new(FailureKind.Broken, 504, "hangs");

    private readonly BackendTable table = new(new("unused"));

    private BackendBalancer Balancer => table.GetBalancer(Web);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(7, 70)]
    [InlineData(100, 1000)]
    [InlineData(null, 250)]
    public void A_canary_gets_its_weight_whatever_the_number_of_other_tasks(int? weight, int share)
    {
        table.Apply(new() { ServiceId = Web, CanaryWeight = weight, Backends = [At(1), At(2), At(3), At(4) with { IsCanary = true }] });

        var chosen = Choose(1000, 0);

        Assert.Equal(share, chosen.Count(port => port == 4));
        Assert.All([1, 2, 3], stable => Assert.Equal((1000 - share) / 3.0, chosen.Count(port => port == stable), 1.0));
    }

    [Fact]
    public void A_task_that_holds_a_request_gets_no_more_while_another_is_idle()
    {
        Set(1, 2);
        var held = Acquire(0)!;

        Assert.DoesNotContain(held.EndPoint.Port, Choose(10, 0));
    }

    [Fact]
    public void An_unreachable_task_is_ejected_for_a_time_that_doubles_and_is_probed_by_one_request()
    {
        Set(1, 2);
        var health = Health(0);

        health.ReportFailure(Refused, TimeSpan.Zero);
        Assert.DoesNotContain(1, Choose(10, 0.9));
        Assert.Single(Choose(10, 1), 1);
        health.ReportFailure(Refused, TimeSpan.FromSeconds(1));
        Assert.DoesNotContain(1, Choose(10, 2.9));
        Assert.Single(Choose(10, 3), 1);
        health.ReportResponse();
        Assert.Equal(5, Choose(10, 3).Count(port => port == 1));
    }

    [Fact]
    public void Other_failures_eject_when_three_follow_each_other_but_never_the_last_task()
    {
        Set(1, 2);
        Health(0).ReportFailure(Hangs, TimeSpan.Zero);
        Health(0).ReportFailure(Hangs, TimeSpan.Zero);
        Assert.Contains(1, Choose(2, 0));
        Health(0).ReportFailure(Hangs, TimeSpan.Zero);
        Assert.DoesNotContain(1, Choose(10, 0));

        Set(1);

        Assert.Equal([1, 1], Choose(2, 0));
    }

    [Fact]
    public void The_headers_of_a_response_end_an_ejection_and_the_next_failure_renews_it()
    {
        Set(1);
        Health(0).ReportFailure(Refused, TimeSpan.Zero);
        Assert.Null(Acquire(0));

        Health(0).ReportHeaders();

        Assert.Equal([1, 1, 1], Choose(3, 0));
        Health(0).ReportFailure(Hangs, TimeSpan.Zero);
        Assert.False(Health(0).IsHealthy);
    }

    [Fact]
    public void A_sticky_cookie_keeps_the_tasks_of_several_services_and_nothing_else()
    {
        Set([.. Enumerable.Range(1, StickyCookie.MaxTasks + 1)]);
        var tasks = Balancer.Backends;

        var both = StickyCookie.Add(StickyCookie.Add("x; Domain=a.bc; .", tasks[0]), tasks[1]);

        Assert.Equal($"{tasks[1].StickyValue}.{tasks[0].StickyValue}", both);
        Assert.Same(tasks[0], StickyCookie.Find(both, [tasks[2], tasks[0]]));
        Assert.Same(tasks[1], StickyCookie.Find(both, tasks));
        Assert.Null(StickyCookie.Find(tasks.Aggregate("", StickyCookie.Add), [tasks[0]]));
    }

    [Fact]
    public void A_failure_that_lasts_is_a_problem()
    {
        Set(1);
        Health(0).ReportFailure(Refused, TimeSpan.Zero);
        Assert.Empty(table.ListEjections(TimeSpan.FromSeconds(11)));

        Health(0).ReportFailure(Refused, TimeSpan.FromSeconds(11));

        Assert.Equal("refused", Assert.Single(table.ListEjections(TimeSpan.FromSeconds(11))).Reason);
    }

    [Fact]
    public void A_removed_backend_takes_no_request_and_is_counted_until_its_last_one_ends()
    {
        Set(1);
        var backend = Acquire(0)!.Backend;

        Set();

        Assert.False(backend.TryEnter());
        Assert.Equal(1, table.CountInFlight(IPAddress.Parse("10.0.0.1")));
        backend.Leave();
        Assert.Equal(0, table.CountInFlight(IPAddress.Parse("10.0.0.1")));
    }

    [Fact]
    public async Task A_new_backend_wakes_the_waiting_requests_and_a_long_outage_has_none()
    {
        var time = new FakeTimeProvider();
        Task<bool>[] waiting = [Balancer.WaitAsync(TimeSpan.Zero, time), Balancer.WaitAsync(BackendBalancer.MaxOutage, time)];
        Assert.False(await Balancer.WaitAsync(BackendBalancer.MaxOutage + TimeSpan.FromSeconds(1), time));
        Assert.DoesNotContain(waiting, wait => wait.IsCompleted);

        Set(1);

        Assert.All(await Task.WhenAll(waiting), Assert.True);
    }

    private static RouteBackend At(int port) => new() { Address = "10.0.0.1", Port = port };

    private void Set(params int[] ports) => table.Apply(new() { ServiceId = Web, Backends = [.. ports.Select(At)] });

    private BackendHealth Health(int index) => Balancer.Backends[index].FindTarget(TestProxy.Plain)!.Health;

    private BackendTarget? Acquire(double seconds) => Balancer.Acquire(TestProxy.Plain, null, [], TimeSpan.FromSeconds(seconds));

    private List<int> Choose(int requests, double seconds) => [.. Enumerable.Range(0, requests).Select(_ =>
    {
        var target = Acquire(seconds)!;
        target.Backend.Leave();
        return target.EndPoint.Port;
    })];
}
