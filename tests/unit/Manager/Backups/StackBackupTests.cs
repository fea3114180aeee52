using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Backups;

public sealed class StackBackupTests : VolumeScene
{
    [Fact]
    public async Task One_request_gives_one_set_to_the_volumes_that_the_caller_may_back_up()
    {
        var scene = await VolumeBackupScene.CreateAsync();
        await scene.AdminAsync("POST", "/orch/volumes/shop_data/backup?set=shop_data,prod_data,unknown");
        var set = scene.Volume("shop_data").BackupSet;
        Assert.Matches("^[0-9a-f]{12}$", set);
        Assert.All(["shop_log", "prod_data", "prod_log"], name =>
            Assert.Equal((1UL, set), (scene.Volume(name).BackupRequest, scene.Volume(name).BackupSet)));

        await scene.SucceedAsync("ci", "POST", "/orch/volumes/shop_data/backup?set=shop_data,prod_data");
        Assert.Equal(["prod_data", "prod_log"], scene.State.Volumes.Values.Where(volume => volume.BackupSet == set).Select(v => v.Name));

        await scene.AdminAsync("POST", "/orch/volumes/prod_data/backup");
        Assert.Null(scene.Volume("prod_log").BackupSet);
    }

    [Fact]
    public void Files_follow_the_databases_of_their_stack_that_cannot_share_their_freeze()
    {
        Add("uploads", First);
        Add("near", First, hasDatabase: true);
        Add("far", Second, hasDatabase: true);
        Add("dumped", First, isDump: true);
        Add("foreign", Second, hasDatabase: true, stack: "bank");
        Assert.Equal(["dumped", "far"], Earlier("uploads").Select(database => database.Volume));
        Assert.All(["near", "far", "dumped"], name => Assert.Empty(Earlier(name)));
    }

    [Fact]
    public void Two_nodes_with_a_database_and_files_each_do_not_wait_for_each_other()
    {
        Add("db1", First, hasDatabase: true);
        Add("files1", First);
        Add("db2", Second, hasDatabase: true);
        Add("files2", Second);
        Assert.Equal((0, "db1"), (Earlier("files1").Count, Earlier("files2").Single().Volume));
    }

    [Fact]
    public void The_node_of_the_files_hears_of_the_request_of_the_instant_and_of_the_loss_of_the_database()
    {
        Add("uploads", First);
        Add("db", Second, hasDatabase: true);
        Change(() => Scene.Do(new BackUpVolume("db") { Set = "set", With = ["uploads"], At = Scene.Now, Rules = 12 }));
        Assert.Equal(new DatabaseBackup("db") { RequestedSet = "set" }, Earlier("uploads").Single());

        var database = Scene.State.Volumes["db"];
        Change(() => Scene.Report(database, database.Status with { Backup = new() { TakenSet = "set" } }));
        Assert.Equal("set", Earlier("uploads").Single().TakenSet);

        Change(() => Scene.Do(new SetNodeState(Second, NodeState.Down, "silent", Scene.Now) { At = Scene.Now }));
        Assert.Empty(Earlier("uploads"));

        void Change(Action change)
        {
            var before = Scene.State;
            change();
            Assert.Contains(First, VolumeAssignments.ConcernedNodes(before, Scene.State));
        }
    }

    private IReadOnlyList<DatabaseBackup> Earlier(string name) =>
        VolumeAssignments.For(Scene.State, Scene.State.Volumes[name].Primary).Single(one => one.Volume.Name == name).EarlierBackups ?? [];

    private void Add(string name, NodeId node, bool hasDatabase = false, bool isDump = false, string stack = "shop")
    {
        if (Scene.State.SecretNamed("password") is null)
            Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Scene.Now });
        var labels = new Dictionary<string, string>
        {
            [StackSpec.NamespaceLabel] = stack, [VolumeLabels.BackupTo] = "/backups", [VolumeLabels.BackupPassword] = "password",
        };
        if (isDump)
            labels[VolumeLabels.BackupPrefix + "dump"] = "pg_dumpall";
        var spec = VolumeAffinityTests.WithMount(
            Scene.Spec(name), new() { Type = "volume", Source = name, Target = "/d", VolumeOptions = new() { Labels = labels } });
        Scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = [$"node.id=={node}"] } } });
        Run();
        Scene.Report(Scene.State.Volumes[name], Scene.State.Volumes[name].Status with { HasDatabase = hasDatabase });
    }
}
