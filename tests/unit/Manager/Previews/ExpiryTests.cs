using System.Text;
using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Previews;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Problems;
using static Orchestrator.Tests.Unit.Manager.Previews.ExpiryScene;

namespace Orchestrator.Tests.Unit.Manager.Previews;

public sealed class ExpiryTests
{
    private static readonly DateTimeOffset Now = Scene.Start;

    [Theory]
    [InlineData(30, 30)]
    [InlineData(-30, 10)]
    [InlineData(600, 60)] // the clock is behind
    [InlineData(-3 * 24 * 60, 60)] // or far ahead
    public void A_new_leader_goes_on_with_the_stored_deadline_unless_its_clock_is_implausible(int minutesLeft, int minutes)
    {
        var lifetime = new StackLifetime("pr", Hour, Scene.Start.AddMinutes(minutesLeft));
        var state = ClusterState.Empty with { Lifetimes = ClusterState.Empty.Lifetimes.SetItem("pr", lifetime) };
        var timers = ExpiryPlan.SetTimers(state, null, Scene.Start, TimeSpan.Zero);
        Assert.Equal(Scene.Start.AddMinutes(minutes), ExpiryPlan.Plan(timers, Scene.Start, TimeSpan.Zero).WakeAt);
        Assert.Single(ExpiryPlan.Plan(timers, Scene.Start, TimeSpan.FromMinutes(minutes)).Commands);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_state_forgets_a_preview_that_expires_or_that_its_deployer_removes(bool expires)
    {
        var scene = await CreateAsync();
        await scene.Users.SucceedAsync("ci", "POST", "/orch/stacks/shop/env", "{'Set':['KEY=1']}");
        var spec = Stack("shop", Hour);
        var labels = new Dictionary<string, string>(Label("shop")) { ["orch.routes"] = "shop.pr.example" };
        await scene.DeployAsync("shop", spec with
        {
            Networks = [new() { Name = "shop_net", Labels = Label("shop") }],
            Secrets = [new() { Name = "shop_key", Data = [1], Labels = Label("shop") }],
            Services = [spec.Services[0] with { Labels = labels }],
        }, "ci");
        scene.Users.Do(new EditCertificates { At = Scene.Start, Certificates = [new() { Host = "shop.pr.example", UnusedSince = Now }] });
        Assert.Equal((1, 1), (scene.State.SiteCertificates.Count, scene.State.Volumes.Keys.Count(name => name == "shop_data")));
        var events = new List<string>();
        scene.Users.Scene.Observe = applied => events.AddRange(
            applied.Changes.Select(change => change.After).OfType<ExpiryEvent>().Select(happened => happened.Action));

        if (expires)
            scene.Expire("shop");
        else
            await scene.RemoveAsync("shop", "?preview=1", "ci");
        scene.Advance("shop");
        scene.Users.Run();

        Assert.Equal(expires ? ["expire", "destroy"] : ["destroy"], events);
        var rest = scene.State with { Audit = AuditTrail.Empty, Requests = IdempotencyCache.Empty, Users = ClusterState.Empty.Users };
        var text = Encoding.UTF8.GetString([.. StateSnapshot.Lines(rest).SelectMany(line => line)]);
        Assert.DoesNotMatch("shop(?!_archive)|pr.example", text);
        var audit = (await scene.Users.AdminAsync("GET", "/orch/audit")).Text;
        Assert.Contains(expires ? "\"expire\"" : "\"destroy\"", audit, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deployer_deletes_the_data_of_its_own_previews_only()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("shop", Stack("shop", null), "ci");
        await scene.DeployAsync("pr", Stack("pr", Hour));
        await scene.RemoveAsync("pr");
        await scene.Users.RefusedAsync("DELETE", "/orch/stacks/shop?preview=1", null, "is no preview", 404);
        await scene.Users.RefusedAsync("DELETE", "/orch/stacks/pr?preview=1", null, "may not use stack pr");
        var foreign = new RemoveStack("pr") { At = Scene.Start, RemovesPreview = true, UserId = "ci" };
        Assert.Equal(RefusalKind.Denied, scene.Users.Propose(foreign).Refusal?.Kind);
    }

    [Fact]
    public async Task External_volumes_and_those_that_another_stack_has_ever_mounted_stay()
    {
        var scene = await CreateAsync();
        Mount[] mounts =
            [Volume("pr_data", "pr"), Volume("pr_uploads", "pr"), Volume("pr_external", null), Volume("pr_{{.Node.ID}}", "pr")];
        await scene.DeployAsync("pr", new() { ExpireAfter = Hour, Services = [Service("pr", mounts)] });
        await scene.DeployAsync("shop", new() { Services = [Service("shop", Volume("pr_uploads", null))] });
        await scene.RemoveAsync("shop");
        scene.Expire("pr");
        await scene.RefusedAsync("shop", new() { Services = [Service("shop", Volume("pr_data", null))] }, "is being deleted");

        Volume[] onDisk =
        [
            new() { Name = "pr_data", Labels = Label("pr") }, new() { Name = "pr_data@replica" }, CopyOf("pr_data"),
            new() { Name = "pr_abc", Labels = Label("pr") },
            new() { Name = "pr_data" }, new() { Name = "pr_1_data", Labels = Label("pr_1") }, CopyOf("pr_1_data"),
            new() { Name = "pr_uploads", Labels = Label("pr") }, CopyOf("pr_uploads"), new() { Name = "pr_external" },
        ];
        Assert.Equal(onDisk[..4], onDisk.Where(new ExpiringVolumes(scene.State.Lifetimes["pr"]).Includes));
        scene.Advance("pr");
        Assert.Equal(["pr_external", "pr_uploads"], scene.State.Volumes.Keys.Except(["shop_archive"]));

        static Volume CopyOf(string name) =>
            new() { Name = $"{name}.diverged-1", Labels = new Dictionary<string, string> { [VolumeCopyNames.KeptLabel] = name } };
    }

    [Fact]
    public async Task A_network_that_another_service_uses_holds_up_only_itself_and_is_a_problem()
    {
        var scene = await CreateAsync();
        await scene.DeployAsync("pr", Stack("pr", Hour) with { Networks = [new() { Name = "pr_net", Labels = Label("pr") }] });
        await scene.DeployAsync("shop", new() { Services = [Scene.On(Service("shop"), "pr_net")] });
        scene.Expire("pr");
        scene.Advance("pr");
        Assert.Equal((null, false), (scene.State.Lifetimes["pr"].Removal!.Status.Error, scene.State.Volumes.ContainsKey("pr_data")));

        scene.Advance("pr", StackRemovalPlan.StuckAfter);
        var stuck = Assert.Single(scene.Users.Node.Problems.Report().Problems, problem => problem.Stack == "pr");
        Assert.Equal((true, "network pr_net is in use by service shop_web"), (stuck.NeedsPerson, stuck.Rendered().Message));
        await scene.RemoveAsync("shop");
        scene.Advance("pr");
        Assert.Empty(scene.State.Lifetimes);
    }

    [Fact]
    public async Task A_preview_that_fails_is_listed_and_wakes_nobody()
    {
        var scene = new ProblemScene();
        var spec = new StackSpec { ExpireAfter = Hour, Services = [Service("pr")] };
        scene.Do(new DeployStack("pr", spec, [], [new("pr_web")]) { At = scene.Scene.Now });
        scene.RunFor(300, scene.Failing(_ => true));

        Assert.Empty(scene.Lines);
        Assert.Empty(ModelJson.Read<ProblemOverview>((await scene.SendAsync("GET", "/orch/problems")).Bytes).Problems);
        var listed = ModelJson.Read<ProblemOverview>((await scene.SendAsync("GET", "/orch/problems?previews=1")).Bytes).Problems;
        Assert.Equal(("TaskExited", "preview", false), (listed.Single().Code, listed[0].SeverityWord, listed[0].NeedsPerson));
        var metrics = new MetricList();
        ManagerMetrics.Cluster(metrics, scene.Scene.State, new());
        Assert.DoesNotContain(metrics.All.SelectMany(metric => metric.Points), point => point.Labels.Any(label => label.Value == "pr_web"));
    }

    [Fact]
    public async Task The_alert_for_a_lost_node_has_no_effect_on_a_preview_and_the_list_has_those_last()
    {
        var scene = new ProblemScene(nodes: 3);
        foreach (var (stack, lifetime) in new (string, TimeSpan?)[] { ("pr", Hour), ("shop", null) })
        {
            var web = Service(stack);
            web = web with { TaskTemplate = web.TaskTemplate with { Placement = new() { Constraints = ["node.hostname==host-3"] } } };
            var spec = new StackSpec { ExpireAfter = lifetime, Services = [web] };
            scene.Do(new DeployStack(stack, spec, [], [new(web.Name)]) { At = scene.Scene.Now });
        }

        scene.Obey();
        scene.Lose(new("node-3"));
        scene.Obey(300);

        var alerts = string.Join('\n', scene.Sent.SelectMany(sent => sent.Firing));
        Assert.Contains("shop_web", alerts, StringComparison.Ordinal);
        Assert.DoesNotContain("pr_web", alerts, StringComparison.Ordinal);
        var listed = ModelJson.Read<ProblemOverview>((await scene.SendAsync("GET", "/orch/problems")).Bytes).Problems;
        Assert.Contains("pr_web", Assert.Single(listed).Effects![^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_removal_has_events_that_name_the_volumes_that_stay()
    {
        var happened = new ExpiryEvent("expire", "pr", ["pr_uploads"]);
        var message = ClusterEvents.FromChange(new(ClusterState.Empty, ChangeKind.Updated, happened, happened))!;
        Assert.Equal(("stack", "expire", "pr_uploads"), (message.Type, message.Action, message.Actor.Attributes["volumes.kept"]));
    }
}
