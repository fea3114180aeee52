using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Worker.Agent;
using Orchestrator.Worker.Agent.Volumes.Csi;
using static Orchestrator.Tests.Unit.Worker.Engine.Containers.FakeHost;
using static Orchestrator.Tests.Unit.Worker.Volumes.Csi.CsiHost;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Csi;

/// <summary>The mounts of a node, and its confirmation that a volume has left it.</summary>
public sealed class ClusterVolumeAgentTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_volume_that_the_plugin_claims_to_have_published_is_not_used_without_a_mount()
    {
        await using var host = await CsiHost.StartAsync();
        host.Plugin.Mount = (_, _) => Task.CompletedTask;
        var failure = await Assert.ThrowsAsync<CsiException>(() => host.OpenMounts().MountAsync(Assignment(PublishState.Published), Stop));
        Assert.Contains("nothing is mounted", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_is_not_given_to_a_task_as_a_device_although_a_block_volume_was_asked_for()
    {
        await using var host = await CsiHost.StartAsync();
        var (mounts, block) = (host.OpenMounts(), Data with { Spec = new() { AccessMode = new() { BlockVolume = new() } } });
        await mounts.MountAsync(Assignment(PublishState.Published) with { Volume = block }, Stop);
        Assert.False(mounts.All[Data.Id].IsDevice);
    }

    [Fact]
    public async Task A_mount_of_an_earlier_publication_is_undone_before_the_next_one()
    {
        await using var host = await CsiHost.StartAsync();
        var mounts = host.OpenMounts();
        await mounts.MountAsync(Assignment(PublishState.Published), Stop);
        await mounts.MountAsync(Assignment(PublishState.Published, 2), Stop);
        Assert.Equal(
            ["NodeStageVolume", "NodePublishVolume", "NodeUnpublishVolume", "NodeUnstageVolume", "NodeStageVolume", "NodePublishVolume"],
            host.Plugin.Calls);
        Assert.DoesNotContain("hunter2", host.ReadRecords(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db.1", "container db.1 still uses it", false)]
    [InlineData(null, "is still mounted after NodeUnpublishVolume", false)]
    [InlineData(null, "is still mounted after NodeUnpublishVolume", true)]
    public async Task A_new_daemon_confirms_only_when_the_mount_of_the_former_one_is_gone(string? user, string reason, bool isDamaged)
    {
        await using var host = await CsiHost.StartAsync();
        await host.OpenMounts().MountAsync(Assignment(PublishState.Published), Stop);
        if (isDamaged)
            host.DamageRecords();
        host.User = user;
        host.Plugin.Faults["NodeUnpublishVolume"] = () => Task.CompletedTask;
        var manager = new FakeManager();
        var agent = new ClusterVolumeAgent(host.OpenMounts(), _ => false, host.Conditions, new(TimeProvider.System, NullLogger.Instance));
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var running = agent.RunAsync(manager, new NodeId("node"), ends.Token);

        agent.Use(new()
        {
            SessionId = "s", Sequence = 1, Complete = true,
            ClusterVolumes = new() { Volumes = [Assignment(PublishState.PendingNodeUnpublish)] },
        });
        await UntilAsync(() => !manager.Unpublished.IsEmpty, "the node reports");
        Assert.All(manager.Unpublished, report => Assert.Contains(reason, report.Error, StringComparison.Ordinal));
        Assert.Equal(ConditionTypes.VolumeStillMounted, Assert.Single(host.Conditions.Current).Type);

        host.Plugin.Faults.Clear();
        host.User = null;
        await UntilAsync(() => manager.Unpublished.Any(report => report.Error is null), "the node confirms");
        Assert.Empty(host.Mounted);
        Assert.Empty(host.Conditions.Current);
        await ends.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
