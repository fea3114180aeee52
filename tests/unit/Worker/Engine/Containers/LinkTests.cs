using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

/// <summary>Containers that find others by the names of links.</summary>
public sealed class LinkTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static ContainerCreateRequest Request(params string[] links) =>
        new() { Image = "app:1", HostConfig = new HostConfig { Links = links } };

    [Fact]
    public async Task On_the_default_network_a_linked_container_is_in_the_environment_and_the_hosts_file_and_has_one_more_name()
    {
        await using var host = await new FakeHost().StartAsync();
        var db = await host.Containers.CreateAsync(Request() with { Env = ["KEY=1"] }, "db", None);
        var web = await host.Containers.CreateAsync(Request("db:store"), "web", None);
        string Hosts() => File.ReadAllText(Path.Combine(host.Root, "containers", web.Id, "hosts"));

        var refused = await Assert.ThrowsAsync<ContainerStartException>(() => host.Containers.StartAsync("web", None));
        Assert.Equal("Cannot link to a non running container: /db AS /web/store", refused.Message);
        await host.Containers.StartAsync("db", None);
        await host.Containers.StartAsync("web", None);
        var environment = host.Runtime.Requests[web.Id].Spec.Process.Env;
        Assert.Contains("STORE_NAME=/web/store", environment);
        Assert.Contains("STORE_ENV_KEY=1", environment);
        Assert.Contains($"{AddressOf("db")}\tstore {db.Id[..12]} db\n", Hosts(), StringComparison.Ordinal);
        Assert.Equal(["/db:/web/store"], host.Containers.Inspect("web").HostConfig.Links);
        Assert.Equal(["/db", "/web/store"], host.Containers.List(new ContainerQuery()).Single(c => c.Id == db.Id).Names);

        var before = AddressOf("db");
        host.Runtime.Exit(db.Id, 0);
        await host.Containers.WaitAsync("db", WaitCondition.NotRunning, None);
        await host.Containers.StartAsync("db", None);
        Assert.NotEqual(before, AddressOf("db"));
        await FakeHost.UntilAsync(
            () => Hosts().Contains($"{AddressOf("db")}\tstore ", StringComparison.Ordinal), "the new address is there");

        Assert.Equal(db.Id, Assert.Single(host.Networks.Attached[web.Id].LinkTargets).Id);
        await host.Containers.UnlinkAsync("web", "store", None);
        Assert.Empty(host.Networks.Attached[web.Id].LinkTargets);
        Assert.DoesNotContain("\tstore ", Hosts(), StringComparison.Ordinal);
        Assert.Empty(host.Containers.Inspect("web").HostConfig.Links);
        await Assert.ThrowsAsync<ContainerNotFoundException>(() => host.Containers.UnlinkAsync("web", "store", None));

        string AddressOf(string name) => host.Containers.Inspect(name).NetworkSettings.Networks["bridge"].IpAddress;
    }

    [Fact]
    public async Task On_another_network_a_link_is_a_name_that_only_this_container_sees()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Networks.EnsureNetworkAsync(new HostNetwork { Id = "n", Name = "lan" }, None);
        var request = Request("db:store") with { HostConfig = new HostConfig { NetworkMode = "lan", Links = ["db:store"] } };
        var made = await host.Containers.CreateAsync(request, "web", None);
        await host.Containers.StartAsync("web", None); // the target need not exist
        Assert.Equal([new LinkName("db", "store")], host.Networks.Attached[made.Id].Endpoints.Single().Links);
        Assert.DoesNotContain(host.Runtime.Requests[made.Id].Spec.Process.Env, v => v.StartsWith("STORE_", StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_is_wrong_with_links_is_said_when_the_container_is_created()
    {
        await using var host = await new FakeHost().StartAsync();
        await host.Containers.CreateAsync(Request(), "db", None);
        var refused = await Assert.ThrowsAsync<InvalidContainerException>(
            () => host.Containers.CreateAsync(Request("a:b:c", "missing:x", "db:x", "db:x"), "web", None));
        Assert.Equal(["HostConfig.Links[0]", "HostConfig.Links[1]"], refused.Problems.Select(p => p.Where));
        Assert.Contains("could not get container for missing", refused.Problems[1].Message, StringComparison.Ordinal);
    }
}
