using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Validation;
using Orchestrator.Tests.Unit.Manager.Backups;
using static Orchestrator.Tests.Unit.Manager.Users.PreviewScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The deployer <c>ci</c> has <c>pr*</c>. The stacks <c>shop</c>, <c>bank</c> and <c>prod</c> are ordinary ones.</summary>
public sealed class StackPatternTests
{
    private const string Ordinary = "covers only previews and unused names";

    [Fact]
    public async Task A_deployer_prepares_deploys_lists_and_removes_a_preview()
    {
        var scene = await CreateAsync();
        Assert.Null(Caller(scene).RefuseImageName("pr-17_web"));
        await scene.SucceedAsync("ci", "POST", "/orch/stacks/pr-17/env", "{'Set':['A=1']}");
        await scene.SucceedAsync("ci", "POST", "/secrets/create", $"{{'Name':'pr-17_key','Data':'eA==','Labels':{{{Label("pr-17")}}}}}");
        var web = Web("pr-17", $"{Mounting("pr-17", "data")},'Secrets':[{{'SecretName':'pr-17_key','File':{{'Name':'key'}}}}]");
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/pr-17", Preview(web));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/pr-17", UserScene.Stack(web));
        scene.Converge();

        foreach (var list in new[] { "/orch/stacks", "/services", "/tasks", "/secrets", "/orch/volumes" })
        {
            var text = (await scene.SucceedAsync("ci", "GET", list)).Text;
            Assert.Contains("pr-17", text, StringComparison.Ordinal);
            Assert.DoesNotContain("prod", text, StringComparison.Ordinal);
        }

