using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>A change applies the plan that its user has seen, with its variables, or nothing.</summary>
public sealed class ConfirmedChangeTests
{
    private const string One = "services: {web: {image: 'web:1'}}", Two = "services: {web: {image: 'web:2'}}";
    private const string Three = "services: {web: {image: 'web:3'}}";

    private readonly InputScene scene = new();

    private IReadOnlyList<string> Stored => scene.Files.State.StackEnvs.GetValueOrDefault("shop")?.Env ?? [];

    [Theory]
    [InlineData(null)]
    [InlineData("ci")]
    public async Task Only_the_deploy_stores_its_variables(string? user)
    {
        await scene.StoreAsync("OLD=1", "SAME=1");
        var spec = scene.Read(One) with { Variables = ["OLD=2", "SAME=1", "NEW="] };

        var plan = await PreviewAsync(spec, user);
        Assert.Equal(["OLD=1", "SAME=1"], Stored);
        Assert.Equal(
            [("OLD", StackAction.Updated), ("NEW", StackAction.Created)],
            plan.Changes.Where(change => change.Kind == "variable").Select(change => (change.Name, change.Action)));

        Assert.Equal(200, (await scene.Files.DeployAsync(user, spec, Confirm(plan))).Status);
        Assert.Equal(["NEW=", "OLD=2", "SAME=1"], Stored);
        Assert.Equal(user, scene.Files.State.StackEnvs["shop"].Authors?["OLD"]);
    }

    [Theory]
    [InlineData("services: {web: {image: 'web:1', privileged: true}}", "A=1", 403)]
    [InlineData(One, "A B=1", 400)]
    public async Task A_refused_deploy_stores_no_variable_and_no_service(string file, string variable, int status)
    {
        var call = await scene.Files.DeployAsync("ci", scene.Read(file) with { Variables = ["GOOD=1", variable] });

        Assert.Equal(status, call.Status);
        Assert.Empty(Stored);
        Assert.Empty(scene.Files.State.Services);
    }

    [Theory]
    [InlineData("deploy")]
    [InlineData("scale")]
    [InlineData("variable")]
    [InlineData("stop")]
    [InlineData("remove")]
    [InlineData("watch")]
    public async Task A_plan_is_refused_after_another_change_of_its_stack(string change)
    {
        await scene.DeployAsync(One);
        var spec = scene.Read(Two) with { Variables = ["MINE=1"] };
        var plan = await PreviewAsync(spec);
        await (change switch
        {
            "deploy" => scene.DeployAsync(Three),
            "scale" => scene.Files.ScaleAsync(null, "shop_web", 3),
            "variable" => scene.StoreAsync("OTHER=1"),
            "stop" => scene.SendAsync<StackReply>("POST", "/stop"),
            "remove" => scene.SendAsync<StackReply>("DELETE", ""),
            _ => Task.FromResult(scene.Files.Users.Do(Watch("git://git.example/shop"))),
        });
        var changed = scene.Files.State;

        AssertOutdated(await scene.Files.DeployAsync(null, spec, $"&stamp={plan.Stamp}"));

        Assert.Same(changed.Services, scene.Files.State.Services);
        Assert.DoesNotContain("MINE=1", Stored);
    }

    [Fact]
    public async Task A_plan_holds_while_tasks_start_and_other_stacks_change()
    {
        Assert.Equal(200, (await scene.Files.DeployAsync(null, scene.Read(One))).Status);
        var plan = await PreviewAsync(scene.Read(Two));

        scene.Files.Users.Run();
        scene.End(DeployAction.Continue);
        var other = await scene.Files.SendAsync(null, "POST", "/orch/stacks/bank/env", new StackEnvChange { Set = ["A=1"] });
        Assert.Equal(204, other.Status);

        Assert.Equal(200, (await scene.Files.DeployAsync(null, scene.Read(Two), Confirm(plan))).Status);
    }

