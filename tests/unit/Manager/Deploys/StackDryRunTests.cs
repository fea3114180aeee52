using System.Text.Json;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class StackDryRunTests
{
    private const string Labels = """{"com.docker.stack.namespace":"a"}""";

    private static string Stack(string image, string more = "") =>
        $$$"""{"Networks":[{"Name":"a_n","Driver":"overlay","Labels":{{{Labels}}}}],"Secrets":[{"Name":"a_s","Data":"b3Blbg==","Labels":{{{Labels}}}}],"Services":[{"Name":"a_x","Labels":{{{Labels}}},"TaskTemplate":{"ContainerSpec":{"Image":"{{{image}}}"},"Networks":[{"Target":"a_n"}]}}{{{more}}}]}""";

    /// <summary>A cluster in which the stack has been deployed.</summary>
    private static async Task<FakeNode> DeployedAsync()
    {
        var node = new FakeNode { Current = Cluster.State() };
        await node.SendAsync("PUT", "/orch/stacks/a", Stack("i"));
        node.Current = CommandApplier.Run(node.Current, node.Current.Index + 1, Assert.Single(node.Proposed)).State;
        node.Proposed.Clear();
        return node;
    }

    [Fact]
    public async Task A_preview_shows_what_a_deploy_would_change_and_changes_nothing()
    {
        var node = await DeployedAsync();
        var preview = (await node.SendAsync("POST", "/orch/stacks/a/preview", Stack("j"))).Json;
        Assert.Equal(["a_n unchanged", "a_s unchanged", "a_x updated"], Changes(preview));
        Assert.Equal(("i", "j"), (Image(preview.GetProperty("Before")), Image(preview.GetProperty("After"))));
        Assert.DoesNotContain("b3Blbg", preview.GetRawText(), StringComparison.Ordinal);
        Assert.Empty(node.Proposed);
    }

    [Fact]
    public async Task A_stack_that_does_not_exist_yet_has_no_state_before()
    {
        var preview = (await new FakeNode { Current = Cluster.State() }.SendAsync("POST", "/orch/stacks/a/preview", Stack("i"))).Json;
        Assert.Equal(["a_n created", "a_s created", "a_x created"], Changes(preview));
        Assert.False(preview.TryGetProperty("Before", out _));
    }

    [Fact]
    public async Task What_a_deploy_refuses_a_preview_refuses_in_the_same_words()
    {
        var node = await DeployedAsync();
        var wrong = Stack("i", """,{"Name":"a_y","TaskTemplate":{"ContainerSpec":{"Image":"i"},"Networks":[{"Target":"gone"}]}}""");
        await node.SendAsync("PUT", "/orch/stacks/a", wrong);
        var refusal = CommandApplier.Run(node.Current, node.Current.Index + 1, Assert.Single(node.Proposed)).Outcome.Refusal;

        var preview = await node.SendAsync("POST", "/orch/stacks/a/preview", wrong);

        Assert.Contains("gone", refusal!.Message, StringComparison.Ordinal);
        Assert.Equal(refusal.Message, preview.Json.GetProperty("message").GetString());
    }

    /// <summary>The option with the tunnel's id belongs to the cluster, which refuses it from others.</summary>
    [Fact]
    public async Task A_stack_as_the_API_shows_it_can_be_deployed_again()
    {
        var node = await DeployedAsync();
        var network = Assert.Single(node.Current.Networks.Values);
        node.Current = node.Current with
        {
            Networks = node.Current.Networks.SetItem(network.Id, VxlanId.Give(network, 4098)),
        };
        var shown = (await node.SendAsync("GET", "/orch/stacks/a")).Text;
        var preview = await node.SendAsync("POST", "/orch/stacks/a/preview", shown);
        Assert.Equal(200, preview.Status);
        Assert.All(Changes(preview.Json), change => Assert.EndsWith("unchanged", change, StringComparison.Ordinal));
    }

    private static IEnumerable<string> Changes(JsonElement preview) => preview.GetProperty("Changes").EnumerateArray()
        .Select(c => $"{c.GetProperty("Name").GetString()} {c.GetProperty("Action").GetString()}").Order(StringComparer.Ordinal);

    private static string? Image(JsonElement stack) =>
        stack.GetProperty("Services")[0].GetProperty("TaskTemplate").GetProperty("ContainerSpec").GetProperty("Image").GetString();
}
