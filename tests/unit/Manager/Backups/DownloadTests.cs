using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Backups;

/// <summary>Both volumes of <c>shop_db</c> are restored from those of <c>prod_db</c>.</summary>
public sealed class DownloadTests
{
    private const string Request =
        "{'Snapshot':'aa','SourceVolume':'prod_data','With':[{'Name':'shop_log','Snapshot':'bb','SourceVolume':'prod_log'}]}";

    [Fact]
    public async Task The_task_runs_until_all_volumes_are_downloaded_and_the_target_keeps_its_own_repository()
    {
        var (scene, task) = await BeginAsync();
        scene.Download("shop_data");
        Assert.Equal(task, Serving(scene));

        scene.Download("shop_log");
        Assert.NotEqual(task, Serving(scene));
        Assert.Equal(
            [(2ul, "aa", "/backups/shop", null), (2ul, "bb", "/backups/shop", (VolumeRestore?)null)],
            Both(scene).Select(volume => (volume.Epoch, volume.Origin.Snapshot, volume.Policy.Backup?.To, volume.Restore)));
    }

    [Fact]
    public async Task One_download_that_fails_leaves_all_volumes_and_the_task_as_they_are_and_is_a_problem()
    {
        var (scene, task) = await BeginAsync();
        scene.Download("shop_data");
        scene.Download("shop_log", "the disk is full");

        Assert.Equal(task, Serving(scene));
        Assert.All(Both(scene), volume => Assert.Equal((1ul, null), (volume.Epoch, volume.Reset)));
        Assert.Equal(
            "volume shop_log was not restored, and has kept its data: the disk is full",
            Assert.Single(VolumeProblems.List(scene.State, scene.Volume("shop_log"), scene.Scene.Now)).Line);
        Assert.All(Assignments(scene, "node-1"), access => Assert.Null(access));
    }

    [Fact]
    public async Task A_move_to_the_present_node_cancels_the_download()
    {
        var (scene, task) = await BeginAsync();
        await scene.AdminAsync("POST", "/orch/volumes/shop_data/move", "{'Node':'host-1'}");
        scene.Converge();
        Assert.Equal(task, Serving(scene));
        Assert.All(Both(scene), volume => Assert.Equal("it was cancelled", volume.Restore?.Error));
    }

    [Fact]
    public async Task A_cancellation_takes_the_whole_restore_back_and_a_second_one_is_refused()
    {
        var (scene, task) = await BeginAsync();
        scene.Download("shop_log");

        await scene.AdminAsync("POST", "/orch/volumes/shop_data/restore/cancel");
        scene.Converge();

        Assert.Equal(task, Serving(scene));
        Assert.All(Both(scene), volume => Assert.Equal((1ul, false), (volume.Epoch, volume.IsRestoring)));
        Assert.Empty(VolumeProblems.List(scene.State, scene.Volume("shop_data"), scene.Scene.Now));
        Assert.Equal(RefusalKind.Conflict, scene.Do(new CancelRestore("shop_data") { At = scene.Scene.Now }).Refusal?.Kind);
    }

    [Fact]
    public async Task Another_node_gets_the_password_only_for_its_download_and_its_loss_ends_the_restore()
    {
        var scene = await VolumeBackupScene.CreateAsync();
        scene.Do(new JoinNode(Scene.NodeOf(2)) { At = scene.Scene.Now });
        await scene.AdminAsync("POST", "/orch/volumes/shop_data/restore", "{'SourceVolume':'prod_data','Node':'host-2'}");
        Assert.Equal(["/backups/prod"], Assignments(scene, "node-2"));

        scene.Do(new SetNodeState(new("node-2"), NodeState.Down, "silent", scene.Scene.Now) { At = scene.Scene.Now });
        scene.Converge();
        Assert.Empty(Assignments(scene, "node-2"));
        Assert.Contains("host-2, which downloaded the snapshot, is down", scene.Volume("shop_data")
            .Restore?.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_of_the_last_release_sees_the_download_as_a_reset_and_waits()
    {
        var (scene, _) = await BeginAsync();
        var shown = (await scene.AdminAsync("GET", "/orch/volumes/shop_data")).Json.GetProperty("Volume");
        Assert.Equal("aa", shown.GetProperty("Reset").GetProperty("Origin").GetProperty("Snapshot").GetString());
    }

    [Theory]
    [InlineData("shop_log", 204)]
    [InlineData("prod_log", 409)]
    public async Task A_preview_has_the_verdict_of_the_restore_and_changes_nothing(string other, int status)
    {
        var scene = await VolumeBackupScene.CreateAsync();
        var (before, body) = (scene.State, $"{{'With':[{{'Name':'{other}','Snapshot':'bb'}}]}}");
        Assert.Equal(status, (await scene.SendAsync(null, "POST", "/orch/volumes/shop_data/restore/preview", body)).Status);
        Assert.Same(before, scene.State);
    }

    [Fact]
    public async Task A_request_for_a_backup_goes_to_all_volumes_of_the_task()
    {
        var scene = await VolumeBackupScene.CreateAsync();
        await scene.AdminAsync("POST", "/orch/volumes/shop_log/backup");
        Assert.Equal(["shop_data", "shop_log"], scene.State.Volumes.Values.Where(volume => volume.BackupRequest == 1).Select(v => v.Name));
    }

    private static async Task<(UserScene Scene, TaskId Task)> BeginAsync()
    {
        var scene = await VolumeBackupScene.CreateAsync();
        var task = Serving(scene);
        await scene.AdminAsync("POST", "/orch/volumes/shop_data/restore", Request);
        scene.Converge();
        return (scene, task);
    }

    private static TaskId Serving(UserScene scene) =>
        scene.Scene.Tasks.Single(task => task is { ServiceName: "shop_db", IsServing: true }).Id;

    private static OwnedVolume[] Both(UserScene scene) => [scene.Volume("shop_data"), scene.Volume("shop_log")];

    private static IEnumerable<string?> Assignments(UserScene scene, string node) =>
        VolumeAssignments.For(scene.State, new(node)).Select(assignment => assignment.RestoreAccess?.Repository);
}
