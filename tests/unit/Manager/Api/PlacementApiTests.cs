using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary><c>/orch/rebalance</c> and <c>/orch/what-if</c>. The service <c>web</c> has three tasks on each of two nodes.</summary>
public sealed class PlacementApiTests : AppliedApiScene
{
    private static readonly ManagersView OneManager = new(new("node-1"), new("node-1"), [new(new(1), new("node-1"), true, true)]);

    public PlacementApiTests()
    {
        Scene.Create(Scene.Spec("web", 6));
        Scene.Create(Scene.Spec("agent") with { Mode = new() { Global = new() } });
        Converge();
        Scene.Do(new JoinNode(Scene.NodeOf(3)) { At = Scene.Now });
        Converge();
        Node.View = OneManager;
    }

    [Fact]
    public async Task A_rebalancing_makes_the_moves_of_its_preview_or_none()
    {
        var preview = await GetAsync<RebalanceDryRun>("/orch/rebalance/preview?service=web&service=agent");
        Assert.Equal((2, "agent"), (preview.Moves.Count, Assert.Single(preview.Stays).ServiceName));
        Assert.Contains("has changed", await RefusalAsync("POST", "/orch/rebalance", """{"Digest":"other"}"""), StringComparison.Ordinal);
        Assert.Empty((await GetAsync<RebalanceRun>("/orch/rebalance")).Moves);

        await SucceedAsync("POST", "/orch/rebalance", $$"""{"Services":["web"],"Digest":"{{preview.Digest}}"}""");
        Assert.Equal(409, (await SendAsync("POST", "/orch/rebalance", "{}")).Status);
        Converge();
        Assert.All((await GetAsync<RebalanceRun>("/orch/rebalance")).Moves, move => Assert.Equal(RebalanceMoveState.Done, move.State));
        Assert.Equal(409, (await SendAsync("DELETE", "/orch/rebalance")).Status);
    }

    [Fact]
    public async Task A_client_that_drops_the_setting_keeps_it()
    {
        await SucceedAsync("POST", $"/swarm/update?version={State.Swarm!.Version.Index}", """{"Orchestration":{"Rebalance":"auto"}}""");
        await SucceedAsync("POST", $"/swarm/update?version={State.Swarm!.Version.Index}", "{}");
        Assert.Equal(RebalanceMode.Auto, State.Swarm!.Spec.Orchestration.Rebalance);
    }

    [Fact]
    public async Task A_prediction_combines_its_parameters_and_proposes_nothing()
    {
        var report = await GetAsync<WhatIfReport>("/orch/what-if?lose=host-2&drain=host-1&scale=web=7");
        Assert.Equal(7, report.Tasks.Count(task => task.To == "host-3"));
        Assert.Equal(["host-1"], (await GetAsync<WhatIfSurvey>("/orch/what-if/nodes")).Nodes
            .Where(node => node.Verdict == WhatIfVerdict.Fails).Select(node => node.Name));
        Assert.Empty(Node.Proposed);
    }

    [Fact]
    public async Task All_problems_of_a_scenario_are_listed()
    {
        var call = await SendAsync("GET", "/orch/what-if?lose=host-9&scale=web&scale=web=-1&scale=agent=2&scale=none=1&scale=web=9999999");
        Assert.Equal((400, 6), (call.Status, ModelJson.Read<ProblemsReply>(call.Bytes).Problems.Count));
        Assert.Equal(400, (await SendAsync("GET", "/orch/what-if")).Status);
        Assert.Equal(404, (await SendAsync("GET", "/orch/rebalance/preview?service=none")).Status);
    }

    [Theory]
    [InlineData("/orch/what-if?lose=host-1")]
    [InlineData("/orch/what-if/nodes")]
    public async Task A_deployer_sees_only_its_own_services_and_a_viewer_sees_all(string path)
    {
        var scene = await UserScene.CreateAsync();
        scene.Node.View = OneManager;
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", UserScene.Stack(UserScene.Service()));
        scene.Run();
        scene.Run();
        var own = (await scene.SucceedAsync("ci", "GET", path)).Text;
        Assert.Contains("shop_web", own, StringComparison.Ordinal);
        Assert.DoesNotContain("bank", own, StringComparison.Ordinal);
        Assert.Contains("bank_db", (await scene.SucceedAsync("eve", "GET", path)).Text, StringComparison.Ordinal);
        Assert.Equal(404, (await scene.SendAsync("ci", "GET", "/orch/what-if?scale=bank_db=2")).Status);
    }
}
