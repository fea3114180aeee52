using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The proxy's part in autoscaling: it counts requests, and holds those of a stopped service.</summary>
public sealed class ScaleToZeroTests
{
    private static readonly ServiceId Web = new("web");

    private static readonly ProxyChanges Stopped = new()
    {
        Routes = [new() { ServiceId = Web, ServiceName = "web", Routes = [Plain], CountsRequests = true, ScalesToZero = true }],
    };

    [Fact]
    public async Task A_request_is_signalled_at_once_and_waits_longer_than_others_for_the_first_task()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync(options => options with { BackendWait = TimeSpan.Zero });
        await proxy.ApplyAsync(Stopped);
        var held = proxy.Control.WaitForHeldRequestsAsync(proxy.Deadline);
        var response = proxy.GetAsync("/");
        Assert.Equal(Web, Assert.Single(await held));

        Assert.Equal(new RequestCount(Web, 1), Assert.Single(await proxy.Control.TakeRequestCountsAsync(proxy.Deadline)));
        Assert.Equal(new RequestCount(Web, 0), Assert.Single(await proxy.Control.TakeRequestCountsAsync(proxy.Deadline)));
        await proxy.ApplyAsync(new() { Backends = [new() { ServiceId = Web, Backends = [task.Backend] }] });
        Assert.StartsWith("HTTP/1.1 200", await response, StringComparison.Ordinal);
        await proxy.UntilAsync(async () => (await proxy.Control.TakeRequestCountsAsync(proxy.Deadline)).Count == 0);
    }

    [Fact]
    public async Task The_wait_is_bounded_and_its_signal_is_kept_for_a_daemon_that_asks_later()
    {
        await using var proxy = await StartAsync(options => options with { StartWait = TimeSpan.FromMilliseconds(250) });
        await proxy.ApplyAsync(Stopped);
        Assert.StartsWith("HTTP/1.1 503", await proxy.GetAsync("/"), StringComparison.Ordinal);
        Assert.Contains(Web, await proxy.Control.WaitForHeldRequestsAsync(proxy.Deadline));
    }

    [Fact]
    public async Task After_a_handover_the_open_requests_of_the_old_proxy_count_and_the_new_one_signals()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ApplyAsync(Stopped);
        var early = proxy.GetAsync("/");
        await proxy.Control.WaitForHeldRequestsAsync(proxy.Deadline);
        var held = proxy.Control.WaitForHeldRequestsAsync(proxy.Deadline);
        await proxy.StartProcessAsync();

        var late = proxy.GetAsync("/");
        Assert.Contains(Web, await held);
        Assert.Equal(2, (await proxy.Control.TakeRequestCountsAsync(proxy.Deadline)).Sum(count => count.Requests));
        await proxy.ApplyAsync(new() { Backends = [new() { ServiceId = Web, Backends = [task.Backend] }] });
        Assert.All(await Task.WhenAll(early, late), response => Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_requests_of_other_services_are_not_counted()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        await proxy.GetAsync("/");
        Assert.Empty(await proxy.Control.TakeRequestCountsAsync(proxy.Deadline));
    }
}
