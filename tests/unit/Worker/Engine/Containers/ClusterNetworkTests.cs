using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

/// <summary>Containers that are no tasks on a network of the cluster.</summary>
public sealed class ClusterNetworkTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task Without_a_manager_none_is_made_and_what_has_its_address_starts_again()
    {
        await using var host = await StartAsync("always");
        host.Cluster.Away = true;
        var refused = await Assert.ThrowsAsync<NetworkException>(() => host.Containers.CreateAsync(Request(), "other", None));
        Assert.Equal(NetworkFault.Unreachable, refused.Fault);
        Assert.Single(host.Containers.Snapshots());

        host.Runtime.Exit(host.Containers.TryFind("web")!.Id, 1);
        await FakeHost.UntilAsync(
            () => host.Containers.TryFind("web")!.State is { RestartCount: 1, Status: ContainerStatus.Running }, "it runs again");
        await host.Containers.RestartAsync("web", null, null, None);
        Assert.Equal(["10.0.9.2"], Addresses(host));
        Assert.Single(host.Cluster.Given);
    }

    [Fact]
    public async Task After_a_reboot_it_has_its_old_address_and_needs_no_manager()
    {
        var before = await StartAsync("always");
        await before.StopDaemonAsync();
        await using var after = new FakeHost(before.Root); // with a runtime that knows nothing
        await after.Networks.EnsureNetworkAsync(FakeCluster.Network, None);
        after.Cluster.Away = true;
        await after.StartAsync();
        await FakeHost.UntilAsync(() => after.Containers.TryFind("web")!.IsRunning, "it runs again");
        Assert.Equal(["10.0.9.2"], Addresses(after));
    }

    [Fact]
    public async Task One_that_was_stopped_and_that_a_new_daemon_starts_again_waits_for_a_manager()
    {
        var before = await StartAsync("always");
        await before.Containers.StopAsync("web", null, null, None);
        await before.StopDaemonAsync();
        await using var after = new FakeHost(before.Root);
        await after.Networks.EnsureNetworkAsync(FakeCluster.Network, None);
        after.Cluster.Away = true;
        await after.StartAsync();
        await FakeHost.UntilAsync(() => after.Containers.TryFind("web")!.State is { Status: ContainerStatus.Restarting, RestartCount: > 0 },
            "it was tried in vain");
        after.Cluster.Away = false;
        await FakeHost.UntilAsync(() => after.Containers.TryFind("web")!.IsRunning, "it runs");
        Assert.Single(after.Cluster.Given);
    }

    [Fact]
    public async Task One_that_ended_for_good_gives_its_address_up()
    {
        await using var host = await StartAsync("no");
        await host.Containers.StopAsync("web", null, null, None);
        await FakeHost.UntilAsync(() => host.Containers.TryFind("web")!.State.Attached.Count == 0, "it has none");
        await host.Containers.StartAsync("web", None);
        Assert.Equal(["10.0.9.3"], Addresses(host));
    }

    [Fact]
    public async Task One_that_cannot_be_started_holds_none()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(FakeCluster.Network, None);
        await host.Containers.CreateAsync(Request(), "web", None);
        host.Runtime.Refusal = new RuntimeException("no such program");
        await Assert.ThrowsAsync<ContainerStartException>(() => host.Containers.StartAsync("web", None));
        Assert.Empty(host.Containers.TryFind("web")!.State.Attached);
        Assert.Single(host.Cluster.Given);
    }

    [Fact]
    public async Task It_joins_and_leaves_while_it_runs()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(FakeCluster.Network, None);
        await host.Containers.CreateAsync(new() { Image = "app:1" }, "web", None);
        await host.Containers.StartAsync("web", None);
        await host.Containers.ConnectAsync("web", "net", new() { IpamConfig = new() { Ipv4Address = "10.0.9.77" } }, None);
        Assert.Equal("10.0.9.77", Assert.Single(host.Containers.TryFind("web")!.State.Attached).Address);
        await host.Containers.LeaveClusterAsync(None);
        Assert.Empty(host.Containers.TryFind("web")!.State.Attached);
        Assert.Equal(["bridge"], host.Containers.TryFind("web")!.State.Endpoints.Select(e => e.NetworkName));
    }

    private static async Task<FakeHost> StartAsync(string policy)
    {
        var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(FakeCluster.Network, None);
        await host.Containers.CreateAsync(Request(policy), "web", None);
        await host.Containers.StartAsync("web", None);
        Assert.Equal(["10.0.9.2"], Addresses(host));
        return host;
    }

    private static ContainerCreateRequest Request(string policy = "no") =>
        new() { Image = "app:1", HostConfig = new() { NetworkMode = "net", RestartPolicy = new() { Name = policy } } };

    private static IEnumerable<string> Addresses(FakeHost host) =>
        host.Networks.Attached.Values.Single().Endpoints.Select(e => e.Address!.ToString());
}
