using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.SharedFolders;

/// <summary>The primary of a shared folder changes, and the tasks on the other nodes go on.</summary>
public sealed class SharedFolderMoveTests : SharedFolderScene
{
    [Fact]
    public void A_drain_moves_the_volume_and_replaces_only_the_tasks_of_its_node()
    {
        Cluster.Run(Web(6));
        var others = ServingBeside(1);

        Drain(1);

        Assert.Equal((VolumeOriginKind.Move, "2 3", 6), (Folder.Origin.Kind, Clients, Serving.Count));
        AssertStillServing(others);
    }

    [Fact]
    public void A_requested_move_replaces_no_task()
    {
        Cluster.Run(Web(3));
        var tasks = Serving.ConvertAll(task => task.Id);

        Do(new MoveVolume("uploads", Id(3), 0) { At = Now });

        Assert.Equal(Id(3), Folder.Primary);
        Assert.Equal(tasks, Cluster.Scene.Tasks.Select(task => task.Id));
    }

    [Fact]
    public void The_data_leaves_a_node_that_no_service_may_run_on()
    {
        Cluster.Run(Web(2), Web(1, name: "other"));

        Update(Constrained(Web(2), "node.id==node-3"));
        Assert.Equal(Id(1), Folder.Primary);
        Update(Constrained(Web(1, name: "other"), "node.id==node-3"));

        Assert.Equal(Id(3), Folder.Primary);
    }

    [Fact]
    public void A_folder_that_cannot_leave_a_drained_node_is_a_problem()
    {
        Cluster.Run(Constrained(Web(1), "node.id==node-1"));

        Drain(1);

        Assert.Equal("VolumeHoldsTasks", Problems);
    }

    [Fact]
    public void A_standby_takes_over_after_the_lease_and_no_task_of_another_node_is_replaced()
    {
        Cluster.Run(Web(6, Copied));
        var (others, standby) = (ServingBeside(1), Folder.Standbys.Single());

        Cluster.Cut(1);
        Cluster.Pass(15);
        Assert.Equal(Id(1), Folder.Primary);
        Cluster.Pass(60);

        Assert.Equal((standby, VolumeOriginKind.Failover, 6), (Folder.Primary, Folder.Origin.Kind, ServingBeside(1).Count));
        AssertStillServing(others);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_folder_leaves_a_full_disk_only_if_a_writer_keeps_failing(bool fails)
    {
        Cluster.Run(Web(3, Copied));
        var standby = Folder.Standbys.Single();
        var full = new NodeCondition { Type = ConditionTypes.DiskFull, Subject = "/data", Since = Now };
        Cluster.Fault = task => fails && Folder.Primary == Id(1) && task.Status.State == TaskState.Running ? TaskState.Failed : null;

        Do(new RegisterNode(Id(1), Scene.NodeOf(1).Description!, "") { At = Now, Conditions = [full] }, seconds: 120);

        Assert.Equal(fails ? standby : Id(1), Folder.Primary);
    }

    [Fact]
    public void A_final_copy_that_fails_gives_the_server_back_before_the_locks_end()
    {
        Cluster.Run(Web(3));
        Do(new MoveVolume("uploads", Id(3), 0) { At = Now }, seconds: 0);
        var failed = new MoveProgress { Number = Folder.Move!.Number, IsCaughtUp = true };
        Cluster.Scene.Report(Folder, Folder.Status with { Move = failed });
        Cluster.Pass(0);
        Assert.True(Folder.Move!.IsFinal);

        Cluster.Scene.Report(Folder, Folder.Status with { Move = failed with { Error = "no space" } });
        Cluster.Pass(0);
        Cluster.Scene.Advance(3);
        Cluster.Pass(0);

        Assert.Equal((Id(1), false), (Folder.Primary, Folder.Move!.IsFinal));
    }

    [Fact]
    public void Without_a_standby_new_tasks_wait_for_the_lost_primary()
    {
        Cluster.Run(Web(3));
        var others = ServingBeside(1);

        Cluster.Cut(1);
        Cluster.Pass(60);
        Assert.Equal("VolumeNodeLost", Problems);
        Assert.Equal(others, ServingBeside(1));
        Cluster.Heal(1);
        Cluster.Pass(10);

        Assert.Equal((Id(1), 3), (Folder.Primary, Serving.Count));
    }

    [Fact]
    public void A_standby_that_could_not_take_over_is_a_problem_before_the_loss()
    {
        Cluster.Run(Web(3, Copied));

        Cluster.SetNode(2, spec => spec with { Availability = NodeAvailability.Pause });

        Assert.Equal((Id(2), "VolumeCannotFailOver"), (Folder.Standbys.Single(), Problems));
    }

    [Fact]
    public void A_restore_waits_until_the_server_has_stopped_and_replaces_no_task()
    {
        Cluster.Run(Web(3));
        Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Now });
        Do(new RestoreVolume("uploads", "new", "latest", null, new() { To = "/backups", Password = "password" }) { At = Now });
        var download = Folder.Restore! with { IsDownloaded = true };
        NodeVolumeReport report = new(Id(1), new() { Name = "uploads", Id = Folder.Id, Epoch = 1, Restore = download });

