using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class StackEnvTests
{
    private const string Route = "/orch/stacks/shop/env";

    [Fact]
    public async Task Variables_exist_before_a_deploy_after_a_removal_and_in_a_snapshot()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "POST", Route, "{'Set':['B=1','A=x=y','C=']}");
        await scene.SucceedAsync("ci", "POST", Route, "{'Set':['B=2'],'Remove':['C']}");
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Service()));
        await scene.SucceedAsync("ci", "DELETE", "/orch/stacks/shop");

        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(line => line)]);
        Assert.Equal(
            ["A=x=y", "B=2"], (await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken)).StackEnvs["shop"].Env);
        Assert.Contains("B=2", (await scene.SucceedAsync("ci", "GET", Route)).Text, StringComparison.Ordinal);
        await scene.SucceedAsync("ci", "POST", Route, "{'Remove':['A','B']}");
        Assert.Empty(scene.State.StackEnvs["shop"].Env);
        await scene.AdminAsync("POST", Route, "{'Set':['A=','B=','C=']}");
        await scene.AdminAsync("POST", Route, "{'Remove':['A','B','C']}");
        Assert.Empty(scene.State.StackEnvs);
    }

    [Fact]
    public async Task Only_admins_and_the_stacks_deployers_get_or_change_values()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "POST", Route, "{'Set':['KEY=swordfish']}");

        Assert.Contains("\"KEY=(hidden)\"", (await scene.SucceedAsync("eve", "GET", Route)).Text, StringComparison.Ordinal);
        Assert.Equal(403, (await scene.SendAsync("eve", "POST", Route, "{'Remove':['KEY']}")).Status);
        Assert.Equal(403, (await scene.SendAsync("eu", "GET", Route)).Status);
        Assert.Equal(403, (await scene.SendAsync("eu", "POST", Route, "{'Remove':['KEY']}")).Status);
        Command foreign = new ChangeStackEnv("shop", new() { Remove = ["KEY"] }) { At = scene.Scene.Now, UserId = "eu" };
        Assert.Equal(RefusalKind.Denied, scene.Propose(foreign).Refusal?.Kind);
        Assert.Equal(
            ("user:ci", "stack", "env-set", "shop"), scene.State.Audit.Records.Select(r => (r.By, r.Type, r.Action, r.Name)).Last());
        Assert.Single(
            StateSnapshot.Lines(scene.State), line => Encoding.UTF8.GetString(line).Contains("swordfish", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("{}", 400, "name at least one variable")]
    [InlineData("{'Set':['swordfish','1A=swordfish']}", 400, "Set[0]: write NAME=VALUE; Set[1]:")]
    [InlineData("{'Set':['A=sword\\u0000fish']}", 400, "NUL")]
    [InlineData("{'Set':['A=1'],'Remove':['B=swordfish']}", 404, "has no variable B")]
    public async Task A_wrong_change_is_refused_as_a_whole_and_without_its_values(string body, int status, string expected)
    {
        var scene = await CreateAsync();
        var call = await scene.SendAsync("ci", "POST", Route, body);
        Assert.Equal((status, 0), (call.Status, scene.State.StackEnvs.Count));
        Assert.Contains(expected, call.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("sword", call.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_limits_count_what_the_stack_has_already()
    {
        var scene = await CreateAsync();
        var half = new string('x', StackEnv.MaxCharacters / 2);
        await scene.SucceedAsync("ci", "POST", Route, $"{{'Set':['A={half}']}}");
        await scene.RefusedAsync("POST", Route, $"{{'Set':['B={half}']}}", "larger than 256 KiB", 400);
        var many = string.Join(',', Enumerable.Range(0, StackEnv.MaxVariables).Select(number => $"'V{number}='"));
        await scene.RefusedAsync("POST", Route, $"{{'Set':[{many}]}}", "more than 1000 variables", 400);
    }

    [Fact]
    public async Task A_deployer_may_deploy_a_service_with_a_dotted_name()
    {
        var scene = await CreateAsync();
        var dotted = Service().Replace("shop_web", "shop_my.api", StringComparison.Ordinal);
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(dotted));
    }
}
