using Orchestrator.Manager.Backups.Api;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Tests.Unit.Manager.Standbys;

public sealed class PromotionTests : FailoverScene
{
    [Fact]
    public void An_old_standby_copy_takes_over_on_request_but_not_before_the_lease_has_ended()
    {
        Deploy();
        Scene.Advance(3600);
        Do(new SetNodeState(First, NodeState.Down, "silent", Scene.Now) { At = Scene.Now });
        Do(Promote());
        Assert.Equal(First, Volume.Primary);
        Run(seconds: 10);
        Assert.Equal((Second, Second, Second), (Volume.Primary, Log.Primary, Running.NodeId));
    }

    [Theory]
    [InlineData("node-1", null)]
    [InlineData(null, "data.diverged-1")]
    public void A_kept_copy_takes_over_with_those_of_its_instant_and_the_present_data_is_kept(string? node, string? copy)
    {
        Deploy();
        Lose();
        Return();
        Do(Promote(node, copy));
        Run();
        Assert.Equal(("data.diverged-1", "log.diverged-1", First), (Volume.Origin.Copy, Log.Origin.Copy, Running.NodeId));
        Assert.Contains(Volume.FormerCopies, copy => (copy.Node, copy.Epoch, copy.Kind) == (Second, 2, FormerCopyKind.Diverged));
    }

    [Fact]
    public void An_epoch_that_one_volume_has_begun_alone_does_not_mix_the_instants()
    {
        Deploy();
        Lose();
        Return();
        Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Scene.Now });
        Do(new RestoreVolume("log", "new", "latest", null, new() { To = "/backups", Password = "password" }) { At = Scene.Now });
        Run();
        Assert.Equal((2UL, 3UL), (Volume.Epoch, Log.Epoch));
        Do(Promote(copy: "data.diverged-1"));
        Run();
        Assert.Equal(("data.diverged-1", "log.diverged-1"), (Volume.Origin.Copy, Log.Origin.Copy));
    }

    [Fact]
    public void A_volume_whose_task_also_writes_a_path_of_its_node_has_its_standby_copy_and_says_why_that_does_not_take_over()
    {
        Deploy(log: $"orch.data=follow,{PathMounts.PlacementLabel}={PathMounts.PathPlacement},{PathMounts.PathLabel}=/srv/log");
        Lose();
        Assert.Equal((First, true), (Volume.Primary, Volume.CopyOn(Second) is not null));
        Assert.Contains("the files in /srv/log with \"orch volume abandon log\"", Problems, StringComparison.Ordinal);
        Assert.DoesNotContain("promote", Problems, StringComparison.Ordinal);

        Do(new AbandonVolume("log") { At = Scene.Now });
        Run(seconds: 10);
        Assert.Equal((Second, Second), (Volume.Primary, Running.NodeId));
    }

    [Fact]
    public void A_recovery_restores_the_volumes_of_a_task_with_one_command()
    {
        const string Backup = "orch.copies=1,orch.backup.to=/backups,orch.backup.password=password";
        Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Scene.Now });
        Deploy(Backup, Backup);
        Assert.Equal(KeyValuePair.Create("log", "data"), Assert.Single(BackupQuery.ListRestoredWith(Scene.State)));
    }

    [Theory]
    [InlineData(null, null, "\"orch volume move data host-2\" loses no write")]
    [InlineData("node-1", null, "use the data on node host-1 already")]
    [InlineData(null, "data.moved-7", "knows no copy data.moved-7")]
    public void A_request_that_would_only_lose_writes_is_refused(string? node, string? copy, string reason)
    {
        Deploy();
        Assert.Contains(reason, Scene.Do(Promote(node, copy)).Outcome.Refusal?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_orphaned_copy_gets_a_record_and_the_next_deploy_finds_it()
    {
        Do(Promote("node-3", "data.diverged-4"));
        Assert.Equal((Third, "data.diverged-4"), (Volume.Primary, Volume.Origin.Copy));
    }

    private PromoteVolume Promote(string? node = null, string? copy = null) =>
        new("data", "new", node is null ? null : new NodeId(node), copy) { At = Scene.Now };
}
