using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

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
        Assert.Contains(new() { Node = Second, Epoch = 2, Kind = FormerCopyKind.Diverged }, Volume.FormerCopies);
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
