using Orchestrator.Manager.Images;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.Images;

public sealed class ImageReplicaTests : ImageScene
{
    private static readonly ServiceSpec Idle = Scene.Spec("app", 0);

    private OwnedVolume Volume => State.Volumes["data"];

    private bool CannotFailOver => OwnedVolumeApi.Describe(State, Volume, Cluster.Scene.Now).CannotFailOver;

    private int ReadyCopies => ImageHolders.Ready(State, State.Images[One]).Count();

    [Fact]
    public void A_built_image_is_on_two_nodes_while_a_service_or_its_history_names_it()
    {
        Build(One);
        Build(Two);
        Deploy(Idle, One);
        Update(Two);
        Assert.Equal([One, Two], Fetches.Select(fetch => fetch.Request.Image));
        Assert.All(State.Images.Values, image => Assert.Equal([Id(1), Fetches[0].Node], image.Holders));
        Assert.Empty(ImageHolders.OnlyOn(State, Id(1)));

        Cluster.Do(new RemoveService(Cluster.Named("app").Id) { At = Cluster.Scene.Now });
        Settle();
        Assert.Empty(State.Images);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("no space left")]
    public void An_image_that_is_deployed_again_after_its_removal_is_copied_at_once(string? firstFailure)
    {
        (Cluster, Fault) = (new(2), (_, _) => firstFailure);
        Build(One);
        Deploy(Idle, One);
        Cluster.Do(new RemoveService(Cluster.Named("app").Id) { At = Cluster.Scene.Now });
        Settle();

        Fault = (_, _) => null;
        Deploy(Idle, One);
        Assert.Equal((2, 2), (Fetches.Count, ReadyCopies));
    }

    [Fact]
    public void A_copy_of_an_old_version_that_has_given_way_is_made_again_only_when_the_version_returns()
    {
        var three = "app:3@sha256:" + new string('3', 64);
        Array.ForEach([One, Two, three], image => Build(image));
        Deploy(Idle, One);
        Update(Two);
        Update(three);
        Array.ForEach([One, Two], image => Disks.Remove((Fetches[0].Node, image)));
        Pass(130);
        Assert.Equal((1, 2), (ReadyCopies, State.Images[Two].Holders.Count));

        Update(One);
        Assert.Equal(2, ReadyCopies);
    }

    [Fact]
    public void A_single_node_has_the_only_copy_until_another_one_joins()
    {
        Cluster = new(1);
        Build(One);
        Deploy(Idle, One);
        Assert.Equal([One], ImageHolders.OnlyOn(State, Id(1)));
        Assert.Null(ImageProblems.DescribeSingleCopy(State, State.Images[One]));
        Cluster.Join(2);
        Settle();
        Assert.Equal(2, ReadyCopies);
    }

    [Fact]
    public void A_copy_that_is_lost_or_removed_is_made_again()
    {
        Build(One);
        Deploy(Idle, One);
        Cluster.Cut(Number(Fetches[0].Node));
        Settle();
        Assert.Equal(2, ReadyCopies);

        Disks.Remove((Id(1), One));
        Pass(61);
        Assert.Equal((Id(1), Fetches[1].Node), (Fetches[2].Node, Assert.Single(Fetches[2].Request.From!.Peers).Node));
    }

    [Fact]
    public void A_manager_that_becomes_ready_with_an_image_is_its_holder_at_once()
    {
        Cluster.Cut(1);
        Build(One, node: 2);
        Deploy(Scene.Spec("app", 3), One);
        Assert.DoesNotContain(Id(1), State.Images[One].Nodes);

        Build(One);
        Cluster.Heal(1);
        Settle();
        Assert.Contains(Id(1), State.Images[One].Holders);
    }

    [Fact]
    public void An_image_that_was_removed_everywhere_is_a_problem_until_it_is_loaded_again()
    {
        Build(One);
        Deploy(Idle, One);
        Disks.Clear();
        Pass(61);
        Assert.StartsWith("no node and no registry has", Assert.Single(ImageProblems.List(State)).Message, StringComparison.Ordinal);
        Build(One);
        Pass(61);
        Assert.Equal(2, ReadyCopies);
    }