        AssertAwaitsServer(new ReportVolumes([report]) { At = Now }, VolumeOriginKind.Restore);
    }

    [Fact]
    public void The_promotion_of_a_kept_copy_waits_until_the_server_has_stopped()
    {
        Cluster.Run(Web(3));
        Do(new MoveVolume("uploads", Id(2), 0) { At = Now });
        var kept = Folder.FormerCopies.Single() with { KeptAs = "uploads.moved-1" };
        Do(new ReportVolumes([new(Id(1), new() { Name = "uploads", Id = Folder.Id, Epoch = 2, FormerCopies = [kept] })]) { At = Now });

        AssertAwaitsServer(new PromoteVolume("uploads", "new", Id(1), kept.KeptAs) { At = Now }, VolumeOriginKind.Failover);
    }

    [Theory]
    [InlineData(3UL, Copied, WhatIfVolumeOutcome.Failover, WhatIfVerdict.Survives)]
    [InlineData(0UL, Copied, WhatIfVolumeOutcome.Failover, WhatIfVerdict.Survives)]
    [InlineData(3UL, Shared, WhatIfVolumeOutcome.Away, WhatIfVerdict.Fails)]
    public async Task The_loss_of_the_primary_is_predicted_also_if_it_runs_no_task(
        ulong replicas, string settings, WhatIfVolumeOutcome outcome, WhatIfVerdict verdict)
    {
        Cluster.Run(Web(replicas, settings));

        var report = await PredictAsync(new() { Lost = [Id(1)] });

        Assert.Equal((outcome, verdict), (Assert.Single(report.Volumes).Outcome, report.Verdict));
    }

    [Fact]
    public async Task The_prediction_for_a_drain_is_a_move_and_the_loss_of_a_client_costs_no_data()
    {
        Cluster.Run(Web(3));

        var (drained, lost) = (await PredictAsync(new() { Drained = [Id(1)] }), await PredictAsync(new() { Lost = [Id(2)] }));

        Assert.Equal((WhatIfVolumeOutcome.Moves, 1), (Assert.Single(drained.Volumes).Outcome, drained.Tasks.Count));
        Assert.Equal((WhatIfVerdict.Survives, WhatIfVerdict.Survives, 0), (drained.Verdict, lost.Verdict, lost.Volumes.Count));
    }

    private void AssertAwaitsServer(Command reset, VolumeOriginKind origin)
    {
        var (epoch, tasks) = (Folder.Epoch, Serving.ConvertAll(task => task.Id));
        Cluster.ServersHang = true;
        Do(reset, seconds: 60);
        Assert.Equal((epoch, true), (Folder.Epoch, Folder.Reset is not null));

        Cluster.ServersHang = false;
        Cluster.Pass(5);

        Assert.Equal((epoch + 1, origin, false), (Folder.Epoch, Folder.Origin.Kind, Folder.Status.IsServerStopped));
        AssertStillServing(tasks);
    }

    private Task<WhatIfReport> PredictAsync(WhatIfScenario scenario)
    {
        ManagersView managers =
            new(Id(1), Id(1), [.. Enumerable.Range(1, 3).Select(n => new ManagerMember(new((ulong)n), Id(n), true, true))]);
        var copy = new VirtualCluster(Cluster.State, Now, Cluster.Scene.Ids);
        return WhatIfRun.PredictAsync(copy, scenario, managers, TestContext.Current.CancellationToken);
    }
}
