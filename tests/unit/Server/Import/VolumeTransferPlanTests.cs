using Orchestrator.Server.Import.Plans;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Server.Import;

public sealed class VolumeTransferPlanTests
{
    private const string TwoReplicas = """ "Mode": {"Replicated": {"Replicas": 2}}, """;

    private readonly DockerScene scene = new();

    [Fact]
    public void Only_the_volume_of_the_running_task_is_copied_and_it_needs_no_constraint()
    {
        var steps = scene.Service("shop_db", Mount("data")).Task("shop_db", 1, "a", "data", TaskState.Failed)
            .Task("shop_db", 1, "b", "data").Plan();

        Assert.Equal([("swarm-b", "orch-b", "data", true)], Copies(steps));
        Assert.Empty(steps.Services[0].Spec.TaskTemplate.Placement!.Constraints);
        Assert.Contains("no imported task uses these volumes of host a, so they stay behind: data", steps.Differences);
        Assert.Equal(["swarm-b"], scene.Read().Workloads[0].Hosts);
    }

    [Fact]
    public void Each_slot_gets_its_volume_and_so_does_one_that_is_scaled_away()
    {
        scene.Service("shop_db", Mount("d-{{.Task.Slot}}"), spec: TwoReplicas).Task("shop_db", 2, "a", "d-2")
            .Task("shop_db", 1, "c", "d-1");

        Assert.Equal(
            [("swarm-c", "orch-c", "d-1", true), ("swarm-a", "orch-a", "d-2", true), ("swarm-b", "orch-b", "d-3", true)],
            Copies(scene.Volume("b", new() { Name = "d-3" }).Plan()));
        Assert.Equal(["swarm-c", "swarm-a"], scene.Read().Workloads[0].Hosts);
    }

    [Fact]
    public void Replicas_that_share_a_name_are_kept_on_the_nodes_with_the_data()
    {
        var steps = scene.Service("shop_db", Mount("data"), spec: TwoReplicas).Task("shop_db", 1, "a", "data")
            .Task("shop_db", 2, "b", "data").Plan();

        Assert.Equal([("swarm-a", "orch-a", "data", false), ("swarm-b", "orch-b", "data", false)], Copies(steps));
        Assert.Equal(["node.hostname!=c"], steps.Services[0].Spec.TaskTemplate.Placement!.Constraints);
    }

    [Theory]
    [InlineData("b", VolumeDataMode.Local)]
    [InlineData("a", null)]
    public void Replicas_with_data_on_several_hosts_keep_a_volume_on_each_node(string second, VolumeDataMode? expected)
    {
        var steps = scene.Service("shop_db", Mount("data"), spec: TwoReplicas).Task("shop_db", 1, "a", "data")
            .Task("shop_db", 2, second, "data").Plan();

        Assert.Equal(expected, VolumeMounts.Policy(steps.Services[0].Mounts[0]).Data);
        Assert.Equal(expected is not null, steps.Differences.Any(text => text.Contains("{data: local}", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_volume_on_a_server_is_not_copied_and_its_options_go_into_the_spec()
    {
        var options = new Dictionary<string, string> { ["type"] = "nfs", ["device"] = ":/export" };
        scene.Service("shop_db", Mount("data")).Task("shop_db", 1, "a", "data").Volume("a", new() { Name = "data", Options = options });

        var steps = scene.Plan();

        Assert.Empty(steps.Volumes);
        Assert.Equal(options, steps.Services[0].Mounts[0].VolumeOptions!.DriverConfig!.Options);
    }

    [Fact]
    public void An_anonymous_volume_is_named_and_saved_from_its_deletion()
    {
        var id = new string('0', 64);

        var steps = scene.Service("shop_db").Task("shop_db", 1, "a", id).Plan();

        Assert.Equal(new AnonymousVolume("swarm-a", id), Assert.Single(steps.AnonymousVolumes));
        Assert.Contains(steps.Differences, text => text.StartsWith("service shop_db starts EMPTY at /data", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("unread", "on host a, but it is down")]
    [InlineData("unmatched", "--map a=NODE")]
    [InlineData("occupied", "would conflict with the volume data that node c has")]
    [InlineData("written", "is also written by container backup")]
    [InlineData("arm", "runs only on x86_64")]
    public void A_volume_that_cannot_come_safely_stops_the_import(string situation, string expected)
    {
        scene.Service("shop_db", Mount("data")).Task("shop_db", 1, "a", "data");
        scene.Hosts["a"] = scene.Hosts["a"] with
        {
            Problem = situation == "unread" ? "it is down" : null, Machine = situation == "arm" ? "aarch64" : DockerScene.Machine,
        };
        scene.Target = scene.Target with
        {
            Nodes = [.. scene.Target.Nodes.Skip(situation == "unmatched" ? 1 : 0)],
            Volumes = situation == "occupied" ? [("orch-c", "data")] : [],
        };
        if (situation == "written")
            scene.Container("backup", "a", "data");

        Assert.Contains(expected, Assert.Single(scene.Plan().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_gap_in_the_slots_of_a_set_stops_the_import() => Assert.Contains(
        "scale it to 3 replicas first",
        Assert.Single(scene.Service("s_db", Mount("d-{{.Task.Slot}}"), spec: TwoReplicas).Task("s_db", 1, "a", "d-1")
            .Task("s_db", 3, "b", "d-3").Plan().Problems),
        StringComparison.Ordinal);

    [Fact]
    public void A_task_that_moves_to_another_volume_after_the_plan_is_a_change_and_a_restart_is_not()
    {
        var planned = scene.Service("shop_db", Mount("data")).Task("shop_db", 1, "a", "data").Read();

        Assert.Null(ImportPlan.FindChange(planned, scene.Task("shop_db", 1, "a", "data").Read()));
        Assert.Equal("shop_db", ImportPlan.FindChange(planned, scene.Task("shop_db", 1, "b", "data").Read()));
    }

    private static string Mount(string name) => $$""" "Mounts": [{"Type": "volume", "Source": "{{name}}", "Target": "/data"}], """;

    private static List<(string, string, string, bool)> Copies(ImportSteps steps) =>
        [.. steps.Volumes.Select(volume => (volume.Host, volume.Node, volume.Name, volume.IsOwned))];
}
