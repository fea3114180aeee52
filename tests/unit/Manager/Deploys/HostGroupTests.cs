using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class HostGroupTests : ComposeScene
{
    private static readonly StackSpec OnHost = Stack(
        Service("a_one", "host"), Service("a_two", "host"),
        With(Service("a_three"), container => container with { Hosts = ["host-gateway host.docker.internal"] }));

    private static readonly StackSpec Proxy = Stack(With(
        Service("edge_proxy", "proxy"),
        container => container with { Mounts = [new() { Type = "bind", Source = "/var/run/docker.sock", Target = "/socket" }] }));

    private string Nodes => string.Concat(Running.Select(task => task.NodeId.Value[^1]).Order());

    [Fact]
    public async Task Services_that_use_their_host_run_on_the_deploy_s_node_and_stay_at_a_deploy_through_another()
    {
        Assert.Contains("share one node: host-2", await UpAsync(OnHost), StringComparison.Ordinal);
        Assert.Equal("222", Nodes);
        var tasks = Running;
        Node.Self = new("node-1");
        Assert.Empty(await UpAsync(OnHost));
        Assert.Equal(tasks, Running);
    }

    [Fact]
    public async Task Services_that_are_deployed_apart_come_together_only_if_that_is_accepted()
    {
        await UpAsync(OnHost with { Paths = null });
        await RefusedAsync(OnHost, "--accept TasksRegrouped");
        await UpAsync(OnHost, "?accept=TasksRegrouped");
        Assert.Equal("222", Nodes);
    }

    [Fact]
    public async Task A_stated_placement_holds()
    {
        var placed = Service("a_two", "host");
        placed = placed with { TaskTemplate = placed.TaskTemplate with { Placement = new() { Constraints = ["node.id==node-3"] } } };
        await UpAsync(Stack(Service("a_one", "host"), placed));
        Assert.Equal("23", Nodes);
    }

    [Fact]
    public async Task A_service_that_is_scaled_spreads()
    {
        await UpAsync(Stack(Service("a_one", "host")));
        await UpdateAsync("a_one", spec => spec with { Mode = new() { Replicated = new() { Replicas = 3 } } });
        Converge();
        Assert.Equal("123", Nodes);
    }

    [Fact]
    public async Task The_services_on_a_proxy_s_network_run_on_its_node_and_other_stacks_get_a_warning()
    {
        Scene.Network("proxy");
        await UpAsync(Proxy);
        var sites = Stack(Service("a_blog", "proxy"), Service("a_wiki", "proxy"));
        Assert.Contains("run and move with it", await UpAsync(sites), StringComparison.Ordinal);
        Assert.Equal("222", Nodes);
        var tasks = Running;
        Assert.Empty(await UpAsync(sites) + await UpAsync(Proxy));
        Assert.Equal(tasks, Running);
        Assert.Contains("edge_proxy sees only its own node", await UpAsync(Stack(Service("b_web"))), StringComparison.Ordinal);
    }
}
