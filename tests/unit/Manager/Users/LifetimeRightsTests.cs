using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Backups;
using Orchestrator.Tests.Unit.Manager.Deploys;
using Orchestrator.Tests.Unit.Shared.Http;
using static Orchestrator.Tests.Unit.Manager.Users.PreviewScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class LifetimeRightsTests
{
    private const string Route = "/orch/stacks/pr-8", Advice = "orch stack deploy --expire 7d pr-8";
    private const string Port = "'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':8099}]}";

    private static readonly string Service = Web("pr-8", Mounting("pr-8", "data"));

    [Theory]
    [InlineData("pr*")]
    [InlineData("pr-8")]
    public async Task Only_an_admin_resumes_a_suspended_preview_or_deletes_its_data(string entry)
    {
        var scene = await SuspendAsync(entry);
        await scene.RefusedAsync("DELETE", $"{Route}?preview=1", null, Advice);
        await scene.RefusedAsync("PUT", Route, Preview(Service), Advice);
        var repeat = new RepeatDeploy("pr-8", TimeSpan.Zero)
        {
            At = scene.Scene.Now, RenewsPreview = true, ExpireAfter = TimeSpan.FromSeconds(5), UserId = scene.User("ci").Id,
        };
        Assert.Contains(Advice, scene.Propose(repeat).Refusal?.Message, StringComparison.Ordinal);

        var (router, http) = (ApiCall.Router(), new DefaultHttpContext());
        var volumes = new VolumeRemovalAccess(scene.Node, TimeProvider.System);
        router.Map("DELETE", "/volumes/{name}", Permission.Deploy, request => volumes.RemoveOfPreviewAsync("pr-8_data", request));
        http.Features.Set(UserAccess.Describe(scene.User("ci"), () => scene.State));
        var removal = await ApiCall.SendAsync(router, http, "DELETE", "/volumes/pr-8_data", null);
        Assert.Contains(Advice, removal.Text, StringComparison.Ordinal);

        await scene.AdminAsync("PUT", Route, Preview(Service));
        await scene.SucceedAsync("ci", "DELETE", $"{Route}?preview=1");
    }

    [Fact]
    public async Task A_pattern_covers_nothing_of_a_suspended_preview()
    {
        var scene = await SuspendAsync("pr*");
        await scene.RefusedAsync("DELETE", Route, null, Advice);
        await scene.RefusedAsync("GET", $"{Route}/env", null, Advice);
        var mount = "'Mounts':[{'Type':'volume','Source':'pr-8_data','Target':'/d'}]";
        await scene.RefusedAsync("PUT", "/orch/stacks/pr-9", Preview(Web("pr-9", mount)), "volume pr-8_data is not one of the user");
        Assert.Contains("pr-8", PatternRights.ListExcluded(scene.State, scene.User("ci").Spec));
    }

    [Fact]
    public async Task A_deploy_that_the_lifetime_refuses_has_no_other_error()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/live", UserScene.Stack(Web("live", service: Port)));
        var production = UserScene.Stack(Web("pr-8", task: "'Networks':[{'Target':'pr-8_default'}]", service: Port));
        await AssertOnlyErrorAsync("ci", "user ci may create stack pr-8 only as a preview");
        await scene.SucceedAsync("ci", "PUT", Route, Preview(Service));
        await scene.SucceedAsync("ci", "DELETE", Route);
        await AssertOnlyErrorAsync(null, "the removed preview pr-8 has left data");
        await scene.SucceedAsync("ci", "DELETE", $"{Route}?preview=1");
        await AssertOnlyErrorAsync("ci", "preview pr-8 is being removed");

        // The removal may also begin after the manager's own check.
        var late = scene.Node.Proposed.OfType<DeployStack>().First(deploy => deploy.Name == "live");
        late = late with { Name = "pr-8", UserId = null };
        Assert.Single(CommandApplier.DryRun(scene.State, late).Outcome.Refusal!.Problems);

        async Task AssertOnlyErrorAsync(string? user, string reason) => Assert.StartsWith(
            reason, Assert.Single(FileScene.MessageOf(await scene.SendAsync(user, "PUT", Route, production)).Split('\n')),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_advice_names_a_pattern_as_a_stack_or_a_setting_that_a_preview_drops()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "PUT", Route, Preview(Service));
        scene.Converge();
        Assert.EndsWith(
            "with STACK_", BackupRights.RefuseChange(scene.State, scene.User("ci").Spec, "shop_data"), StringComparison.Ordinal);
        await scene.RefusedAsync("POST", "/networks/create", "{'Name':'net','Driver':'overlay'}", "namespace=STACK");
        Assert.EndsWith(
            "has no backups", VolumeBackupSteps.ExplainNoBackups(scene.State, scene.State.Volumes["pr-8_data"]), StringComparison.Ordinal);
    }

    private static async Task<UserScene> SuspendAsync(string entry)
    {
        var scene = await CreateAsync();
        var user = scene.User("ci");
        scene.Propose(new UpdateUser(user.Id, user.Version.Index, user.Spec with { Stacks = [entry] }) { At = scene.Scene.Now });
        await scene.SucceedAsync("ci", "PUT", Route, Preview(Service));
        scene.Converge();
        scene.Do(new ForceNewCluster(Scene.NodeOf(1, NodeRole.Manager).Id, "10.0.0.1:2377") { At = scene.Scene.Now });
        return scene;
    }
}