    [Fact]
    public async Task A_copy_that_fails_is_a_problem_and_is_tried_on_a_few_nodes_with_growing_delays()
    {
        (Cluster, Fault) = (new(9), (_, _) => "the disk is full");
        Build(One);
        Deploy(Idle, One);
        var index = State.Index;
        Pass(100);
        Assert.Equal([4, 4, 4], Fetches.CountBy(fetch => fetch.Node).Select(node => node.Value));
        Assert.Equal(index, State.Index);
        Assert.Contains("(the disk is full)", Assert.Single(ImageProblems.List(State)).Message, StringComparison.Ordinal);
        Assert.Equal(
            ["app could not start a task: the image app:1@sha256:111111111111 is only on host-1, and in no registry"],
            await FailuresWithoutAsync(Id(1)));

        Fault = (_, _) => null;
        Pass(60);
        Assert.Equal((2, 0), (ReadyCopies, State.Images[One].Failures.Count));
        Assert.Empty(await FailuresWithoutAsync(Id(1)));
    }

    [Fact]
    public void Only_the_holders_are_called_in_a_large_cluster_and_a_new_leader_copies_nothing()
    {
        Cluster = new(2000);
        Build(One);
        Deploy(Idle, One);
        Cluster.Join(2001);
        Settle();
        Assert.Equal((1, 1), (Checks, Fetches.Count));
        Work = new();
        Settle();
        Assert.Equal((3, 1), (Checks, Fetches.Count));
    }

    [Fact]
    public void A_standby_gets_each_version_of_its_users_image_and_other_workers_may_not()
    {
        DeployDatabase();
        Update(Two);
        var standby = Assert.Single(Volume.Standbys);
        Assert.Equal([(standby, One), (standby, Two)], Fetches.Select(fetch => (fetch.Node, fetch.Request.Image)));
        Assert.Contains(ImageSourcePlan.Locate(State, new(One, standby))!.Peers, peer => peer.Node == Volume.Primary);
        Assert.Null(ImageSourcePlan.Locate(State, new("other:1", standby)));
        Assert.Null(ImageSourcePlan.Locate(State, new(One, State.Nodes.Keys.Except(Volume.Nodes).Last())));
    }

    [Fact]
    public async Task A_standby_without_the_image_is_a_problem_of_the_volume_until_a_new_login_comes()
    {
        Fault = (_, request) => request.Login is null ? "unauthorized" : null;
        DeployDatabase();
        Assert.True(CannotFailOver);
        Assert.Contains(
            VolumeProblems.List(State, Volume, Cluster.Scene.Now).Select(problem => problem.Line),
            problem => problem.Contains("orch service update --with-registry-auth app", StringComparison.Ordinal));
        Assert.Contains(
            await FailuresWithoutAsync(Volume.Primary), failure => failure.Contains("cannot get the image", StringComparison.Ordinal));

        Update(One, new() { Username = "ann", Password = "new" });
        Assert.Empty(VolumeProblems.List(State, Volume, Cluster.Scene.Now));
    }

    [Fact]
    public void A_standby_takes_over_only_when_it_has_got_the_image()
    {
        Fault = (_, _) => "unauthorized";
        DeployDatabase();
        var (primary, standby) = (Volume.Primary, Volume.Standbys[0]);
        Cluster.Cut(Number(primary));
        Cluster.Pass(60);
        Assert.Equal(primary, Volume.Primary);

        var waiting = State;
        Fault = (_, _) => null;
        Settle();
        Assert.Contains(new VolumeKey("data"), KeyPlan.Plan(waiting, State));
        Cluster.Pass(1);
        Assert.Equal(standby, Volume.Primary);
    }

    [Fact]
    public void A_new_version_that_no_node_can_get_does_not_prevent_a_failover()
    {
        Fault = (_, request) => request.Image == Two ? "not found" : null;
        DeployDatabase();
        Update(Two);
        Assert.NotNull(State.Images[Two].FailureOn(Volume.Standbys[0]));
        Assert.False(CannotFailOver);
    }

    private void DeployDatabase()
    {
        Deploy(Mounting(Scene.Spec("app"), "data", "volume", (VolumeLabels.Copies, "1")), One);
        var copy = new StandbyStatus { Node = Volume.Standbys[0], Epoch = Volume.Epoch, SnapshotTime = Cluster.Scene.Now };
        Cluster.Scene.Report(Volume, Volume.Status with { Standbys = [copy] });
    }

    private Task<IEnumerable<string>> FailuresWithoutAsync(NodeId node) => PredictAsync(node, WhatIfVerdict.Fails);
}
