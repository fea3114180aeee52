using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

public sealed class EpochAdoptionTests : VolumeScene
{
    private VolumeEpoch Moved =>
        VolumeEpoch.From(Volume) with { Epoch = 2, Primary = Third, Origin = new() { Kind = VolumeOriginKind.Move } };

    [Theory]
    [InlineData("node-1")]
    [InlineData("node-3")]
    public void The_task_goes_to_the_data_of_a_later_epoch_whichever_node_reports_it(string node)
    {
        Begin(VolumeDataMode.Follow);
        Do(new AdoptVolumeEpochs(new(node), [Moved]) { At = Scene.Now });
        Assert.Equal((2UL, Third, ""), (Volume.Epoch, Running.NodeId, Problems));
    }

    [Fact]
    public void A_second_primary_of_the_same_epoch_is_listed_as_diverged()
    {
        Begin(VolumeDataMode.Follow);
        Do(new AdoptVolumeEpochs(Third, [Moved with { Epoch = 1 }]) { At = Scene.Now });
        Assert.Equal(First, Running.NodeId);
        Assert.Contains("node host-3 has an old copy", Problems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_agrees_or_lacks_the_records_id_changes_nothing()
    {
        Begin(VolumeDataMode.Follow);
        VolumeEpoch[] reports = [VolumeEpoch.From(Volume), Moved with { Id = "guessed" }, Moved with { Epoch = ulong.MaxValue }];
        Assert.All(reports, known => Assert.Null(EpochAdoption.Merge(Scene.State, First, known)));
    }
}
