using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Standbys;

/// <summary>A node whose disk has failed is up, and neither stops nor starts a task.</summary>
public sealed class RevocationTests : FailoverScene
{
    private const int Rules = 11;
    private const string AllUses = "data-root,volumes,journal";

    private ServiceTask[] Web => [.. Scene.Tasks.Where(task => task is { ServiceName: "web", IsLive: true })];

    [Fact]
    public void The_loss_is_noted_in_a_later_entry_than_the_revocation_and_the_failover_waits_for_a_full_lease()
    {
        Deploy();
        Fail(First);
        Scene.Settle(Rules);
        Assert.Equal((Scene.Now, null, null), (Volume.LeaseRevokedAt, Volume.Loss, Log.Loss));
        Assert.Contains("because its disk has failed", Problems, StringComparison.Ordinal);
        Pass(17);
        Assert.Equal(First, Volume.Primary);
        Pass(4);
        Assert.Equal((Second, Second, null), (Volume.Primary, Log.Primary, Volume.LeaseRevokedAt));
        Assert.Equal(Second, Serving("db").Single(task => task.IsLive).NodeId);
    }

    [Fact]
    public void A_copy_is_as_old_as_it_was_when_the_disk_failed()
    {
        Deploy(log: "orch.copies=1,orch.failover.max_age=10s");
        var since = Scene.Now;
        Scene.Advance(35);
        Fail(First, since: since);
        Pass(25);
        Assert.Equal(Second, Volume.Primary);
    }

    [Theory]
    [InlineData("sent", 1)]
    [InlineData("down", 60)]
    [InlineData("never", 185)]
    public void A_failover_waits_for_a_last_copy_but_not_for_ever(string end, int seconds)
    {
        Deploy();
        Fail(First, lastCopyOf: "log");
        Pass(120);
        Assert.Equal((First, First), (Volume.Primary, Log.Primary));
        if (end == "sent")
            Fail(First, since: Scene.State.Nodes[First].Status.VolumeDiskFailedAt);
        if (end == "down")
            Scene.Do(new SetNodeState(First, NodeState.Down, "silent", Scene.Now) { At = Scene.Now, Rules = Rules });
        Pass(seconds);
        Assert.Equal((Second, Second), (Volume.Primary, Log.Primary));
    }

    [Fact]
    public void A_longer_failover_after_counts_for_a_disk_too()
    {
        Deploy(log: "orch.copies=1,orch.failover.after=2m");
        Fail(First);
        Pass(85);
        Assert.Equal(First, Volume.Primary);
        Pass(10);
        Assert.Equal(Second, Volume.Primary);
    }

    [Fact]
    public void A_manual_failover_keeps_the_lease_until_the_promotion()
    {
        Deploy("orch.copies=1,orch.failover=manual");
        Fail(First);
        Pass(60);
        Assert.Equal((null, null, First), (Volume.LeaseRevokedAt, Log.LeaseRevokedAt, Running.NodeId));
        Assert.Null(Scene.Do(new PromoteVolume("data", "new", null, null) { At = Scene.Now, Rules = Rules }).Outcome.Refusal);
        Pass(16);
        Assert.Equal(First, Volume.Primary);
        Pass(8);
        Assert.Equal((Second, Second), (Volume.Primary, Log.Primary));
        Assert.Equal(Second, Serving("db").Single(task => task.IsLive).NodeId);
    }

    [Fact]
    public void A_copy_on_a_node_that_is_no_standby_takes_over_only_after_the_standbys_leases()
    {
        Deploy("orch.copies=1,orch.failover=manual");
        Scene.Do(new SetNodeState(First, NodeState.Down, "silent", Scene.Now) { At = Scene.Now, Rules = Rules });
        Pass(60);
        Assert.Null(Scene.Do(new PromoteVolume("data", "new", Third, "data.old") { At = Scene.Now, Rules = Rules }).Outcome.Refusal);
        Pass(16);
        Assert.Equal(First, Volume.Primary);
        Assert.NotNull(Volume.LeaseRevokedAt);
        Pass(8);
        Assert.Equal((Third, null), (Volume.Primary, Volume.LeaseRevokedAt));
    }

