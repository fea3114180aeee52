using Orchestrator.Daemon.Volumes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Daemon.Volumes;

public sealed class VolumeCopyPlanTests : VolumeScene
{
    /// <summary>The disks are one letter for each node: it has the name (y), has not (n), or does not respond (?).</summary>
    [Theory]
    [InlineData("ny?", "node-2")]
    [InlineData("nnn", null)]
    [InlineData("nn?", "host-3 did not respond, and may have volume data: name a node with --node")]
    [InlineData("yny", "host-1, host-3 each have a volume data: name one with --node")]
    public void A_volume_without_a_record_is_used_only_where_no_other_can_be_meant(string disks, string? expected)
    {
        var holder = VolumeCopyPlan.Search("data",
        [
            .. disks.Select((disk, i) => new NodeStorage
            {
                NodeId = new($"node-{i + 1}"), Hostname = $"host-{i + 1}",
                Usage = disk switch
                {
                    'y' => new() { Volumes = [new() { Name = "data" }] },
                    'n' => new() { Volumes = [new() { Name = "data@replica" }] },
                    _ => null,
                },
            }),
        ]);
        Assert.Equal(expected, holder.Node?.Value ?? holder.Refusal);
    }

    [Fact]
    public void A_volume_that_moves_is_read_on_its_primary_and_not_written()
    {
        Begin(VolumeDataMode.Follow);
        var moving = Scene.State.Volumes["data"] with { Move = new() { Number = 1, Target = new("node-2") } };
        Assert.Equal(new VolumeHolder(moving.Primary), VolumeCopyPlan.FindPrimary(Scene.State, moving, writes: false));
        Assert.Null(VolumeCopyPlan.FindPrimary(Scene.State, moving, writes: true).Node);
    }
}
