using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Users;
using static Orchestrator.Tests.Unit.Manager.Users.PreviewScene;

namespace Orchestrator.Tests.Unit.Manager.Backups;

/// <summary>The volumes <c>shop_data</c> and <c>shop_log</c> have backups at 1 and 2 o'clock. Only the first has one at 3.</summary>
public sealed class DataSourceTests
{
    private const string Route = "/orch/stacks/pr-17";

    [Fact]
    public async Task New_volumes_get_the_newest_backup_that_they_share_and_the_source_stays_as_it_is()
    {
        var scene = await CreateAsync("data-from:shop");
        var source = scene.Volume("shop_data");
        var reply = (await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data", "log", "cache"))).Text;

        Assert.Contains("Volume pr-17_data is filled from the backup da2 of ", reply, StringComparison.Ordinal);
        Assert.Contains("Volume pr-17_cache begins empty: stack shop has no such volume", reply, StringComparison.Ordinal);
        Assert.Equal(("da2", "102"), (scene.Volume("pr-17_data").Restore!.Snapshot, scene.Volume("pr-17_log").Restore!.Snapshot));
        Assert.Null(scene.Volume("pr-17_data").Policy.Backup);
        Assert.Same(source, scene.Volume("shop_data"));
    }

    [Fact]
    public async Task A_filled_preview_keeps_needing_the_grant_and_the_audit_trail_names_its_source()
    {
        var scene = await CreateAsync("data-from:shop");
        await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data"));
        Assert.Contains("data-from", (await scene.AdminAsync("GET", "/orch/audit")).Text, StringComparison.Ordinal);

        var (user, again) = (scene.User("ci"), Preview(Web("pr-17", Mounting("pr-17", "data"))));
        scene.Propose(new UpdateUser(user.Id, user.Version.Index, user.Spec with { Grants = [] }) { At = scene.Scene.Now });
        await scene.RefusedAsync("PUT", Route, again, "has the data of stack shop, and so needs a grant");
        Assert.DoesNotContain("pr-17", (await scene.SucceedAsync("ci", "GET", "/services")).Text, StringComparison.Ordinal);

        scene.Propose(new UpdateUser(user.Id, scene.User("ci").Version.Index, user.Spec) { At = scene.Scene.Now });
        await scene.SucceedAsync("ci", "PUT", Route, again);
    }

    [Fact]
    public async Task Snapshots_of_one_set_belong_together_whatever_their_times()
    {
        var scene = await CreateAsync("data-from:shop");
        var list = scene.Node.ListSnapshots!;
        scene.Node.ListSnapshots = async (state, query, stop) =>
            [.. (await list(state, query, stop)).Select(one => one with { Set = one.Id is "da1" or "102" ? "both" : one.Id })];
        var reply = (await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data", "log"))).Text;

        Assert.Equal(("da1", "102"), (scene.Volume("pr-17_data").Restore!.Snapshot, scene.Volume("pr-17_log").Restore!.Snapshot));
        Assert.Contains("newer snapshots of shop_data (da3 ", reply, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_task_starts_before_all_of_its_volumes_are_filled_and_a_later_deploy_keeps_them()
    {
        var scene = await CreateAsync("data-from:shop");
        await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data", "log"));
        foreach (var name in new[] { "pr-17_data", "pr-17_log" })
        {
            PlanWithoutReports(scene);
            Assert.Contains(scene.Scene.Tasks, task => task is { ServiceName: "pr-17_web", Status.State: TaskState.Assigned });
            Assert.DoesNotContain(scene.Scene.Tasks, task => task is { ServiceName: "pr-17_web", DesiredState: TaskState.Running });
            scene.Scene.Report(scene.Volume(name), new() { ActiveEpoch = 1 });
        }

        scene.Converge();
        Assert.Contains(scene.Scene.Tasks, task => task is { ServiceName: "pr-17_web", Status.State: TaskState.Running });

        var filled = scene.Volume("pr-17_data");
        scene.Node.ListSnapshots = (_, _, _) => throw new InvalidOperationException("the repository is read again");
        await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data", "log"));
        Assert.Same(filled, scene.Volume("pr-17_data"));
        Assert.Null(filled.Restore);
    }

    [Theory]
    [InlineData("'Replicated':{'Replicas':3}")]
    [InlineData("'Global':{}")]
    public async Task A_shared_folder_is_filled_before_any_of_its_tasks_starts(string mode)
    {
        var scene = await CreateAsync("data-from:shop");
        var mounts = Mounting("pr-17", "data").Replace("'Labels':{", "'Labels':{'orch.data':'shared',", StringComparison.Ordinal);
        await scene.AdminAsync("PUT", Route, Preview(Web("pr-17", mounts, service: $"'Mode':{{{mode}}}"), $"{Expires},'DataFrom':'shop'"));
        PlanWithoutReports(scene);
        Assert.Equal("da3", scene.Volume("pr-17_data").Restore!.Snapshot);
        Assert.DoesNotContain(scene.Scene.Tasks, task => task is { ServiceName: "pr-17_web", DesiredState: TaskState.Running });

        scene.Converge();

        Assert.Contains(scene.Scene.Tasks, task => task is { ServiceName: "pr-17_web", Status.State: TaskState.Running });
        Assert.True(scene.Volume("pr-17_data") is { Share.Clients.Count: 1, Users.Count: 0, Epoch: 1 });
    }

    [Fact]
    public async Task The_next_deploy_replaces_a_restore_that_fails()
    {
        var scene = await CreateAsync("data-from:shop");
        await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data"));
        var first = scene.Volume("pr-17_data");
        scene.Scene.Report(first, new() { Error = "the snapshot is gone" });
        PlanWithoutReports(scene);

        await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data"));
        var second = scene.Volume("pr-17_data");
        Assert.NotEqual(first.Restore!.Id, second.Restore!.Id);
        Assert.Equal((first.Id, null), (second.Id, second.Status.Error));
    }

    [Fact]
    public async Task Only_the_volumes_node_gets_the_repository()
    {
        var scene = await CreateAsync("data-from:shop");
        await scene.SucceedAsync("ci", "PUT", Route, Body("shop", "data"));
        var assignment = VolumeAssignments.For(scene.State, scene.Volume("pr-17_data").Primary).Single(a => a.Volume.Name == "pr-17_data");
        Assert.Equal("/backups/shop", assignment.RestoreAccess?.Repository);
        Assert.DoesNotMatch("backups/|shop-password", (await scene.SucceedAsync("ci", "GET", "/orch/volumes")).Text);
        await scene.RefusedAsync("POST", "/orch/volumes/pr-17_data/restore", "{'SourceVolume':'shop_data'}", "volume:shop_data");
    }

    [Fact]
    public async Task A_repository_that_cannot_be_read_changes_nothing_and_is_named_only_to_an_admin()
    {
        var scene = await CreateAsync("data-from:shop");
        scene.Node.ListSnapshots = (_, query, _) => throw new ApiException(502, $"wrong password for {query.Policy.To}");
        await scene.RefusedAsync("PUT", Route, Body("shop", "data"), "cannot read the backups of shop_data, so nothing was changed", 502);
        Assert.DoesNotContain("/backups", (await scene.SendAsync("ci", "PUT", Route, Body("shop", "data"))).Text, StringComparison.Ordinal);
        Assert.Contains("/backups", (await scene.SendAsync(null, "PUT", Route, Body("shop", "data"))).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("prod", "data", "--grant-add data-from:prod", 403)]
    [InlineData("shop", "cache", "stack shop has no backup for any volume of stack pr-17", 409)]
    [InlineData("shop", "eu_data", "pr-17_eu_data: stack shop has no such volume", 409)]
    [InlineData("shop2", "data", "--data-from shop2: there is no such stack", 409)]
    [InlineData("shop3", "data", "the backups of shop3_data are dumps", 409)]
    [InlineData("nope", "data", "--grant-add data-from:nope", 403)]
    [InlineData("pr-17", "data", "names another stack", 400)]
    public async Task A_deploy_without_the_grant_or_without_any_backup_changes_nothing(
        string source, string key, string refusal, int status)
    {
        var scene = await CreateAsync("data-from:shop", "data-from:shop2", "data-from:shop3");
        await scene.AdminAsync("PUT", "/orch/stacks/shop_eu", VolumeBackupScene.Stack("shop_eu", "prod-password"));
        await scene.AdminAsync("PUT", "/orch/stacks/shop3", VolumeBackupScene.Stack("shop3", "prod-password", ",'orch.backup.dump':'x'"));
        scene.Converge();
        await scene.RefusedAsync("PUT", Route, Body(source, key), refusal, status);
    }

    /// <summary>Unlike <see cref="Scene.Settle"/>, it puts no volume's data in place.</summary>
    private static void PlanWithoutReports(UserScene scene)
    {
        while (scene.Scene.Plan() is { Commands.Count: > 0 } decision)
            scene.Do(new Turn(decision.Commands) { At = scene.Scene.Now });
        scene.Node.Current = scene.State;
    }

    private static string Body(string source, params string[] keys) =>
        Preview(Web("pr-17", Mounting("pr-17", keys)), $"{Expires},'DataFrom':'{source}'");

    private static async Task<UserScene> CreateAsync(params string[] grants)
    {
        var scene = await PreviewScene.CreateAsync(grants);
        scene.Node.ListSnapshots = (state, query, _) => Task.FromResult<IReadOnlyList<BackupSnapshot>>(
        [
            .. Enumerable.Range(1, query.Volume == "shop_data" ? 3 : 2).Select(hour => new BackupSnapshot
            {
                Id = $"{(query.Volume == "shop_data" ? "da" : "10")}{hour}", Time = Scene.Start.AddHours(hour), History = "first",
                Source = state.Volumes[query.Volume].Id,
            }),
        ]);
        return scene;
    }
}
