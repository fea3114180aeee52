using Microsoft.Extensions.Time.Testing;
using Orchestrator.Proxy;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The checks of load balancers.</summary>
public sealed class ReadinessTests
{
    [Theory]
    [InlineData("GET /.well-known/orch/ready")]
    [InlineData("OPTIONS *")]
    public async Task The_check_fails_while_the_node_is_out_and_after_a_start_until_the_table_arrives(string request)
    {
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Redirect = "www.shop.test" });
        await ExpectAsync(200);
        await proxy.ApplyAsync(new() { IsOut = true });
        await proxy.ApplyAsync(new());
        await ExpectAsync(503);
        await proxy.ApplyAsync(new() { IsOut = false });
        await ExpectAsync(200);

        await proxy.TerminateAsync(0);
        await proxy.StartProcessAsync();
        await ExpectAsync(503);
        await proxy.ApplyAsync(new() { Complete = true, Config = proxy.Config });
        await ExpectAsync(200);

        async Task ExpectAsync(int status) => Assert.StartsWith(
            $"HTTP/1.1 {status}", await proxy.SendAsync($"{request} HTTP/1.1\r\nHost: 192.0.2.1\r\nConnection: close\r\n\r\n"));
    }

    [Fact]
    public async Task A_route_keeps_the_path_of_the_check()
    {
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Redirect = "www.shop.test" });
        await proxy.ApplyAsync(new() { IsOut = true });
        Assert.Contains($"www.shop.test:{proxy.Config.HttpPort}{Readiness.Path}", await proxy.GetAsync(Readiness.Path));
    }

    [Fact]
    public void Without_a_leader_the_table_from_the_disk_counts_after_a_while()
    {
        var (readiness, time) = (new Readiness(), new FakeTimeProvider());
        readiness.Apply(new() { IsOut = true });
        readiness.AwaitTable(time);
        Assert.NotNull(readiness.FindReason(time));
        time.Advance(Readiness.MaxTableWait);
        Assert.Null(readiness.FindReason(time));
    }
}
