using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using static Orchestrator.Tests.Unit.Manager.Previews.ExpiryScene;

namespace Orchestrator.Tests.Unit.Manager.Previews;

/// <summary>Nothing that was made without an expiry gets one.</summary>
public sealed class LifetimeTests
{
    private const string Variable = "{'Set':['KEY=1']}";

    [Fact]
    public async Task Every_deploy_renews_the_stored_lifetime_and_overtakes_an_expiry_that_was_planned_before()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("shop", Stack("shop", Hour), "ci");
        var first = scene.State.Lifetimes["shop"];
        await scene.DeployAsync("shop", Stack("shop", null), "ci");
        Assert.IsType<RepeatDeploy>(scene.Users.Node.Proposed[^1]);
        scene.Users.Do(new ExpireStack("shop", first.Revision) { At = Scene.Start });

        var listed = ModelJson.Read<IReadOnlyList<StackSummary>>((await scene.Users.SucceedAsync("ci", "GET", "/orch/stacks")).Bytes);
        Assert.Equal((1, Hour), (listed.Single().Services, listed.Single().ExpireAfter));
        Assert.True(listed.Single().ExpiresAt > first.ExpiresAt);
        await scene.DeployAsync("shop", Stack("shop", 2 * Hour), "ci");
        Assert.Equal(2 * Hour, scene.State.Lifetimes["shop"].ExpireAfter);
    }

    [Fact]
    public async Task An_unchanged_deploy_that_the_expiry_overtakes_is_refused()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("shop", Stack("shop", Hour));
        scene.Users.Interleave = () => scene.Expire("shop");
        var call = await scene.SendAsync("PUT", "/orch/stacks/shop", Stack("shop", Hour));
        Assert.Contains("was removed during this deploy", call.Text, StringComparison.Ordinal);
        await scene.RefusedAsync("shop", Stack("shop", Hour), "is being removed");
        await scene.RefusedAsync("shop", Stack("shop", null), "is being removed");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-5)]
    [InlineData(366 * 86_400)]
    public async Task A_lifetime_out_of_range_is_refused(int seconds) =>
        await (await CreateAsync()).RefusedAsync("shop", Stack("shop", TimeSpan.FromSeconds(seconds)), "from 1 second to 365 days");

    [Fact]
    public async Task Neither_an_ordinary_stack_nor_the_volume_that_it_has_left_gets_an_expiry()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("shop", Stack("shop", null));
        await scene.RefusedAsync("shop", Stack("shop", Hour), "stack shop was made without an expiry");
        await scene.RemoveAsync("shop");
        await scene.RefusedAsync("shop", new() { ExpireAfter = Hour, Services = [Service("shop")] }, "has left the volume shop_data");
    }

    [Fact]
    public async Task Variables_and_secrets_may_precede_a_preview_unless_an_ordinary_stack_has_run_with_them()
    {
        var scene = await CreateAsync();
        await scene.Users.AdminAsync("POST", "/orch/stacks/shop/env", Variable);
        await scene.DeployAsync("shop", new() { Services = [Service("shop")] });
        await scene.RemoveAsync("shop");
        await scene.RefusedAsync("shop", Stack("shop", Hour), "has left stored variables");

        await scene.Users.AdminAsync("POST", "/orch/stacks/pr/env", Variable);
        await scene.SendAsync("POST", "/secrets/create", new SecretSpec { Name = "pr_key", Data = [1], Labels = Label("pr") });
        Assert.NotNull(scene.State.SecretNamed("pr_key"));
        await scene.DeployAsync("pr", Stack("pr", Hour));
    }

    [Theory]
    [InlineData("pr_1_data")] // of the removed stack pr
    [InlineData("pr_{{.Task.Slot}}_data")]
    [InlineData("shop_archive")] // the stack bank mounts it
    [InlineData("by_hand")]
    public async Task A_preview_cannot_declare_a_volume_that_exists(string name)
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("pr", new() { Services = [Service("pr", Volume("pr_1_data", "pr"))] });
        await scene.RemoveAsync("pr");
        var description = Scene.NodeOf(1).Description! with { Volumes = new() { Plain = [new() { Name = "by_hand" }] } };
        scene.Users.Do(new RegisterNode(new("node-1"), description, "") { At = Scene.Start });

        var spec = new StackSpec { ExpireAfter = Hour, Services = [Service("pr_1", Volume(name, "pr_1"))] };
        await scene.RefusedAsync("pr_1", spec, "was made without preview pr_1");
        await scene.DeployAsync("pr_1", spec with { Services = [Service("pr_1")] });
        await scene.RefusedAsync("pr_1", spec, "was made without preview pr_1");
    }

    [Fact]
    public async Task No_ordinary_stack_begins_on_the_data_of_a_removed_preview()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("shop", Stack("shop", Hour));
        await scene.RemoveAsync("shop");
        Assert.True(scene.State.Volumes.ContainsKey("shop_data"));
        await scene.RefusedAsync("shop", Stack("shop", null), "has left data that expires");
        Assert.Equal(409, (await scene.SendAsync("POST", "/services/create", Service("shop"))).Status);
        await scene.DeployAsync("shop", Stack("shop", Hour));

        scene.Expire("shop");
        scene.Advance("shop");
        await scene.DeployAsync("shop", Stack("shop", null));
        Assert.False(StackLifetime.IsPreview(scene.State, "shop"));
    }

    [Fact]
    public async Task No_label_moves_an_ordinary_service_into_a_preview()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("shop", Stack("shop", Hour));
        var bank = scene.State.ServiceIndex.Named("bank_db")!;
        var update = new UpdateService(bank.Id, bank.Version.Index, bank.Spec with { Labels = Label("shop") }) { At = Scene.Start };
        Assert.Contains("was made without an expiry", scene.Users.Do(update).Refusal!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restored_cluster_removes_no_preview_until_a_deploy_states_its_lifetime()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("shop", Stack("shop", Hour));
        await scene.DeployAsync("pr", Stack("pr", Hour));
        scene.Expire("pr");
        var self = Scene.NodeOf(1, NodeRole.Manager) with { ManagerStatus = new() { Addr = "10.0.0.1:2377" } };
        var restored = RestorePlan.Make(scene.State, self, Scene.Start);
        Assert.All(restored.Lifetimes.Values, one => Assert.True(one is { Deadline: null, Removal: null }));

        scene.Users.Do(new ForceNewCluster(self.Id, "10.0.0.1:2377") { At = Scene.Start });
        await scene.DeployAsync("shop", Stack("shop", null));
        scene.Expire("shop");
        Assert.True(scene.State.Lifetimes["shop"] is { IsSuspended: true, Removal: null });
        await scene.DeployAsync("shop", Stack("shop", Hour));
        Assert.NotNull(scene.State.Lifetimes["shop"].Deadline);
    }
}
