using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class LossTests
{
    private const string Base = """
        services:
          web: {image: "web:1", x-orch: {routes: [shop.example]}}
          db: {image: "db:1", volumes: ["data:/data"]}
        volumes: {data: {}}
        secrets: {vault: {external: true}}
        """;

    private const string Backup = "backup: {to: /backups, password: vault";
    private const string Copies = "volumes: {data: {x-orch: {copies: 1, every: 5s}}}";
    private const string Protected = "x-orch: {protected: true}";
    private const string Admin = "services: {web: {x-orch: {routes: [{host: shop.example, path: /admin, ";

    private readonly FileScene scene = new();

    [Theory]
    [InlineData($"volumes: {{data: {{x-orch: {{{Backup}}}}}}}}}", "{}", "BackupsEnded", "volume shop_data gets no more backups")]
    [InlineData($"volumes: {{data: {{x-orch: {{{Backup}, schedule: '@daily'}}}}}}}}", $"volumes: {{data: {{x-orch: {{{Backup}}}}}}}}}",
        "BackupsEnded", "no more scheduled backups")]
    [InlineData($"volumes: {{data: {{x-orch: {{{Backup}}}}}}}}}", $"volumes: {{data: {{x-orch: {{{Backup}, keep: {{last: 1}}}}}}}}}}",
        "BackupsEnded", "keeps fewer snapshots")]
    [InlineData(Copies, "{}", "StandbysRemoved", "has 0 standby copies instead of 1")]
    [InlineData(Admin + "basic_auth: vault}]}}}", "{}", "RouteUnprotected", "route shop.example/admin is served without its password")]
    [InlineData(Admin + "forward_auth: {service: db, port: 80}, allow: [10.0.0.0/8]}]}}}", Admin + "}]}}}", "RouteUnprotected", "its login and its allow list")]
    public async Task A_script_is_refused_until_it_accepts_the_code_of_the_loss(string before, string after, string code, string words)
    {
        await scene.RunAsync(FileScene.Read(Base, before));
        var index = scene.State.Index;

        var refused = await scene.DeployAsync(null, FileScene.Read(Base, after), "&accept=HostRemoved");

        Assert.Equal((409, index), (refused.Status, scene.State.Index));
        Assert.Contains(words, FileScene.MessageOf(refused), StringComparison.Ordinal);
        Assert.EndsWith($"--accept {code}", FileScene.MessageOf(refused), StringComparison.Ordinal);
        await scene.RunAsync(FileScene.Read(Base, after), $"&accept={code}");
        Assert.Empty(scene.Events);
    }

    [Theory]
    [InlineData("", 409)]
    [InlineData("?ask=1", 200)]
    public async Task A_preview_is_refused_only_if_its_deploy_would_be(string query, int status)
    {
        await scene.RunAsync(FileScene.Read(Base, Copies));
        Assert.Equal(status, (await scene.SendAsync(null, "POST", $"/orch/stacks/shop/preview{query}", FileScene.Read(Base))).Status);
    }

    [Theory]
    [InlineData("['data:/data', 'old:/elsewhere']", null)]
    [InlineData("['data:/data', 'old:/old', 'new:/new']", null)]
    [InlineData("['data:/data']", "at /old, which stays in volume shop_old; to keep the data, mount it again")]
    [InlineData("['data:/data', 'new:/old']", "{moved_from: old}")]
    [InlineData("['data:/old', 'old:/data']", "{moved_from: data}")]
    [InlineData("['data:/data', 'old:/old', 'new:/old/part']", "no longer has its data at /old/part")]
    public async Task A_change_that_takes_data_from_its_target_needs_consent_also_from_a_script(string mounts, string? words)
    {
        await scene.RunAsync(Read("['data:/data', 'old:/old']"));

        var call = await scene.DeployAsync(null, Read(mounts));

        Assert.Equal(words is null ? 200 : 409, call.Status);
        Assert.Contains(words ?? "", FileScene.MessageOf(call), StringComparison.Ordinal);
        await scene.RunAsync(Read(mounts), "&force=1");

        static StackSpec Read(string list) =>
            FileScene.Read($"{{services: {{db: {{image: 'db:1', volumes: {list}}}}}, volumes: {{data: , old: , new: }}}}");
    }

    [Fact]
    public async Task A_script_drops_a_host_name_with_an_event_that_is_listed_once_and_ends_with_one_acknowledgement()
    {
        for (var round = 0; round < 2; round++)
        {
            await scene.RunAsync(FileScene.Read(Base, "services: {web: {x-orch: {routes: [shop.example, old.example]}}}"));
            await scene.RunAsync(FileScene.Read(Base));
        }

        Assert.Equal((2, 1), (scene.State.ProblemRecords.Count, scene.Events.Length));
        await scene.SendAsync(null, "POST", "/orch/problems/ack", new ProblemRequest { Code = "HostRemoved", Subject = "old.example" });
        Assert.Empty(scene.Events);
    }

    [Fact]
    public async Task A_source_that_would_fill_the_records_is_refused()
    {
        var spec = FileScene.Read(Base) with { Paths = new() { Sources = [new("/a") { Locations = [new('a', 20_000)] }] } };
        Assert.Contains("Paths.Sources[0]", FileScene.MessageOf(await scene.DeployAsync("ci", spec)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_data_of_a_pruned_service_is_left_with_an_event()
    {
        await scene.RunAsync(FileScene.Read(Base));
        await scene.RunAsync(FileScene.Read(Base, "services: {db: !reset null}") with { Prune = true });
        Assert.Equal(["VolumeUnmounted"], scene.Events);
    }

    [Fact]
    public async Task The_event_of_a_volume_that_was_left_ends_when_it_is_mounted_again()
    {
        await scene.RunAsync(FileScene.Read(Base));
        await scene.RunAsync(FileScene.Read(Base, "services: {db: !reset null}") with { Prune = true });
        Assert.Equal(["VolumeUnmounted"], scene.Events);
        await scene.RunAsync(FileScene.Read(Base));
        Assert.Empty(scene.Events);
    }

    [Fact]
    public async Task A_person_is_asked_first_and_the_consent_leaves_no_event()
    {
        await scene.RunAsync(FileScene.Read(Base, Copies));
        var asked = await scene.DeployAsync(null, FileScene.Read(Base), "&ask=1");
        var loss = Assert.Single(ModelJson.Read<ProblemsReply>(asked.Bytes).Problems);
        Assert.Equal((409, ChangePlan.LossMember, 1), (asked.Status, loss.Member, scene.State.Volumes["shop_data"].Policy.Copies));

        await scene.RunAsync(FileScene.Read(Base), $"&ask=1&accept={loss.Item}");

        Assert.Empty(scene.Events);
        Assert.Equal(0, scene.State.Volumes["shop_data"].Policy.Copies);
    }

    [Fact]
    public async Task Copies_that_a_manager_of_0_15_has_removed_without_consent_are_kept_for_their_day()
    {
        await scene.RunAsync(FileScene.Read(Base, Copies));
        scene.Users.Node.Apply = command => scene.Users.Propose(
            command with { Effects = command.Effects! with { Copies = [new("shop_data", command.At.AddDays(1))] } });
        await scene.RunAsync(FileScene.Read(Base), "&force=1");
        var volume = scene.State.Volumes["shop_data"];
        Assert.Equal((1, TimeSpan.FromSeconds(5)), (volume.Policy.Copies, volume.Policy.Every));
        Assert.InRange((volume.CopiesKeptUntil!.Value - TimeProvider.System.GetUtcNow()).TotalHours, 23.9, 24);

        scene.Users.Scene.Now = volume.CopiesKeptUntil.Value;
        scene.Users.Run();

        Assert.Equal((0, null), (scene.State.Volumes["shop_data"].Policy.Copies, scene.State.Volumes["shop_data"].CopiesKeptUntil));
    }

    [Fact]
    public async Task A_deploy_says_that_it_undoes_a_scaling_by_hand_unless_the_file_has_taken_it_over()
    {
        const string Five = "services: {web: {deploy: {replicas: 5}}}";
        await scene.RunAsync(FileScene.Read(Base));
        await scene.ScaleAsync(null, "shop_web", 5);
        Assert.Empty((await scene.RunAsync(FileScene.Read(Base, Five))).Plan!.Losses);
        Assert.Empty((await scene.RunAsync(FileScene.Read(Base))).Plan!.Losses);
        await scene.ScaleAsync(null, "shop_web", 4);

        var reply = await scene.RunAsync(FileScene.Read(Base));

        Assert.Equal("service shop_web has 1 replicas instead of the 4 to which it was scaled by hand", reply.Plan!.Losses.Single().Message);
    }

    [Fact]
    public async Task A_new_number_in_the_file_is_no_loss_and_ends_the_event_of_the_former_one()
    {
        await scene.RunAsync(FileScene.Read(Base));
        await scene.ScaleAsync(null, "shop_web", 3);
        await scene.RunAsync(FileScene.Read(Base));
        Assert.Equal(["ReplicasReset"], scene.Events);
        await scene.ScaleAsync(null, "shop_web", 3);

        var reply = await scene.RunAsync(FileScene.Read(Base, "services: {web: {deploy: {replicas: 2}}}"), "&ask=1");

        Assert.Empty(reply.Plan!.Losses);
        Assert.Empty(scene.Events);
    }

    [Fact]
    public async Task No_loss_outlives_its_stack_or_returns_with_another_stack_of_that_name()
    {
        await scene.RunAsync(FileScene.Read(Base, "services: {web: {x-orch: {routes: [shop.example, old.example]}}}"));
        await scene.ScaleAsync(null, "shop_web", 3);
        await scene.RunAsync(FileScene.Read(Base));
        Assert.Equal(["HostRemoved", "ReplicasReset"], scene.Events.Order(StringComparer.Ordinal));

        await scene.Users.AdminAsync("DELETE", "/orch/stacks/shop");
        scene.Users.Run();
        Assert.Empty(scene.Events);

        await scene.RunAsync(FileScene.Read(Base, Copies));
        Assert.Empty(scene.Events);
    }

    [Fact]
    public async Task A_protected_stack_refuses_every_way_to_take_something_away_until_it_is_forced()
    {
        await scene.RunAsync(FileScene.Read(Base));
        await scene.RunAsync(FileScene.Read(Base, Copies, Protected));
        ApiCall[] refused =
        [
            await scene.DeployAsync(null, FileScene.Read(Base, Protected), "&ask=1"),
            await scene.DeployAsync(null, FileScene.Read(Base, Copies)),
            await scene.SendAsync(null, "PUT", "/orch/stacks/shop", FileScene.Read(Base)),
            await scene.UpdateAsync(null, "shop_db", spec => Scene.WithImage(spec with { TaskTemplate = new() { ContainerSpec = new() } }, "db:1")),
            await scene.Users.SendAsync(null, "POST", "/orch/stacks/shop/rollback?to=1"),
            await scene.Users.SendAsync(null, "POST", "/orch/services/shop_db/rollback?to=1"),
            await scene.Users.SendAsync(null, "DELETE", "/services/shop_web"),
            await scene.Users.SendAsync(null, "DELETE", "/orch/stacks/shop"),
        ];
        Assert.All(refused, call => Assert.StartsWith("stack shop is protected", FileScene.MessageOf(call), StringComparison.Ordinal));

        // A client of an older release does not know the setting, and keeps it.
        Assert.Equal(200, (await scene.SendAsync(null, "PUT", "/orch/stacks/shop", FileScene.Read(Base, Copies))).Status);
        Assert.True(scene.State.Deploys["shop"].IsProtected);
        await scene.RunAsync(FileScene.Read(Base), "&force=1");
        Assert.Null(scene.State.Deploys["shop"].IsProtected);
        Assert.Empty(scene.Events);
    }

    [Fact]
    public async Task A_protected_stack_accepts_the_deploy_that_starts_a_service_at_zero()
    {
        await scene.RunAsync(FileScene.Read(Base, Protected));
        await scene.ScaleAsync(null, "shop_db", 0);
        await scene.RunAsync(FileScene.Read(Base, Protected));
        Assert.Equal(1UL, scene.State.ServiceIndex.Named("shop_db")!.Spec.Mode.Replicated!.Replicas);
        await scene.ScaleAsync(null, "shop_web", 3);
        Assert.Equal(409, (await scene.DeployAsync(null, FileScene.Read(Base, Protected))).Status);
    }

    [Fact]
    public async Task A_deploy_says_that_it_starts_a_stopped_stack_and_that_a_profile_is_off()
    {
        await scene.RunAsync(FileScene.Read(Base));
        await scene.Users.AdminAsync("POST", "/orch/stacks/shop/stop");
        var partial = await scene.RunAsync(FileScene.Read(Base, "services: {web: {profiles: [site]}}"), "&disabled=shop_web");
        Assert.Contains("stack shop is stopped, and this deploy starts shop_db", partial.Warnings);
        Assert.Contains(partial.Warnings, line => line.StartsWith("service shop_web has no enabled profile", StringComparison.Ordinal));
        Assert.Contains("stack shop is stopped, and this deploy starts it", (await scene.RunAsync(FileScene.Read(Base))).Warnings);
    }

    [Fact]
    public async Task A_rename_that_only_its_predecessor_blocks_is_told_to_prune_and_that_works()
    {
        await scene.RunAsync(FileScene.Read(Base));
        var renamed = FileScene.Read(Base.Replace("web: {", "app: {", StringComparison.Ordinal));
        Assert.Contains("the file no longer has shop_web: deploy with --prune", (await scene.DeployAsync(null, renamed)).Text, StringComparison.Ordinal);
        await scene.RunAsync(renamed with { Prune = true });
    }

    [Fact]
    public async Task A_removal_names_the_volumes_that_stay_and_leaves_no_event()
    {
        await scene.RunAsync(FileScene.Read(Base));

        var reply = ModelJson.Read<StackReply>((await scene.Users.AdminAsync("DELETE", "/orch/stacks/shop?ask=1")).Bytes);

        Assert.Equal(
            [
                "no service mounts volume shop_data: its data stays on its node",
                "the stack's volumes and their copies stay. To delete them: orch stack rm --volumes shop",
            ],
            reply.Warnings);
        Assert.Empty(scene.Events);
    }

    [Fact]
    public async Task Preview_history_and_audit_name_the_same_keys_and_only_the_preview_shows_a_variable()
    {
        const string Change = "{services: {db: {environment: {TOKEN: hunter2}}}, volumes: {data: {x-orch: {every: 9s}}}}";
        string[] keys = ["environment.TOKEN", "volumes.data.x-orch.every"];
        await scene.RunAsync(FileScene.Read(Base, Copies));
        var preview = await scene.SendAsync(null, "POST", "/orch/stacks/shop/preview", FileScene.Read(Base, Copies, Change));
        scene.Users.Node.Apply = command => scene.Users.Propose(command with { By = "ann" });
        var reply = await scene.RunAsync(FileScene.Read(Base, Copies, Change));
        var history = await scene.Users.AdminAsync("GET", "/orch/stacks/shop/history");

        Assert.Equal(
            ["environment.TOKEN  hunter2", "volumes.data.x-orch.every 5s 9s"], Lines(ModelJson.Read<StackDryRun>(preview.Bytes).Plan!.Changes));
        Assert.Equal(["environment.TOKEN  ", "volumes.data.x-orch.every 5s 9s"], Lines(reply.Plan!.Changes));
        Assert.Equal(Lines(reply.Plan.Changes), Lines(ModelJson.Read<IReadOnlyList<HistoryEntry>>(history.Bytes)[^1].Changes));
        Assert.Equal(string.Join(", ", keys), scene.State.Audit.Records.Last(record => record.Name == "shop_db").Keys);

        static IEnumerable<string> Lines(IReadOnlyList<PlannedChange> changes) =>
            changes.Single().Settings.Select(setting => $"{setting.Key} {setting.Before} {setting.After}");
    }
}
