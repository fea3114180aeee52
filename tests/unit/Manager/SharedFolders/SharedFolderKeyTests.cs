using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.SharedFolders;

/// <summary>A volume with data gets <c>data: shared</c>, and loses it again.</summary>
public sealed class SharedFolderKeyTests : SharedFolderScene
{
    [Theory]
    [InlineData("stop-first")]
    [InlineData("start-first")]
    public void The_replicas_leave_the_data_with_the_key_and_return_without_it(string order)
    {
        var update = new UpdateConfig { Parallelism = 1, Order = order };
        Cluster.Run(Web(3, "") with { UpdateConfig = update });
        var data = (Folder.Id, Folder.Epoch, Folder.Primary);

        Update(Web(3) with { UpdateConfig = update });
        Assert.Equal(("1 2 3", 0), (Clients, Folder.Users.Count));
        Update(Web(3, "") with { UpdateConfig = update });

        Assert.Equal([3, 0, 0], Cluster.Spread());
        Assert.Equal((data, null, 3, ""), ((Folder.Id, Folder.Epoch, Folder.Primary), Folder.Share, Folder.Users.Count, Problems));
        Assert.InRange(Cluster.MinServing("web"), 2, 3);
    }

    [Fact]
    public void Replicas_that_began_with_the_key_go_to_the_primary_of_that_time()
    {
        Cluster.Run(Web(3));
        Do(new MoveVolume("uploads", Id(3), 0) { At = Now });

        Update(Web(3, ""));

        Assert.Equal([0, 0, 3], Cluster.Spread());
        Assert.Equal((Id(3), 3, 2UL), (Folder.Primary, Folder.Users.Count, Folder.Epoch));
    }

    [Theory]
    [InlineData("", 3)]
    [InlineData("", 0)]
    [InlineData("data=local", 3)]
    public void Replicas_that_lose_the_key_go_to_the_data_and_not_to_the_nodes_that_they_had_before_it(string first, ulong replicas)
    {
        Cluster.Run(Web(3, first));
        Update(Web(3));
        Do(new MoveVolume("uploads", Id(3), 0) { At = Now });
        Update(Web(replicas));

        Update(Web(replicas, ""));
        Update(Web(3, ""));

        Assert.Equal([0, 0, 3], Cluster.Spread());
    }

    [Fact]
    public void The_data_of_a_node_without_the_program_moves_when_it_gets_the_key()
    {
        Uninstall(1);
        Cluster.Run(Web(2, ""));

        Update(Web(2));

        Assert.Equal((VolumeOriginKind.Move, "2 3", 2), (Folder.Origin.Kind, Clients, Serving.Count));
    }

    [Fact]
    public void One_replica_returns_to_the_data_also_where_volumes_stay_on_their_nodes()
    {
        Do(new UpdateSwarm(Cluster.State.Swarm!.Version.Index, new() { Orchestration = new() { VolumeData = VolumeDataMode.Local } })
        {
            At = Now,
        });
        Cluster.Run(Web(1));
        Do(new MoveVolume("uploads", Id(3), 0) { At = Now });

        Update(Web(1, ""));

        Assert.Equal((Id(3), Id(3)), (Folder.Primary, Assert.Single(Serving).NodeId));
    }

    [Fact]
    public void A_former_version_that_restarts_in_a_paused_update_still_gets_its_folder()
    {
        Cluster.Run(Web(2) with { UpdateConfig = new() { Parallelism = 1 } });
        Cluster.Fault = task => SharedFolderMounts.AreMountedBy(task.Spec) ? null : TaskState.Rejected;
        Update(Web(2, "") with { UpdateConfig = new() { Parallelism = 1 } });
        var former = Serving.Count;

        Serving.ForEach(task => Cluster.Scene.Report(task, TaskState.Failed));
        Cluster.Pass(60);

        Assert.InRange(former, 1, 2);
        Assert.Equal(former, Serving.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_key_is_not_removed_from_a_service_that_is_spread(bool isGlobal)
    {
        ServiceSpec Spread(string settings) => isGlobal
            ? Web(0, settings) with { Mode = new() { Global = new() } }
            : PlacementScene.Placed(Web(3, settings), new() { MaxReplicas = 1 });
        Cluster.Run(Spread(Shared));

        var finding = Assert.Single(Judge(Spread("")));

        Assert.True(finding.Refuses);
        Assert.Empty(Judge(isGlobal ? Spread(Copied) : Web(3, "")));
    }

    [Theory]
    [InlineData("", Shared, 3, 0)]
    [InlineData(Shared, "", 1, 0)]
    [InlineData("copies=1", Copied, 3, 1)]
    [InlineData(Copied, "copies=1", 1, 1)]
    public void The_rollback_of_a_service_takes_the_key_back(string first, string second, int nodes, int copies)
    {
        Cluster.Run(Web(3, first));
        Update(Web(3, second));
        Assert.Equal(nodes, Cluster.Spread().Count(count => count > 0));

        Do(UpdateTo(Web(3, second)) with { Rollback = true }, seconds: 60);

        Assert.Equal((4 - nodes, 3), (Cluster.Spread().Count(count => count > 0), Serving.Count));
        Assert.Equal((nodes == 1, copies, 1UL), (Folder.Share is not null, Folder.Standbys.Count, Folder.Epoch));
    }

    private List<MountFinding> Judge(ServiceSpec spec) =>
        [.. new SplitVolumePlan(Cluster.State, CommandApplier.DryRun(Cluster.State, UpdateTo(spec)).State, UpdateTo(spec)).List([])];
}