    [Fact]
    public async Task A_plan_is_refused_after_its_tag_has_moved()
    {
        await scene.DeployAsync(One);
        var plan = await PreviewAsync(scene.Read(Two));

        scene.Files.Digests["web:2"] = $"sha256:{new string('7', 64)}";

        AssertOutdated(await scene.Files.DeployAsync(null, scene.Read(Two), Confirm(plan)));
    }

    [Fact]
    public async Task A_rollback_is_refused_after_a_later_deploy()
    {
        await scene.DeployAsync(One);
        await scene.DeployAsync(Two);
        var plan = await scene.SendAsync<ChangePlan>("POST", "/rollback/preview?ask=1");

        await scene.DeployAsync(Three);

        AssertOutdated(await scene.Files.Users.SendAsync(null, "POST", $"/orch/stacks/shop/rollback?{Confirm(plan)}"));
    }

    [Fact]
    public async Task The_answer_to_a_question_counts_only_for_the_stack_about_which_it_was_asked()
    {
        const string Routed = "services: {web: {image: 'web:1', x-orch: {routes: [shop.example]}}}";
        await scene.DeployAsync(Routed);
        var question = Assert.Single(ProblemsOf(await scene.Files.DeployAsync(null, scene.Read(One), "&ask=1")));

        await scene.DeployAsync(Routed.Replace("web:1", "web:2", StringComparison.Ordinal));

        var answer = $"&ask=1&accept={Uri.EscapeDataString(question.Item!)}&stamp={question.Stamp}";
        AssertOutdated(await scene.Files.DeployAsync(null, scene.Read(One), answer));
    }

    [Fact]
    public void A_watch_replaces_the_former_one()
    {
        Assert.Null(scene.Files.Users.Do(Watch("git://git.example/wrong")).Refusal);
        Assert.Null(scene.Files.Users.Do(Watch("git://git.example/right")).Refusal);

        Assert.Equal("git://git.example/right", BuildWatch.FromConfig(Assert.Single(scene.Files.State.Configs.Values).Spec)!.Source);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_watch_gets_the_result_of_the_deploy_that_its_form_has_begun(bool fails)
    {
        await scene.Files.RunAsync(scene.Read(One));
        var acceptedAt = scene.Files.State.Deploys["shop"].Status.StartedAt;
        var watch = FormDeployPlan.Begin(new() { Name = "shop", Source = "", Tag = "" }, "c0ffee", acceptedAt);
        Assert.Same(watch, FormDeployPlan.Follow(watch, scene.Files.State));

        scene.End(fails ? DeployAction.Fail : DeployAction.Continue);

        var ended = FormDeployPlan.Follow(watch, scene.Files.State);
        Assert.Equal((fails, !fails), (ended.HasFailed, ended.State.StartsWith(BuildWatch.Deployed, StringComparison.Ordinal)));
    }

    private static string Confirm(ChangePlan plan) => $"&ask=1&stamp={plan.Stamp}&digest={plan.Digest}";

    private static IReadOnlyList<Problem> ProblemsOf(ApiCall call) => ModelJson.Read<ProblemsReply>(call.Bytes).Problems;

    private static void AssertOutdated(ApiCall call)
    {
        Assert.Equal(409, call.Status);
        Assert.Equal(ChangePlan.OutdatedMember, Assert.Single(ProblemsOf(call)).Member);
    }

    private PutWatch Watch(string source) =>
        new(source, new BuildWatch { Name = "shop", Source = source, Tag = "" }.ToConfig()) { At = scene.Files.Users.Scene.Now };

    private async Task<ChangePlan> PreviewAsync(StackSpec spec, string? user = null)
    {
        var call = await scene.Files.SendAsync(user, "POST", "/orch/stacks/shop/preview?plan=1&ask=1", spec);
        Assert.True(call.Status == 200, call.Text);
        return ModelJson.Read<StackDryRun>(call.Bytes).Plan!;
    }
}
