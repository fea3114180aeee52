using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>Volumes, built images and middlewares have recorded owners, which no grant, label or order of changes alters.</summary>
public sealed class OwnershipTests
{
    private const string Other = "sha256:1111111111111111111111111111111111111111111111111111111111111111";
    private const string HostBind = "'Mounts':[{'Type':'bind','Source':'/srv','Target':'/srv'}]";
    private const string Router = "'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`shop.example`)',"
        + "'traefik.http.routers.a.middlewares':'auth','traefik.http.services.a.loadbalancer.server.port':'80'";
    private const string Auth = "'traefik.http.middlewares.auth.headers.customrequestheaders.X-Key':'hunter2'";

    [Fact]
    public async Task A_granted_volume_takes_no_settings_and_is_refused_again_without_the_grant()
    {
        var scene = await CreateAsync("volume:hr_data");
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Mount("hr_data", "hr")));
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", In("shop", Mount("hr_data", "shop", ",'orch.copies':'1'")), "not setting");
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", External("hr_data")));
        await scene.AdminAsync("DELETE", "/orch/stacks/hr");
        scene.Run();

        Revoke(scene);
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", In("shop", External("hr_data") + ",'Env':['A=1']"), "volume:hr_data");
    }

    [Fact]
    public async Task A_deployer_that_is_the_last_user_of_a_granted_volume_does_not_end_its_copies()
    {
        var scene = await CreateAsync("volume:hr_data");
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Mount("hr_data", "hr")));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", External("hr_data")));
        var volume = Record(
            "hr_data", "hr") with { Policy = new() { Copies = 1 }, Users = [new(scene.State.ServiceIndex.Named("shop_web")!.Id, 1)] };
        Assert.Same(volume, VolumeRecordPlan.WithSettings(scene.State, volume));
    }

    [Theory]
    [InlineData("shop_old_data", "shop_old_data")]
    [InlineData("shop_old_data_{{.Task.Slot}}", "shop_old_data_2")]
    [InlineData("shop_old_data_2", "shop_old_data_{{.Task.Slot}}")]
    public async Task A_removed_stack_keeps_its_volumes_until_an_admin_passes_them_on(string former, string wanted)
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop_old", In("shop_old", Mount(former, "shop_old")));
        await scene.AdminAsync("DELETE", "/orch/stacks/shop_old");
        scene.Run();
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", In("shop", Mount(wanted, "shop")), "--grant-add");

        await scene.AdminAsync("PUT", "/orch/stacks/shop", In("shop", Mount(wanted, "shop")));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Mount(wanted, "shop") + ",'Env':['A=1']"));
    }

    [Fact]
    public async Task Stacks_whose_names_differ_in_a_number_own_their_volumes_apart()
    {
        var scene = await CreateAsync();
        foreach (var stack in (string[])["pr1", "pr2"])
            await scene.AdminAsync("PUT", $"/orch/stacks/{stack}", In(stack, Mount(stack + "_data_{{.Task.Slot}}", stack)));
        Assert.Equal("pr2", Assert.Single(Ownership.Find(scene.State, Ownership.Volume, "pr2_data_1")).Stack);
    }

    [Fact]
    public async Task An_admin_cannot_put_a_new_stacks_data_into_a_volume_that_a_deployer_has_taken()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Mount("shop_new_data", "shop")));
        var call = await scene.SendAsync(null, "PUT", "/orch/stacks/shop_new", In("shop_new", Mount("shop_new_data", "shop_new")));
        Assert.Contains("belongs to stack shop", call.Text, StringComparison.Ordinal);
        Assert.Null(scene.State.ServiceIndex.Named("shop_new_web"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_built_image_belongs_to_the_stack_that_deploys_it_and_a_loaded_one_to_none(bool isBuilt)
    {
        var (scene, image) = (await CreateAsync(), $"acme/payroll:1@{Other}");
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", image: image));
        Observe(scene, image, isBuilt);
        await scene.AdminAsync("DELETE", "/orch/stacks/hr");
        Assert.Equal(isBuilt ? 403 : 200, (await scene.SendAsync("ci", "PUT", "/orch/stacks/shop", In("shop", image: image))).Status);

        await scene.AdminAsync("PUT", "/orch/stacks/shop", In("shop", "'Env':['A=1']", image));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", image: image));
    }

    [Fact]
    public async Task A_granted_image_does_not_become_the_deployers()
    {
        var (scene, image) = (await CreateAsync("image:payroll"), $"payroll:1@{Other}");
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", image: image));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", image: image));
        Observe(scene, image, isBuilt: true);
        Assert.Equal("hr", Assert.Single(Ownership.Find(scene.State, Ownership.Image, "payroll")).Stack);
    }

    [Fact]
    public async Task A_former_version_of_another_stacks_image_cannot_be_run_by_its_digest()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", image: $"hr_web@{Other}"));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", image: "web:2"));
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", In("shop", image: $"localhost:1/nope@{Other}"), "--grant-add image:");
    }

    [Theory]
    [InlineData("")]
    [InlineData("?unresolved=shop_web")]
    public async Task A_deployer_cannot_name_an_image_that_another_stack_may_build_later(string query) =>
        await (await CreateAsync()).RefusedAsync("PUT", $"/orch/stacks/shop{query}", In("shop", image: "hr_web"), "image:hr_web");

    [Theory]
    [InlineData("shop", HostBind, "more rights than the user")]
    [InlineData("staging", "", "another stack runs")]
    public async Task A_deployer_cannot_replace_the_image_of_a_service_that_it_may_not_enter(string stack, string container, string reason)
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync(
            "ci", "POST", "/services/create", Service(image: "shop_agent").Replace("shop_web", "shop_own", StringComparison.Ordinal));
        Assert.Null(Refuse());
        await scene.AdminAsync("PUT", $"/orch/stacks/{stack}", In(stack, container, "shop_agent"));
        Assert.Contains(reason, Refuse(), StringComparison.Ordinal);

        string? Refuse() =>
            Orchestrator.Manager.Users.Api.UserAccess.Describe(scene.User("ci"), () => scene.State).RefuseImageName("shop_agent:2");
    }

    [Fact]
    public async Task A_deployer_cannot_start_a_job_with_more_rights()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("POST", "/services/create", Service(HostBind, service: "'Mode':{'ReplicatedJob':{}}"));
        await scene.RefusedAsync("POST", "/orch/services/shop_web/run", null, "bind:/srv");
    }

    [Fact]
    public async Task A_deployer_cannot_pause_the_schedule_of_a_job_with_more_rights()
    {
        var scene = await CreateAsync();
        var job = Service(HostBind, service: "'Mode':{'ReplicatedJob':{}},'Orch':{'Schedule':{'Cron':'@daily'}}");
        await scene.AdminAsync("POST", "/services/create", job);
        await scene.RefusedAsync("POST", "/orch/services/shop_web/pause", null, "bind:/srv");
    }

    [Fact]
    public async Task A_middleware_that_a_deployer_has_named_is_defined_elsewhere_only_with_a_grant()
    {
        var scene = await WithTraefikAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", labels: Router));
        await scene.AdminAsync("PUT", "/orch/stacks/shop", In("shop", "'Env':['A=1']", labels: Router));
        foreach (var (method, path) in new[] { ("POST", "/orch/stacks/hr/preview"), ("PUT", "/orch/stacks/hr") })
            Assert.Contains("--grant-add middleware:auth", (await scene.SendAsync(null, method, path, In("hr", labels: Auth))).Text,
                StringComparison.Ordinal);

        var user = scene.User("ci");
        scene.Do(new UpdateUser(user.Id, user.Version.Index, user.Spec with { Grants = ["middleware:auth"] }) { At = scene.Scene.Now });
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", labels: Auth));
    }

    [Fact]
    public async Task An_admin_may_define_a_middleware_that_an_admin_has_named()
    {
        var scene = await WithTraefikAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", In("shop", labels: Router));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", labels: Auth));
    }

    [Fact]
    public async Task A_middleware_that_a_rollback_can_bring_back_stays_its_stacks()
    {
        var scene = await WithTraefikAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", labels: Auth));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr"));
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", In("shop", labels: Router), "middleware:auth");
    }

    [Fact]
    public async Task The_objects_of_the_last_release_get_their_owners_with_the_first_new_entry()
    {
        var scene = await WithTraefikAsync("volume:hr_data");
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Mount("hr_data", "hr"), labels: Auth));
        await scene.AdminAsync("PUT", "/orch/stacks/wiki", In("wiki", Mount("pages", "wiki")));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", External("hr_data")));
        var old = Apply(scene.State, 8) with { Owners = ClusterState.Empty.Owners };
        Assert.DoesNotContain(
            "Owner", string.Concat(StateSnapshot.Lines(old).Select(System.Text.Encoding.UTF8.GetString)), StringComparison.Ordinal);

        // Release 0.11.0 has given the granted volume's record the deployer's label. The other record has outlived its stack.
        old = old with { Volumes = old.Volumes.SetItem("hr_data", Record("hr_data", "shop"))
            .SetItem("archive", Record("archive", "gone")) };
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(Apply(old, ApplyRules.Newest)).SelectMany(line => line)]);
        var state = await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken);
        Assert.True(state.HasOwners);
        Assert.Equal(
            ["middleware auth hr", "volume archive gone", "volume hr_data hr", "volume pages wiki"],
            state.Owners.Values.Select(owner => $"{owner.Kind} {owner.Name} {owner.Stack}"));

        static ClusterState Apply(ClusterState state, int rules) =>
            CommandApplier.Run(state, state.Index + 1, new Turn([]) { At = Scene.Start, Rules = rules }).State;
    }

    private static async Task<UserScene> WithTraefikAsync(params string[] grants)
    {
        var scene = await CreateAsync(grants);
        var swarm = scene.State.Swarm!;
        scene.Do(new UpdateSwarm(swarm.Version.Index, swarm.Spec with { Proxy = new() { TraefikLabels = true } }) { At = scene.Scene.Now });
        return scene;
    }

    private static void Revoke(UserScene scene) =>
        scene.Do(new UpdateUser("ci", scene.User("ci").Version.Index, scene.User("ci").Spec with { Grants = [] }) { At = scene.Scene.Now });

    private static void Observe(UserScene scene, string image, bool isBuilt) => scene.Do(new RecordImages
    {
        At = scene.Scene.Now,
        Observations =
            [new(image, scene.State.NodeIndex.Managers.Keys.First()) { Held = new(image, "id") { IsLocal = true, IsBuilt = isBuilt } }],
    });

    private static OwnedVolume Record(string name, string stack) => new()
    {
        Name = name, Id = name, Epoch = 1, Primary = new("n1"), Origin = new() { Kind = VolumeOriginKind.Existing },
        Options = new() { Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [StackSpec.NamespaceLabel] = stack } },
    };

    private static string Mount(string name, string stack, string labels = "") =>
        $"'Mounts':[{{'Type':'volume','Source':'{name}','Target':'/v',"
        + $"'VolumeOptions':{{'Labels':{{'{StackSpec.NamespaceLabel}':'{stack}'{labels}}}}}}}]";

    private static string External(string name) => $"'Mounts':[{{'Type':'volume','Source':'{name}','Target':'/v'}}]";

    /// <summary>A stack with the service <c>STACK_web</c>.</summary>
    private static string In(string stack, string container = "", string image = "web:1", string labels = "") =>
        $"{{'Services':[{{'Name':'{stack}_web','Labels':{{'{StackSpec.NamespaceLabel}':'{stack}'{(labels.Length > 0 ? "," : "")}{labels}}},"
        + $"'TaskTemplate':{{'ContainerSpec':{{'Image':'{image}'{(container.Length > 0 ? "," : "")}{container}}}}}}}]}}";
}
