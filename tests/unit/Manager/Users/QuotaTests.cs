using Orchestrator.Manager.Disks.Dispatch;
using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.Protocol;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The deployer <c>ci</c> has the stack <c>shop</c> and the previews <c>pr-*</c>. Memory is in MiB.</summary>
public sealed class QuotaTests
{
    private const string Deploy = "/orch/stacks/shop";
    private const string Autoscaled = "'Orch':{'Routes':[{'Host':'HOST.example','Port':80}],'Autoscale':{'Min':1,'Max':20,'Requests':1}}";

    private static readonly QuotaAmounts Memory = new() { MemoryBytes = 400 << 20 };

    [Fact]
    public async Task Stacks_and_previews_count_together_and_the_refusal_has_the_numbers()
    {
        var scene = await LimitAsync(Memory);
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(100, 2)));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/pr-1", PreviewScene.Preview(Web(100, 1, "pr-1")));
        var second = PreviewScene.Preview(Web(150, 1, "pr-2"));
        await scene.RefusedAsync(
            "PUT", "/orch/stacks/pr-2", second, "Asked: 150MiB more, in use: 300MiB (shop 200MiB, pr-1 100MiB), allowed: 400MiB");
        await scene.RefusedAsync("PUT", "/orch/stacks/pr-2", second, "orch user update ci --quota memory=450m");
        Set(scene, new() { MemoryBytes = 450 << 20 });
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/pr-2", second);
    }

    [Fact]
    public async Task Every_way_to_more_is_refused_and_every_way_to_less_is_accepted()
    {
        var scene = await LimitAsync(null);
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(200, 5)));
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(100, 5)));
        Set(scene, Memory);
        await scene.RefusedAsync("POST", $"{Deploy}/rollback", null, "Asked: 500MiB more");
        await scene.RefusedAsync("POST", $"{Update(scene)}&rollback=previous", Web(100, 5), "Asked: 500MiB more");
        await scene.RefusedAsync("POST", Update(scene), Web(100, 6), "Asked: 100MiB more");
        await scene.RefusedAsync("POST", "/services/create", Named("shop_db", Web(10, 1)), "Asked: 10MiB more");
        await scene.SucceedAsync("ci", "POST", Update(scene), Web(90, 5));
        await scene.SucceedAsync("ci", "POST", Update(scene), Web(90, 5).Replace("web:1", "web:2", StringComparison.Ordinal));
        await scene.SucceedAsync("ci", "POST", $"{Deploy}/stop");
        await scene.RefusedAsync("POST", $"{Deploy}/start", null, "Asked: 450MiB more, in use: 0B, allowed");
        await scene.AdminAsync("POST", $"{Deploy}/start");
    }

    [Fact]
    public async Task A_service_needs_the_limits_that_the_quota_has_unless_it_stays_or_shrinks()
    {
        var scene = await LimitAsync(new() { Replicas = 9 });
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(0, 3)));
        Set(scene, Memory);
        Assert.Equal(["shop_web"], Count(scene).UnlimitedServices);
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(0, 3)));
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(0, 2)));
        await scene.RefusedAsync("PUT", Deploy, Stack(Web(0, 3)), "shop_web has no limit of memory");
        await scene.RefusedAsync("PUT", Deploy, Stack(Web(0, 2).Replace("web:1", "web:2", StringComparison.Ordinal)), "mem_limit: 200m");
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(100, 2)));
        await scene.RefusedAsync("PUT", Deploy, Stack(Web(0, 1)), "shop_web has no limit of memory");
    }

    [Fact]
    public async Task A_disk_quota_refuses_a_new_shared_folder_but_no_update_or_removal_of_one()
    {
        const string Refusal = "shop_web cannot have a shared folder, because the disk quota of user ci";
        var scene = await LimitAsync(new() { Replicas = 9 });
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Mounting("shared", "web:1")));
        Set(scene, new() { DiskBytes = 1L << 30 });

        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Mounting("shared", "web:2")));
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Mounting("follow", "web:2")));
        await scene.RefusedAsync("PUT", Deploy, Stack(Mounting("shared", "web:2")), Refusal);
        await scene.RefusedAsync("POST", Update(scene), Mounting("shared", "web:2"), Refusal);
        await scene.RefusedAsync("POST", $"{Deploy}/rollback", null, Refusal);

        static string Mounting(string mode, string image) => Service(
            $"'Mounts':[{{'Type':'volume','Source':'shop_files','Target':'/f','VolumeOptions':{{'Labels':{{'orch.data':'{mode}'}}}}}}]",
            image: image);
    }

    [Fact]
    public async Task Of_two_requests_that_are_judged_on_one_state_only_one_passes()
    {
        var scene = await LimitAsync(Memory);
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(100, 1)));
        var other = new CreateService(new("other"), scene.Spec("shop_web") with { Name = "shop_other" })
        {
            At = scene.Scene.Now, UserId = "ci", Verdict = new(scene.State.Index, null),
        };
        scene.Interleave = () => Assert.Null(scene.Do(other).Refusal);
        var call = await scene.SendAsync("ci", "PUT", "/orch/stacks/pr-1", PreviewScene.Preview(Web(300, 1, "pr-1")));
        Assert.Contains("Asked: 300MiB more, in use: 200MiB", call.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_specs_that_a_migration_holds_back_count_already()
    {
        var scene = await LimitAsync(Memory);
        var migration = Named("shop_migrate", Web(100, 1, mode: "{'ReplicatedJob':{}}", more: "'Orch':{'RunsBeforeDeploy':true}"));
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack($"{migration},{Web(100, 3)}"));
        Assert.Null(scene.State.ServiceIndex.Named("shop_web"));
        await scene.RefusedAsync("PUT", "/orch/stacks/pr-1", PreviewScene.Preview(Web(10, 1, "pr-1")), "in use: 400MiB");
        Assert.Null(CommandApplier.DryRun(scene.State, scene.State.Deploys["shop"].Pending!).Outcome.Refusal);
    }

    [Fact]
    public async Task Tasks_with_higher_limits_count_until_they_are_replaced_but_one_deploy_can_move_an_amount()
    {
        var scene = await LimitAsync(Memory);
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(100, 4)));
        scene.Run();
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack($"{Web(50, 4)},{Named("shop_db", Web(100, 1))}"));
        await scene.RefusedAsync("POST", "/services/create", Named("shop_cache", Web(50, 1)), "in use: 500MiB");
    }

    [Theory]
    [InlineData("{'Global':{}}", "", 3)]
    [InlineData("{'GlobalJob':{}}", ",'Placement':{'Constraints':['node.id!=node-2']}", 2)]
    [InlineData("{'ReplicatedJob':{'MaxConcurrent':2,'TotalCompletions':50}}", "", 2)]
    public async Task A_mode_counts_the_tasks_that_can_run_at_once(string mode, string placement, long replicas)
    {
        var scene = await LimitAsync(Memory);
        foreach (var number in (int[])[2, 3])
            scene.Do(new JoinNode(Scene.NodeOf(number)) { At = scene.Scene.Now });
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(100, 0, mode: mode, task: placement)));
        Assert.Equal(new QuotaAmounts { MemoryBytes = replicas * 100 << 20, Replicas = replicas }, Count(scene).Total);
    }

    [Fact]
    public async Task Limits_whose_product_overflows_are_refused()
    {
        var scene = await LimitAsync(Memory);
        await scene.RefusedAsync("PUT", Deploy, Stack(Web(1L << 42, 4)), "memory quota of user ci is too small");
    }

    [Fact]
    public async Task A_one_off_command_counts_until_its_lease_ends_or_expires()
    {
        var scene = await LimitAsync(Memory);
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(100, 3)));
        var service = scene.State.ServiceIndex.Named("shop_web")!;
        QuotaLease Lease(string name) =>
            new(name, "shop", QuotaCount.PerReplica(service.Spec.TaskTemplate), scene.Scene.Now + QuotaLease.Duration);
        bool Run(string name) => scene.Propose(new PermitOneOff(new(name, service.Id, new("node-1"), "web:1", scene.Scene.Now))
        {
            At = scene.Scene.Now, UserId = "ci", Lease = Lease(name),
        }).Refusal is null;

        Assert.Equal((true, false), (Run("a"), Run("b")));
        scene.Propose(new SetQuotaLease("ci", Lease("a") with { Until = scene.Scene.Now }) { At = scene.Scene.Now });
        Assert.Equal((true, false), (Run("b"), Run("c")));
        scene.Scene.Advance(121);
        Assert.True(Run("c"));
        Assert.Equal("c", Assert.Single(scene.State.Users["ci"].Leases!).Container);
    }

    [Fact]
    public async Task Autoscaled_services_share_what_is_left_and_a_deploy_in_between_outdates_their_rise()
    {
        var scene = await LimitAsync(new() { Replicas = 7 });
        string Scaled(string name) => Named(name, Web(0, 1, more: Autoscaled.Replace("HOST", name[5..], StringComparison.Ordinal)));
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack($"{Scaled("shop_web")},{Scaled("shop_api")}"));
        scene.Run();
        var rises = PlanRises(scene);
        await scene.SucceedAsync("ci", "POST", "/services/create", Named("shop_db", Web(0, 2)));
        scene.Do(new Turn(rises) { At = scene.Scene.Now });
        Assert.Equal(4, Count(scene).Total.Replicas);

        rises = PlanRises(scene);
        scene.Interleave = () => scene.Do(new Turn(rises) { At = scene.Scene.Now });
        var late = await scene.SendAsync("ci", "POST", "/services/create", Named("shop_cache", Web(0, 1)));
        Assert.Equal((403, 7), (late.Status, Count(scene).Total.Replicas));
    }

    [Fact]
    public async Task Above_the_disk_quota_no_replica_is_added_and_each_node_learns_the_use_of_the_others()
    {
        var scene = await LimitAsync(new() { DiskBytes = 100 << 20 });
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(0, 2)));
        var node = scene.State.Nodes.Keys.First();
        List<StackDisk> disks = [new("bank", 900 << 20), new("shop", 120 << 20) { Paused = ["shop_web"] }];
        scene.Do(new RecordMeasurements { At = scene.Scene.Now, Stacks = [new(node) { Stacks = disks }] });

        Assert.Equal(["shop_web"], Count(scene).PausedServices);
        Assert.Equal(0, DiskQuotaTablePlan.Plan(scene.State, node)!.Single().OtherBytes);
        Assert.Equal(120 << 20, DiskQuotaTablePlan.Plan(scene.State, new("other"))!.Single().OtherBytes);
        await scene.RefusedAsync("PUT", Deploy, Stack(Web(0, 3)), "in use: 120MiB (shop 120MiB), allowed: 100MiB");
        await scene.SucceedAsync("ci", "PUT", Deploy, Stack(Web(50, 2)));
        Set(scene, Memory);
        Assert.Null(DiskQuotaTablePlan.Plan(scene.State, node));
    }

    [Theory]
    [InlineData("'Role':'deployer','Stacks':['shop']", 204, true)]
    [InlineData("'Role':'deployer','Stacks':['shop'],'Quota':{}", 204, false)]
    [InlineData("'Role':'deployer','Stacks':['shop'],'Quota':{'Replicas':0}", 400, true)]
    [InlineData("'Role':'viewer','Quota':{'Replicas':1}", 400, true)]
    [InlineData("'Role':'viewer'", 204, false)]
    public async Task Only_a_client_that_knows_the_quota_removes_it(string members, int status, bool isKept)
    {
        var scene = await LimitAsync(Memory);
        var path = $"/orch/users/ci/update?version={scene.User("ci").Version.Index}";
        var call = await scene.SendAsync(null, "POST", path, $"{{'Name':'ci',{members}}}");
        Assert.Equal((status, isKept ? Memory : null), (call.Status, scene.User("ci").Spec.Quota));
    }

    private static async Task<UserScene> LimitAsync(QuotaAmounts? quota)
    {
        var scene = await CreateAsync();
        Set(scene, quota);
        return scene;
    }

    private static void Set(UserScene scene, QuotaAmounts? quota)
    {
        var user = scene.User("ci");
        var spec = user.Spec with { Stacks = ["pr-*", "shop"], Quota = quota };
        Assert.Null(scene.Propose(new UpdateUser(user.Id, user.Version.Index, spec) { At = scene.Scene.Now }).Refusal);
    }

    private static QuotaUse Count(UserScene scene) => new QuotaCount(scene.State, scene.State.Users["ci"], scene.Scene.Now).Count();

    private static string Update(UserScene scene) =>
        $"/services/shop_web/update?version={scene.State.ServiceIndex.Named("shop_web")!.Version.Index}";

    private static string Named(string name, string service) => service.Replace("shop_web", name, StringComparison.Ordinal);

    private static string Web(long memory, int replicas, string stack = "shop", string? mode = null, string task = "", string more = "") =>
        PreviewScene.Web(
            stack, task: $"'Resources':{{'Limits':{{'MemoryBytes':{memory << 20}}}}}{task}",
            service: $"'Mode':{mode ?? $"{{'Replicated':{{'Replicas':{replicas}}}}}"},{more}".TrimEnd(','));

    /// <summary>The first decisions of a new leader when every autoscaled service needs its maximum.</summary>
    private static List<SetAutoscaleStatus> PlanRises(UserScene scene)
    {
        var queue = new AutoscaleQueue();
        var load = new LoadReport { HasAllRoutes = true, Routes = [.. scene.State.ServiceIndex.Autoscaled.Keys.Select(Busy)] };
        foreach (var node in scene.State.Nodes.Keys)
            queue.Add(scene.State, node, load, scene.Scene.Now);
        scene.Scene.Advance(1);
        List<SetAutoscaleStatus> rises = [.. queue.Plan(scene.State, scene.Scene.Now, new(TimeSpan.Zero, TimeSpan.FromSeconds(5)))];
        Assert.NotEmpty(rises);
        return rises;

        static RequestRate Busy(ServiceId id) => new(id, 99);
    }
}