        await scene.SucceedAsync("ci", "DELETE", "/orch/stacks/pr-17");
    }

    [Theory]
    [InlineData("PUT", "shop", "may not use stack shop, only pr*")]
    [InlineData("DELETE", "shop", "may not use stack shop, only pr*")]
    [InlineData("GET", "shop", "may not use stack shop, only pr*")]
    [InlineData("GET", "shop/env", "may not use stack shop, only pr*")]
    [InlineData("PUT", "prod", Ordinary)]
    [InlineData("DELETE", "prod", Ordinary)]
    [InlineData("GET", "prod/env", Ordinary)]
    [InlineData("PUT", "prod_db", "stands only for letters")]
    [InlineData("PUT", "pr*", "stands only for letters")]
    public async Task A_pattern_covers_no_other_stack(string method, string path, string refusal) =>
        await (await CreateAsync()).RefusedAsync(method, $"/orch/stacks/{path}", method == "PUT" ? Preview(Web(path)) : null, refusal);

    [Theory]
    [InlineData("'Mounts':[{'Type':'volume','Source':'shop_data','Target':'/d'}]", "", "", "volume shop_data is not one")]
    [InlineData("'Mounts':[{'Type':'volume','Source':'prod_data','Target':'/d'}]", "", "", "volume prod_data is not one")]
    [InlineData("'Mounts':[{'Type':'volume','Source':'prod_new_data','Target':'/d'}]", "", "", "volume prod_new_data is not one")]
    [InlineData("'Mounts':[{'Type':'volume','Source':'pr-later_data','Target':'/d'}]", "", "", "volume pr-later_data is not one")]
    [InlineData("'Mounts':[{'Type':'bind','Source':'/etc','Target':'/d'}]", "", "", "/etc needs a grant")]
    [InlineData("'Secrets':[{'SecretName':'bank_key','File':{'Name':'k'}}]", "", "", "secret bank_key is not part")]
    [InlineData("'Secrets':[{'SecretName':'prod-password','File':{'Name':'k'}}]", "", "", "secret prod-password is not part")]
    [InlineData("'Orch':{'Privileged':true}", "", "", "--grant-add privileged")]
    [InlineData("", "'Networks':[{'Target':'bank_net'}]", "", "network bank_net is not part")]
    [InlineData("", "", "'Orch':{'Routes':[{'Host':'bank.example','Path':'/admin','Port':80}]}", "bank.example is used outside")]
    [InlineData("", "", "'EndpointSpec':{'Ports':[{'TargetPort':22,'PublishedPort':22}]}", "port 22, which the hosts")]
    public async Task A_preview_uses_nothing_of_others_even_with_the_grant_for_their_data(
        string container, string task, string service, string refusal)
    {
        var scene = await CreateAsync("data-from:*");
        await scene.RefusedAsync("PUT", "/orch/stacks/pr-17", Preview(Web("pr-17", container, task, service)), refusal);
    }

    [Theory]
    [InlineData("prod_db", "build:prod_db")]
    [InlineData("prod_db_extra", "build:prod_db_extra")]
    [InlineData("shop_web", "build:shop_web")]
    [InlineData("bank_db", "another stack would run this image: choose another name")]
    [InlineData("registry.example/prod/app", "build:registry.example/prod/app")]
    public async Task A_deployer_neither_names_nor_runs_the_image_of_an_ordinary_stack(string image, string advice)
    {
        var caller = Caller(await CreateAsync());
        Assert.Contains(advice, caller.RefuseImageName(image), StringComparison.Ordinal);
        Assert.Contains("such as pr1_app,", caller.RefuseImageName(image), StringComparison.Ordinal);
        Assert.Contains($"image:{image}", caller.RefuseImageUse(image), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unused_name_gets_nothing_that_would_never_expire()
    {
        var scene = await CreateAsync();
        await scene.RefusedAsync("PUT", "/orch/stacks/pr-17", UserScene.Stack(Web("pr-17")), "add --expire 7d");
        await scene.RefusedAsync("PUT", "/orch/stacks/pr-17", Preview(Web("pr-18")), "must be part of a stack of user ci");
        await scene.RefusedAsync("POST", "/services/create", Web("pr-17"), "user ci: pr-17 is not one of its previews");
        await scene.RefusedAsync(
            "POST", "/networks/create", $"{{'Name':'pr-17_net','Driver':'overlay','Labels':{{{Label("pr-17")}}}}}", "must be part of");
        Assert.Throws<ApiException>(() => UserAccess.DemandVolume(scene.State, Caller(scene).Spec, "pr-17_data"));
    }

    [Fact]
    public async Task An_ordinary_stack_stays_out_of_reach_after_its_removal()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("POST", "/orch/stacks/pr-env/env", "{'Set':['KEY=hunter2']}");
        Push(scene, "pr-image/app");
        foreach (var (stack, mounts) in new[] { ("pr-data", Mounting("pr-data", "data")), ("pr-env", ""), ("pr-image", ""), ("pr-0", "") })
        {
            await scene.AdminAsync("PUT", $"/orch/stacks/{stack}", UserScene.Stack(Web(stack, mounts)));
            await scene.AdminAsync("DELETE", $"/orch/stacks/{stack}");
        }

        scene.Converge();
        foreach (var stack in new[] { "pr-data", "pr-env", "pr-image" })
            await scene.RefusedAsync("PUT", $"/orch/stacks/{stack}", Preview(Web(stack)), Ordinary);
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/pr-0", Preview(Web("pr-0")));
    }

    [Fact]
    public async Task A_name_is_used_once_an_admin_has_given_it_a_secret_or_a_deployer()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("POST", "/secrets/create", $"{{'Name':'pr-tools_key','Data':'eA==','Labels':{{{Label("pr-tools")}}}}}");
        scene.Add(new() { Name = "press", Role = UserRole.Deployer, Stacks = ["press"] });
        await scene.RefusedAsync("PUT", "/orch/stacks/pr-tools", Preview(Web("pr-tools")), Ordinary);
        await scene.RefusedAsync("PUT", "/orch/stacks/press", Preview(Web("press")), Ordinary);
    }

    [Theory]
    [InlineData("pr-17", true)]
    [InlineData("pr-17/app", true)]
    [InlineData("prod/app", false)]
    [InlineData("prod_db/app", false)]
    [InlineData("private/base", false)]
    [InlineData("shop/app", false)]
    public async Task The_registry_opens_the_folders_of_previews_and_unused_names(string repository, bool isOpen)
    {
        var scene = await CreateAsync();
        Push(scene, "pr-17/app");
        Push(scene, "private/base", TimeSpan.FromDays(1));
        var tokens = UserRegistryTokens.List(scene.State).Where(token => token.Id == "user:ci").ToList();
        Assert.Equal(isOpen, tokens.Exists(token => token.Allows(RegistryAccess.Pull, repository)));

        // An older node does not read the new properties.
        Assert.DoesNotContain(tokens, token => (token with { IsStackPattern = null }).Allows(RegistryAccess.Pull, repository));
    }

    [Theory]
    [InlineData("pr-*", true)]
    [InlineData("*", false)]
    [InlineData("pr-**", false)]
    [InlineData("pr-*-web", false)]
    public void A_pattern_is_a_prefix_and_one_star(string entry, bool isValid) =>
        Assert.Equal(isValid, UserValidation.Check(new() { Name = "ci", Role = UserRole.Deployer, Stacks = [entry] }).Count == 0);

    private static ApiUser Caller(UserScene scene) => UserAccess.Describe(scene.User("ci"), () => scene.State);

    private static void Push(UserScene scene, string repository, TimeSpan age = default) => Assert.Null(scene.Do(
        new PutManifest(repository, new() { Digest = UserScene.Digest, MediaType = "manifest" }) { At = scene.Scene.Now - age }).Refusal);
}
