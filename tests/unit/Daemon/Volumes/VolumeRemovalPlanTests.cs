using Orchestrator.Daemon.Volumes;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Daemon.Volumes;

/// <summary>The disks are one letter for each node: it has the name (y), has not (n), or does not respond (?).</summary>
public sealed class VolumeRemovalPlanTests : VolumeScene
{
    [Theory]
    [InlineData("data", "ynn", "node-1")]
    [InlineData("data", "yn?", "node-1")]
    [InlineData("data", "yyn", "conflict")]
    [InlineData("data", "?yn", "conflict")]
    [InlineData("old@replica", "nyn", "node-2")]
    [InlineData("old@replica", "nyy", "conflict")]
    [InlineData("old@replica", "ny?", "conflict")]
    [InlineData("cache", "nyn", "it is on host-2")]
    [InlineData("cache", "nn?", "host-3 did not respond")]
    [InlineData("cache", "nnn", null)]
    public void A_name_is_removed_only_where_it_can_mean_nothing_else(string name, string disks, string? expected)
    {
        Begin(VolumeDataMode.Follow);
        Do(new RemoveService(Running.ServiceId) { At = Scene.Now });
        var removal = Plan(name, disks);
        Assert.Equal(expected, removal.Node?.Value ?? (removal.IsConflict ? "conflict" : removal.Reason?.Split(':')[0]));
    }

    [Fact]
    public void The_volume_of_a_service_is_not_removed_by_its_name_alone()
    {
        Begin(VolumeDataMode.Follow);
        Assert.True(Plan("data", "ynn") is { Node: null, IsConflict: true });
    }

    private VolumeRemoval Plan(string name, string disks) => VolumeRemovalPlan.Plan(Scene.State, name,
    [
        .. disks.Select((disk, i) => new NodeStorage
        {
            NodeId = new($"node-{i + 1}"), Hostname = $"host-{i + 1}",
            Usage = disk == '?' ? null : new() { Volumes = [new() { Name = disk == 'y' ? name : "other" }] },
        }),
    ]);
}
