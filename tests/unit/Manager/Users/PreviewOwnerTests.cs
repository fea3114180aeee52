using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Backups;
using Orchestrator.Tests.Unit.Manager.Deploys;
using static Orchestrator.Tests.Unit.Manager.Users.PreviewScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The deployers <c>ci</c> and <c>blog</c> both have <c>pr*</c>.</summary>
public sealed class PreviewOwnerTests
{
    private const string Route = "/orch/stacks/pr-17", Foreign = "preview pr-17 belongs to another user";

    private static readonly string Body = Preview(Web("pr-17", Mounting("pr-17", "data")));

    [Theory]
    [InlineData("blog")]
    [InlineData(null)]
    public async Task A_pattern_covers_nothing_of_another_users_preview(string? owner)
    {
        var scene = await CreateWithBlogAsync();
        await scene.SucceedAsync(owner, "PUT", Route, Body);
        scene.Converge();
        await scene.RefusedAsync("PUT", Route, Body, Foreign);
        await scene.RefusedAsync("GET", $"{Route}/env", null, Foreign);
        await scene.RefusedAsync("DELETE", $"{Route}?preview=1", null, Foreign);
        foreach (var list in new[] { "/orch/stacks", "/services", "/tasks", "/orch/volumes" })
            Assert.DoesNotContain("pr-17", (await scene.SucceedAsync("ci", "GET", list)).Text, StringComparison.Ordinal);
        Assert.NotNull(UserAccess.Describe(scene.User("ci"), () => scene.State).RefuseImageName("pr-17_web"));
        Assert.Contains("pr-17", PatternRights.ListExcluded(scene.State, scene.User("ci").Spec));

        // The data of a removed preview stays its owner's, also after an admin's deploy.
        await scene.AdminAsync("PUT", Route, Preview(Web("pr-17", Mounting("pr-17", "data"), image: "web:2")));
        await scene.SucceedAsync(owner, "DELETE", Route);
        await scene.RefusedAsync("PUT", Route, Body, Foreign);
    }

    [Fact]
    public async Task Variables_for_a_first_deploy_keep_the_name_for_their_author()
    {
        var scene = await CreateWithBlogAsync();
        await scene.SucceedAsync("blog", "POST", $"{Route}/env", "{'Set':['KEY=hunter2']}");
        await scene.RefusedAsync("GET", $"{Route}/env", null, "settings of others");
        await scene.SucceedAsync("blog", "PUT", Route, Body);
    }

    [Fact]
    public async Task A_preview_without_a_recorded_owner_stays_open_to_every_pattern()
    {
        var (other, scene) = (await CreateWithBlogAsync(), await CreateWithBlogAsync());
        await other.AdminAsync("PUT", Route, Body);
        var deploy = other.Node.Proposed.OfType<DeployStack>().Last();
        Assert.Null(scene.Scene.Do(deploy with { Rules = ApplyRules.GetNumber(new(0, 14, 0)) }).Outcome.Refusal);
        scene.Converge();
        foreach (var user in new[] { "ci", "blog" })
            await scene.SucceedAsync(user, "PUT", Route, Preview(Web("pr-17", Mounting("pr-17", "data"), image: $"web:{user}")));
        Assert.Null(scene.State.Lifetimes["pr-17"].Owner);
    }

    [Fact]
    public async Task A_removal_names_the_volume_that_the_file_has_not_created()
    {
        var scene = await CreateAsync();
        var web = Web("pr-17", "'Mounts':[{'Type':'volume','Source':'pr-17_x','Target':'/x'}]");
        await scene.SucceedAsync("ci", "PUT", Route, Preview(web));
        var reply = await scene.SucceedAsync("ci", "DELETE", $"{Route}?preview=1");
        Assert.Contains("Volume pr-17_x stays", reply.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'Mounts':[{'Type':'bind','Source':'/etc','Target':'/d'}]", Expires, "cannot write the node")]
    [InlineData("", "'DataFrom':'shop'", "add --expire 7d")]
    public async Task No_grant_is_advised_for_a_preview_with_another_mistake(string container, string more, string mistake)
    {
        var scene = await CreateAsync();
        var message = FileScene.MessageOf(await scene.SendAsync("ci", "PUT", Route, Preview(Web("pr-17", container), more)));
        Assert.Contains(mistake, message, StringComparison.Ordinal);
        Assert.DoesNotContain("--grant-add", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_grant_is_advised_for_a_route_that_would_still_be_taken()
    {
        var scene = await UserScene.CreateAsync();
        var stack = UserScene.Stack(UserScene.Service(service: "'Orch':{'Routes':[{'Host':'bank.example','Port':80}]}"));
        var call = await scene.SendAsync("ci", "PUT", "/orch/stacks/shop", stack);
        Assert.Equal(403, call.Status);
        Assert.DoesNotContain("--grant-add", call.Text, StringComparison.Ordinal);
    }

    private static async Task<UserScene> CreateWithBlogAsync()
    {
        var scene = await CreateAsync();
        scene.Add(new() { Name = "blog", Role = UserRole.Deployer, Stacks = ["pr*"] });
        return scene;
    }
}