    [Theory]
    [InlineData(0UL, false)]
    [InlineData(1UL, true)]
    public void A_restored_volume_has_lost_its_data_only_if_a_standby_has_copied_that(ulong copiedEpoch, bool hasLostData)
    {
        Deploy();
        var status = new VolumeStatus { Error = "missing", Standbys = [new() { Node = Second, Epoch = copiedEpoch }] };
        Assert.Equal(hasLostData, (Volume with { Origin = new() { Kind = VolumeOriginKind.Restore }, Status = status }).HasLostData);
    }

    [Fact]
    public void A_restore_leaves_a_failed_disk()
    {
        Deploy("orch.copies=1,orch.failover=manual");
        Fail(First);
        Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Scene.Now });
        Scene.Do(new RestoreVolume("data", "new", "latest", null, new() { To = "/b", Password = "password" })
        {
            At = Scene.Now, Rules = Rules,
        });
        Assert.NotNull(Volume.Reset);
    }

    [Fact]
    public void A_volume_without_a_standby_keeps_its_task_and_begins_no_move_when_that_ends()
    {
        Begin(VolumeDataMode.Follow);
        Fail(First);
        Pass(60);
        Assert.Equal((First, TaskState.Running), (Running.NodeId, Running.DesiredState));
        Scene.Report(Running, TaskState.Failed);
        Pass(60);
        Assert.Equal((First, null, null), (Volume.Primary, Volume.Move, Volume.LeaseRevokedAt));
    }

    [Fact]
    public void A_standby_with_a_failed_disk_does_not_take_over_and_is_replaced()
    {
        Deploy();
        Fail(Second);
        Pass(1);
        Assert.NotNull(FailoverRules.FindBlocker(Scene.State, Volume, Scene.Now));
        Scene.Advance(300);
        Pass(1);
        Assert.Contains(Third, Volume.Standbys);
    }

    [Theory]
    [InlineData("journal", Rules)]
    [InlineData(AllUses, 10)]
    public void The_disk_of_the_journal_or_the_rules_of_an_older_manager_revoke_nothing(string uses, int rules)
    {
        Deploy();
        Fail(First, uses, rules);
        Pass(60);
        Assert.Equal((First, First), (Volume.Primary, Running.NodeId));
    }

    [Theory]
    [InlineData(AllUses, null, true)]
    [InlineData(AllUses, "stop-first", false)]
    [InlineData("volumes", null, false)]
    public void A_task_without_data_leaves_if_its_replacement_may_run_beside_it(string uses, string? order, bool leaves)
    {
        Scene.Create(Scene.Spec("web") with { UpdateConfig = new() { Order = order } });
        Run();
        Fail(First, uses);
        Pass(30);
        Assert.Equal((leaves, true), (Web.Single().NodeId != First, Web.Single().IsServing));
    }

    [Fact]
    public void A_restart_does_not_wait_for_the_task_that_has_left()
    {
        Scene.Create(Scene.Spec("web"));
        Run();
        Fail(First);
        Pass(30);
        Scene.Report(Web.Single(), TaskState.Failed);
        Pass(30);
        Assert.True(Web.Single().IsServing);
    }

    [Fact]
    public void A_task_that_no_other_node_may_run_stays()
    {
        var spec = Scene.Spec("web");
        Scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.id==node-1"] } } });
        Run();
        var task = Web.Single();
        Fail(First);
        Pass(600);
        Assert.Equal(task, Web.Single());
    }

    private void Fail(NodeId node, string uses = AllUses, int rules = Rules, DateTimeOffset? since = null, string? lastCopyOf = null) =>
        Scene.Do(new RegisterNode(node, Scene.State.Nodes[node].Description!, "")
        {
            At = Scene.Now, Rules = rules,
            Conditions =
            [
                new() { Type = ConditionTypes.DiskFailed, Subject = uses, Since = since ?? Scene.Now },
                .. lastCopyOf is null ? [] : new NodeCondition[] { new() { Type = ConditionTypes.LastCopyPending, Subject = lastCopyOf } },
            ],
        });

    private void Pass(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            Scene.Advance(1);
            Scene.Settle(Rules);
            Scene.Obey(Second);
            Scene.Obey(Third);
        }
    }
}
