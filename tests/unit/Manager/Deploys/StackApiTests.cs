using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Api;
using Cluster = Orchestrator.Tests.Unit.Manager.Api.Cluster;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class StackApiTests : ShopScene
{
    [Fact]
    public async Task A_deploy_that_changes_nothing_is_answered_and_not_written_down()
    {
        const string Stack = """{"Services":[{"Name":"a_x","Labels":{"com.docker.stack.namespace":"a"},"TaskTemplate":{"ContainerSpec":{"Image":"i"}}}],"Configs":[{"Name":"a_c","Data":"b3Blbg==","Labels":{"com.docker.stack.namespace":"a"}}]}""";
        var deployed = new FakeNode { Current = Cluster.State() };
        Assert.Equal(200, (await deployed.SendAsync("PUT", "/orch/stacks/a", Stack)).Status);
        deployed.Current = Orchestrator.Manager.State.Apply.CommandApplier.Run(
            deployed.Current, deployed.Current.Index + 1, Assert.Single(deployed.Proposed)).State;
        var again = await deployed.SendAsync("PUT", "/orch/stacks/a", Stack);
        Assert.Equal(["unchanged", "unchanged"],
            again.Json.GetProperty("Changes").EnumerateArray().Select(c => c.GetProperty("Action").GetString()));
        Assert.Single(deployed.Proposed);
        await deployed.SendAsync("PUT", "/orch/stacks/a", Stack.Replace("\"i\"", "\"j\"", StringComparison.Ordinal));
        Assert.Equal(2, deployed.Proposed.Count);
    }

    [Fact]
    public async Task A_stack_is_one_command_with_an_id_for_each_object()
    {
        var node = Node();
        node.NextOutcome =
            new Outcome(7, null, new StackReply { Changes = [new StackChange("service", "a_x", "id", StackAction.Created)] });
        var call = await node.SendAsync(
            "PUT", "/orch/stacks/a", """{"Networks":[{"Name":"a_default"}],"Services":[{"Name":"a_x"},{"Name":"a_y"}],"Prune":true}""");
        Assert.Equal(200, call.Status);
        var deploy = Assert.IsType<DeployStack>(Assert.Single(node.Proposed));
        Assert.Equal(("a", 1, 2, true), (deploy.Name, deploy.NetworkIds.Count, deploy.ServiceIds.Distinct().Count(), deploy.Spec.Prune));
        Assert.Equal("a_x", call.Json.GetProperty("Changes")[0].GetProperty("Name").GetString());
    }

    [Fact]
    public async Task An_mtu_that_the_tunnels_do_not_carry_is_warned_of_and_another_one_for_a_network_that_exists_is_refused()
    {
        const string Warning = "network a_n has an MTU of 1450, not 1500: longer packets do not fit into the tunnels between the hosts";
        static string Stack(int mtu) =>
            $$$"""{"Networks":[{"Name":"a_n","Options":{"com.docker.network.driver.mtu":"{{{mtu}}}"},"Labels":{"com.docker.stack.namespace":"a"}}]}""";
        var node = new FakeNode { Current = Cluster.State() };
        Assert.Equal(Warning, (await node.SendAsync("PUT", "/orch/stacks/a", Stack(1500))).Json.GetProperty("Warnings")[0].GetString());
        Assert.False((await node.SendAsync("PUT", "/orch/stacks/a", Stack(1400))).Json.TryGetProperty("Warnings", out _));
        var created = await node.SendAsync(
            "POST", "/networks/create", """{"Name":"a_n","Driver":"overlay","Options":{"com.docker.network.driver.mtu":"1500"}}""");
        Assert.Equal(Warning, created.Json.GetProperty("Warning").GetString());

        node.Current = Orchestrator.Manager.State.Apply.CommandApplier.Run(node.Current, node.Current.Index + 1, node.Proposed[0]).State;
        node.Proposed.Clear();
        await node.SendAsync("PUT", "/orch/stacks/a", Stack(1500));
        Assert.Empty(node.Proposed); // it changes nothing
        await node.SendAsync("PUT", "/orch/stacks/a", Stack(1400));
        var refusal = Preflight.Check(node.Current, Assert.Single(node.Proposed));
        Assert.Equal(
            "network a_n exists with another MTU: networks can't be changed, remove it first", Assert.Single(refusal!.Problems).Message);
    }

    [Fact]
    public async Task Stacks_are_listed_and_removed_by_their_label()
    {
        var node = Node();
        var row = Assert.Single((await node.SendAsync("GET", "/orch/stacks")).Json.EnumerateArray());
        Assert.Equal(("shop", 2), (row.GetProperty("Name").GetString(), row.GetProperty("Services").GetInt32()));
        Assert.Equal(404, (await node.SendAsync("DELETE", "/orch/stacks/none")).Status);
        Assert.Equal(200, (await node.SendAsync("DELETE", "/orch/stacks/shop")).Status);
        Assert.Equal("shop", Assert.IsType<RemoveStack>(Assert.Single(node.Proposed)).Name);
    }
}
