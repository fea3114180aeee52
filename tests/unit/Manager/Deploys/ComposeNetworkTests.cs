using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class ComposeNetworkTests : ComposeScene
{
    private string Address => Running.Single().NetworksAttachments[0].Addresses[0];

    [Fact]
    public async Task A_network_floods_and_takes_containers_and_a_second_deploy_has_no_notice()
    {
        await UpAsync(Declaring("a", "a_default"));
        Assert.True(ComposeNetworks.Floods(State.NetworkNamed("a_default")!));
        Assert.Null(AttachedPlan.Find(State, default, "a_default").Problem);
        Assert.Empty(await UpAsync(Declaring("a", "a_default")));
    }

    [Fact]
    public async Task Two_stacks_share_a_named_network_which_outlasts_the_first()
    {
        await UpAsync(Declaring("a", "common"));
        Assert.DoesNotContain("network", await UpAsync(Declaring("b", "common")), StringComparison.Ordinal);
        await RefusedAsync(Declaring("a", "common", "10.78.0.0/24"), "outside of this deploy");
        Assert.Contains("network common stays", (await SucceedAsync("DELETE", "/orch/stacks/a")).Text, StringComparison.Ordinal);
        Assert.Equal(State.NetworkNamed("common")!.Id.Value, Stored("b_web").Spec.TaskTemplate.Networks[0].Target);
    }

    [Fact]
    public async Task A_stack_does_not_join_another_s_network_by_its_default_name()
    {
        await UpAsync(Declaring("a", "b_default"));
        await RefusedAsync(Declaring("b", "b_default"), "is not part of stack b");
    }

    [Fact]
    public async Task A_changed_subnet_is_applied_and_a_rollback_or_the_former_file_takes_it_back()
    {
        await UpAsync(Declaring("a", "a_default", "10.77.0.0/24"));
        await RefusedAsync(Declaring("a", "a_default", "10.77.0.0/16"), "remove the stack first");
        await UpAsync(Declaring("a", "a_default", "10.78.0.0/24"));
        Assert.StartsWith("10.78.", Address, StringComparison.Ordinal);
        RollBackAutomatically("a_web");
        Converge();
        Assert.StartsWith("10.77.", Address, StringComparison.Ordinal);
        await UpAsync(Declaring("a", "a_default", "10.77.0.0/24"));
        Assert.Equal(State.NetworkNamed("a_default")!.Id, Running.Single().NetworksAttachments[0].NetworkId);
        Assert.StartsWith("10.77.", Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deployer_changes_its_own_subnet_but_needs_a_grant_for_a_shared_name()
    {
        var users = await UserScene.CreateAsync("subnets");
        await users.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Json(Declaring("shop", "shop_net")));
        users.Run();
        await users.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Json(Declaring("shop", "shop_net", "10.78.0.0/24")));
        await users.RefusedAsync("PUT", "/orch/stacks/shop", Json(Declaring("shop", "bank_net")), "network:bank_net");
    }

    [Fact]
    public async Task The_subnet_of_the_host_s_former_network_does_not_keep_tasks_from_that_host()
    {
        Scene = new();
        var host = State.Nodes.Values.Single();
        var described = host.Description! with { UsedRanges = [new() { Subnet = "172.30.0.0/24", By = "a network", Network = "proxy" }] };
        Scene.Do(new RegisterNode(host.Id, described, "") { At = Scene.Now, Rules = ApplyRules.Newest });
        Node.HostNetworks.Add(
            new() { Id = new("local"), Name = "proxy", Driver = "bridge", Ipam = new() { Config = [new() { Subnet = "172.30.0.0/24" }] } });
        await UpAsync(Stack(Service("a_web", "proxy")));
        Assert.StartsWith("172.30.", Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_an_accepted_deploy_turns_a_network_of_the_host_into_one_of_the_cluster()
    {
        await SucceedAsync("POST", "/networks/create", """{"Name":"proxy"}""");
        await SucceedAsync("POST", "/orch/stacks/a/preview", Json(Stack(Service("a_web", "proxy"))));
        await RefusedAsync(Stack(Service("a_web", "proxy", "missing")), "network missing not found");
        Assert.Single(Node.HostNetworks);
        await UpAsync(Stack(Service("a_web", "proxy")));
        await SucceedAsync("DELETE", "/orch/stacks/a");
        Assert.Empty(Node.HostNetworks);
        Assert.True(State.NetworkNamed("proxy")!.Attachable);
    }
}
