using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Backups;

public sealed class RestorePlanTests
{
    private readonly Scene scene = BackupScene.Make();

    [Theory]
    [InlineData("192.0.2.2:2377", "host-1", "node-2")] // the workers look for node-2 there
    [InlineData("192.0.2.9:2377", "host-3", "node-3")]
    [InlineData("192.0.2.9:2377", "host-4", null)] // a worker's name
    public void The_new_host_takes_the_place_of_the_manager_at_its_address_or_with_its_name(
        string address, string hostname, string? former) =>
        Assert.Equal(former, RestorePlan.Former(scene.State, address, hostname)?.Id.Value);

    [Fact]
    public void The_swarm_goes_on_with_one_manager_and_everything_it_had()
    {
        var before = scene.State;
        var after = Restore("node-1");
        Assert.Equal(before.Services.Keys, after.Services.Keys);
        Assert.Equal(before.Secrets["s1"].Spec.Data, after.Secrets["s1"].Spec.Data);
        Assert.Equal(before.Configs.Keys, after.Configs.Keys);
        Assert.Equal(before.Networks.Keys, after.Networks.Keys);
        Assert.Equal(before.Security, after.Security);
        Assert.Equal(
            [("node-1", NodeRole.Manager, 99UL, NodeState.Unknown), ("node-2", NodeRole.Worker, null, NodeState.Down),
                ("node-3", NodeRole.Worker, null, NodeState.Down), ("node-4", NodeRole.Worker, null, NodeState.Down)],
            after.Nodes.Values.Select(n => (n.Id.Value, n.Spec.Role, n.ManagerStatus?.Member, n.Status.State)));
        Assert.Equal(["node-2", "node-3"], after.Revocations.Keys.Select(id => id.Value));
    }

    /// <summary>Nodes refuse versions that are older than those that they have seen, also from the time after the backup.</summary>
    [Fact]
    public void Versions_go_on_far_beyond_those_that_the_nodes_have_seen() =>
        Assert.True(Restore("node-1").Index >= scene.State.Index + 1_000_000_000);

    [Fact]
    public void Tasks_of_the_lost_disks_run_again_and_those_of_workers_run_on()
    {
        var workers = scene.Tasks.Where(t => t.NodeId.Value == "node-4").Select(t => t.Id).ToList();
        Assert.NotEmpty(workers);
        var again = new Scene(Restore("node-1"));
        again.Do(new RegisterNode(new("node-1"), Scene.NodeOf(1).Description!, "192.0.2.1:2377") { At = again.Now });
        for (var round = 0; round < 3; round++)
        {
            again.Settle();
            again.Obey();
        }

        var running = again.Tasks.Where(t => t is { DesiredState: TaskState.Running, Status.State: TaskState.Running }).ToList();
        Assert.Equal(4, running.Count);
        Assert.All(workers, id => Assert.Contains(running, t => t.Id == id));
        Assert.All(running, t => Assert.Contains(t.NodeId.Value, (string[])["node-1", "node-4"]));
    }

    private ClusterState Restore(string id) => RestorePlan.Make(
        scene.State, scene.State.Nodes[new(id)] with { Status = new(), ManagerStatus = new() { Addr = "192.0.2.1:2377", Member = 99 } },
        scene.Now);
}
