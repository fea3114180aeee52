using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Tests.Unit.Manager.Backups;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class BackupRightsTests
{
    [Theory]
    [InlineData("shop_data/backup", null)]
    [InlineData("shop_data/verify", null)]
    [InlineData("shop_data/restore", "{}")]
    [InlineData("shop_data/restore", "{'SourceVolume':'shop_log'}")]
    [InlineData("shop_data/restore", "{'SourceVolume':'prod_data'}")]
    public async Task A_deployer_uses_the_backups_of_its_volumes_and_reads_those_of_a_granted_one(string path, string? body)
    {
        var scene = await CreateAsync();
        var before = scene.Volume("shop_data");
        await scene.SucceedAsync("ci", "POST", $"/orch/volumes/{path}", body);
        Assert.NotSame(before, scene.Volume("shop_data"));
    }

    [Theory]
    [InlineData("prod_data/backup", null, "not part of a stack of user ci")]
    [InlineData("prod_data/verify", null, "not part of a stack of user ci")]
    [InlineData("prod_data/restore", "{}", "not part of a stack of user ci")]
    [InlineData("prod_data/restore/preview", "{}", "not part of a stack of user ci")]
    [InlineData("prod_new/restore", "{'SourceVolume':'shop_data'}", "The name of a new volume begins with shop_")]
    [InlineData("shop_data/restore", "{'SourceVolume':'prod_log'}", "--grant-add volume:prod_log")]
    [InlineData("shop_data/restore", "{'SourceVolume':'shop_of_another_cluster'}", "needs a grant")]
    [InlineData("shop_data/restore", "{'With':[{'Name':'shop_log','Snapshot':'aa','SourceVolume':'prod_log'}]}", "needs a grant")]
    [InlineData("shop_data/restore", "{'From':{'To':'/backups/prod','Password':'prod-password'}}", "only an admin")]
    [InlineData("shop_data/backup?init=1", null, "only an admin")]
    public async Task A_deployer_changes_no_other_volume_and_reads_no_other_snapshot(string path, string? body, string refusal) =>
        await (await CreateAsync()).RefusedAsync("POST", $"/orch/volumes/{path}", body, refusal);

    [Fact]
    public async Task A_deployer_restores_a_backup_beside_its_volume_and_sees_the_new_one()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "POST", "/orch/volumes/shop_yesterday/restore", "{'SourceVolume':'shop_data'}");
        await scene.SucceedAsync("ci", "GET", "/orch/volumes/shop_yesterday");
        Assert.Equal(scene.Volume("shop_data").Primary, scene.Volume("shop_yesterday").Primary);
    }

    [Fact]
    public async Task A_deployer_chooses_no_other_node_than_that_of_the_volume()
    {
        var scene = await CreateAsync();
        var restore = new RestoreVolume("shop_data", "id", "aaaaaaaa", new("node-2"), From: null) { At = default };
        Assert.Equal([BackupRights.OnlyAdmin], BackupRights.Refuse(scene.State, scene.User("ci").Spec, restore));
    }

    [Fact]
    public async Task A_viewer_requests_nothing()
    {
        var scene = await VolumeBackupScene.CreateAsync();
        Assert.Equal(403, (await scene.SendAsync("eve", "POST", "/orch/volumes/shop_data/verify")).Status);
    }

    private static async Task<UserScene> CreateAsync()
    {
        var scene = await VolumeBackupScene.CreateAsync("volume:prod_data");
        foreach (var volume in scene.State.Volumes.Values)
            scene.Scene.Report(volume, volume.Status with { Backup = new() { Snapshot = "aaaaaaaa" } });
        scene.Converge();
        return scene;
    }
}
