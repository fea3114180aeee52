using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Cli.Commands.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Backups;

public sealed class VolumeBackupTests
{
    private const string NoVolume = """{"message":"volume shop not found"}""";

    [Fact]
    public async Task A_stack_gets_one_backup_of_each_volume_with_a_setting_and_its_other_data_is_named()
    {
        await using var engine = await StartAsync(
            Saved("db") with { Group = ["wal"] }, Saved("wal") with { Group = ["db"] }, Saved("uploads"), Unsaved("cache"));
        var ran = await engine.RunAsync("volume", "backup", "shop");
        Assert.Equal(
            """
            Saved snapshot s1 of volume db in /backups.
            Saved snapshot s1 of volume wal in /backups.
            Saved snapshot s1 of volume uploads in /backups.

            """, ran.Out);
        Assert.Equal((0, "WARNING: cache is not backed up: no backup setting covers it\n"), (ran.Code, ran.Error));
        Assert.DoesNotContain(engine.Calls, call => call.Call == "POST /orch/volumes/wal/backup");
    }

    [Fact]
    public async Task One_request_covers_the_volumes_of_its_set_and_a_volume_that_was_left_out_gets_its_own()
    {
        static VolumeOverview InSet(string name, string set) => Saved(name) with { Volume = Saved(name).Volume with { BackupSet = set } };

        await using var engine = await StartAsync(InSet("db", "new"), InSet("uploads", "new"), InSet("index", "former"));
        engine.On("POST /orch/volumes/index/backup", """{"message":"volume index is being restored"}""", 409);
        var ran = await engine.RunAsync("volume", "backup", "shop");
        Assert.Equal("Saved snapshot s1 of volume db in /backups.\nSaved snapshot s1 of volume uploads in /backups.\n", ran.Out);
        Assert.Contains("volume index is being restored", ran.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(engine.Calls, call => call.Call == "POST /orch/volumes/uploads/backup");
    }

    [Fact]
    public async Task Backups_that_have_ended_cost_no_wait()
    {
        await using var engine = await StartAsync([.. Enumerable.Range(1, 30).Select(n => Saved($"v{n}"))]);
        var ran = await engine.RunAsync(new FakeTimeProvider(), "volume", "backup", "shop").WaitAsync(TestTimeout.Default);
        Assert.Equal((0, 30), (ran.Code, ran.Out.Count(character => character == '\n')));
    }

    [Fact]
    public async Task A_volume_that_is_refused_fails_the_command_after_the_others_are_saved()
    {
        await using var engine = await StartAsync(Saved("db"), Saved("uploads"));
        engine.On("POST /orch/volumes/db/backup", """{"message":"volume db is being restored"}""", 409);
        var ran = await engine.RunAsync("volume", "backup", "shop");
        Assert.Equal((1, "Saved snapshot s1 of volume uploads in /backups.\n"), (ran.Code, ran.Out));
        Assert.Contains("volume db is being restored", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stack_without_a_backup_setting_is_an_error_that_names_the_key()
    {
        await using var engine = await StartAsync(Unsaved("db"));
        var ran = await engine.RunAsync("volume", "backup", "shop");
        Assert.Equal((1, "no volume of stack shop has a backup setting: deploy it with x-orch.volumes.backup\n"), (ran.Code, ran.Error));
    }

    [Fact]
    public async Task A_name_of_neither_a_volume_nor_a_stack_is_an_unknown_volume()
    {
        await using var engine = await StartAsync();
        engine.On("GET /orch/stacks/shop/sources", """{"message":"stack shop not found"}""", 404);
        var ran = await engine.RunAsync("volume", "backup", "shop");
        Assert.Equal((1, "Error response from daemon: volume shop not found\n"), (ran.Code, ran.Error));
    }

    [Fact]
    public async Task Another_command_for_volumes_says_that_the_name_is_a_stack()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /orch/volumes/shop/verify", NoVolume, 404).On("GET /orch/stacks", """[{"Name":"shop"}]""");
        var ran = await engine.RunAsync("volume", "verify", "shop");
        Assert.EndsWith("shop is a stack. See its volumes: orch stack mounts shop\n", ran.Error, StringComparison.Ordinal);
    }

    private static VolumeOverview Unsaved(string name) => (OwnedVolumeSamples.Data with { Name = name }).Shown();

    private static VolumeOverview Saved(string name) => (OwnedVolumeSamples.Data with
    {
        Name = name, BackupRequest = 1, Policy = new() { Backup = new() { To = "/backups", Password = "key" } },
        Status = OwnedVolumeSamples.Data.Status with { Backup = new() { Request = 1, Snapshot = "s1" } },
    }).Shown();

    private static async Task<FakeEngine> StartAsync(params VolumeOverview[] volumes)
    {
        var engine = await FakeEngine.StartAsync();
        var mounts = volumes.Select(
            one => new MountOverview("volume", one.Volume.Name) { Volume = one.Volume.Name, Owned = one, Users = [new("web", "/data")] });
        engine.On("POST /orch/volumes/shop/backup", NoVolume, 404)
            .On("GET /orch/stacks/shop/sources", Encoding.UTF8.GetString(ModelJson.Write<IReadOnlyList<MountOverview>>([.. mounts])));
        foreach (var one in volumes)
        {
            var (path, json) = ($"/orch/volumes/{one.Volume.Name}", OwnedVolumeSamples.Json(one));
            engine.On($"POST {path}/backup", json).On($"GET {path}", json);
        }

        return engine;
    }
}
