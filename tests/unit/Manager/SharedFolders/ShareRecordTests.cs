using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.SharedFolders;

/// <summary>The record of a shared folder follows the services and their tasks.</summary>
public sealed class ShareRecordTests : SharedFolderScene
{
    [Fact]
    public void The_clients_are_the_nodes_of_the_tasks_and_only_they_get_the_record()
    {
        Cluster.Run(Web(6));
        Assert.Equal([2, 2, 2], Cluster.Spread());
        Assert.Equal(("1 2 3", 0, ""), (Clients, Folder.Users.Count, Problems));
        Assert.Single(VolumeAssignments.For(Cluster.State, Id(3)));

        Update(Constrained(Web(6), "node.id!=node-3"));

        Assert.Equal("1 2", Clients);
        Assert.Empty(VolumeAssignments.For(Cluster.State, Id(3)));
    }

    [Fact]
    public void A_global_service_mounts_one_folder_on_every_node()
    {
        Cluster.Run(Web(0, Copied) with { Mode = new() { Global = new() } });
        Cluster.Join(4);
        Cluster.Pass(6);

        Assert.Equal(("1 2 3 4", 4, 1), (Clients, Serving.Count, Folder.Standbys.Count));
    }

    [Fact]
    public void A_service_with_one_replica_on_each_node_has_one_folder()
    {
        Do(new CreateService(new("web"), PlacementScene.Placed(Web(3), new() { MaxReplicas = 1 })) { At = Now });

        Assert.Equal(("1 2 3", 3, ""), (Clients, Serving.Count, Problems));
    }

    [Fact]
    public void An_autoscaled_service_spreads_and_its_clients_go_with_its_replicas()
    {
        Do(new CreateService(new("web"), Web(1) with { Orch = new() { Autoscale = new() { Min = 1, Max = 6, Cpu = 70 } } }) { At = Now });

        Scale(6);
        Assert.Equal("1 2 3", Clients);
        Scale(1);
        Assert.Equal([Assert.Single(Serving).NodeId], Folder.Share!.Clients);

        void Scale(ulong replicas) =>
            Do(new SetAutoscaleStatus(new("web"), Cluster.Named("web").SpecVersion.Index, replicas, "load", null) { At = Now });
    }

    [Fact]
    public void The_node_of_a_job_is_a_client_until_its_task_has_ended()
    {
        Cluster.Run(Constrained(Web(1), "node.id==node-1"));
        Cluster.Run(Constrained(Web(0, name: "job"), "node.id==node-3") with { Mode = new() { ReplicatedJob = new() } });
        Assert.Equal("1 3", Clients);

        Cluster.Scene.Report(Serving.Single(task => task.ServiceName == "job"), TaskState.Complete);
        Cluster.Pass(1);

        Assert.Equal(("1", 2), (Clients, Folder.Share!.Services.Count));
    }

    [Fact]
    public void A_service_without_replicas_has_its_folder_which_leaves_a_drained_node()
    {
        Cluster.Run(Web(0, Copied));
        Assert.Equal(("", Id(1), 1), (Clients, Folder.Primary, Folder.Standbys.Count));

        Drain(1);

        Assert.NotEqual(Id(1), Folder.Primary);
    }

    [Fact]
    public void The_share_ends_with_the_last_task_of_a_removed_service_and_the_record_stays()
    {
        Cluster.Run(Web(3));

        Do(new RemoveService(Cluster.Named("web").Id) { At = Now }, seconds: 0);
        Assert.Equal("1 2 3", Clients);
        Assert.NotNull(Cluster.Do(new ForgetVolume("uploads") { At = Now }));
        Cluster.Pass(5);

        Assert.Null(Folder.Share);
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(3UL)]
    public void A_new_leader_makes_the_record_that_the_last_one_did_not(ulong replicas)
    {
        Assert.Null(Cluster.Do(new CreateService(new("web"), Web(replicas)) { At = Now }));
        var next = new Scene(Cluster.State);

        next.Settle(ApplyRules.Newest);

        Assert.Equal((int)replicas, next.State.Volumes["uploads"].Share!.Clients.Count);
    }

    [Fact]
    public async Task A_new_leader_finds_the_share_in_the_snapshot_and_changes_nothing()
    {
        Cluster.Run(Web(3, Copied));
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(Cluster.State).SelectMany(line => line)]);

        var loaded = await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken);

        Assert.Equal(Folder.Share!.Clients, loaded.Volumes["uploads"].Share!.Clients);
        Assert.Empty(ReferenceChecks.FullPass(loaded, Now).Commands);
    }

    [Fact]
    public void The_settings_of_one_service_hold_for_the_folder()
    {
        Cluster.Run(Web(1, name: "a"), Web(1, Copied, name: "b"), Web(1, name: "c"));

        Assert.Equal((1, 1), (Folder.Policy.Copies, Folder.Standbys.Count));
    }

    [Fact]
    public void A_node_with_only_the_client_gets_tasks_but_not_the_data()
    {
        Describe(1, description => description with { LacksGlusterServer = true });
        Cluster.Run(Web(3));

        Assert.Equal([1, 1, 1], Cluster.Spread());
        Assert.NotEqual(Id(1), Folder.Primary);
        Assert.Equal("SharedFolderLacksProgram", Problems);
        Assert.Equal(RefusalKind.Conflict, Cluster.Do(new MoveVolume("uploads", Id(1), 0) { At = Now })?.Kind);
    }

    [Fact]
    public void A_node_without_the_program_gets_no_task_no_data_and_no_copy()
    {
        Uninstall(1);
        Cluster.Run(Web(4, "data=shared copies=2"));

        Assert.Equal([0, 2, 2], Cluster.Spread());
        Assert.DoesNotContain(Id(1), Folder.Nodes);
        Assert.Equal("StandbyImpossible SharedFolderLacksProgram", Problems);
        var refusal = Cluster.Do(new MoveVolume("uploads", Id(1), 0) { At = Now });
        Assert.Contains("node host-1 lacks GlusterFS", refusal?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_task_that_only_a_node_without_the_program_may_run_waits_for_the_package()
    {
        Uninstall(3);
        Cluster.Run(Constrained(Web(1), "node.id==node-3"));
        Assert.Contains("no GlusterFS", Assert.Single(Cluster.Scene.Tasks).Status.Err, StringComparison.Ordinal);

        Describe(3, description => description);
        Cluster.Pass(6);

        Assert.Equal((Id(3), Id(3)), (Folder.Primary, Assert.Single(Serving).NodeId));
    }
}
