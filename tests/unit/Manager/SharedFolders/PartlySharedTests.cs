using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.SharedFolders.Changes;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.SharedFolders;

/// <summary>The services <c>web</c> and <c>other</c> mount one volume, and change its key one after another.</summary>
public sealed class PartlySharedTests : SharedFolderScene
{
    [Theory]
    [InlineData("", Shared)]
    [InlineData("copies=1", Copied)]
    [InlineData("data=follow copies=1", Shared)]
    public void Two_services_get_and_lose_the_key_in_turn_and_the_first_change_warns(string plain, string shared)
    {
        Cluster.Run(Web(3, plain), Web(3, plain, "other"));
        var data = (Folder.Id, Folder.Epoch, Folder.Primary);

        Assert.Contains("a shared folder for web, but not for other", Change(Web(3, shared)), StringComparison.Ordinal);
        Assert.Equal([3, 0, 0], Cluster.Spread("other"));
        Assert.Equal(("", "1 2 3"), (Change(Web(3, shared, "other")), Clients));
        Assert.Contains("a shared folder for other, but not for web", Change(Web(3, plain)), StringComparison.Ordinal);
        Assert.Equal("", Change(Web(3, plain, "other")));

        Assert.Equal([6, 0, 0], Cluster.Spread());
        Assert.Equal((data, null, ""), ((Folder.Id, Folder.Epoch, Folder.Primary), Folder.Share, Problems));
    }

    [Fact]
    public void Replicas_without_the_key_stay_with_the_data_in_spite_of_a_preference_and_follow_it_in_a_drain()
    {
        Placement preference = new() { Preferences = [new() { Spread = new() { SpreadDescriptor = "node.id" } }] };
        Cluster.Run(Web(1, ""));
        Cluster.Run(PlacementScene.Placed(Web(3, "", "other"), preference));
        Assert.DoesNotContain("its own volume", Change(Web(1)), StringComparison.Ordinal);

        Drain(1);

        Assert.Equal((VolumeOriginKind.Move, 4, ""), (Folder.Origin.Kind, Serving.Count, Problems));
        Assert.All(Serving.Where(task => task.ServiceName == "other"), task => Assert.Equal(Folder.Primary, task.NodeId));
    }

    [Fact]
    public void A_task_with_a_volume_of_its_own_keeps_it_and_does_not_take_the_record_of_a_shared_folder()
    {
        Cluster.Run(Constrained(Web(1, "data=local"), "node.id==node-1"));
        Cluster.Run(Constrained(Web(1, "data=local", "other"), "node.id==node-2"));
        var data = (Folder.Epoch, Folder.Primary);

        Change(Web(3));
        Update(Scene.WithImage(Web(1, "data=local", "other"), "other:2"));

        Assert.Equal((data, 4), ((Folder.Epoch, Folder.Primary), Serving.Count));
        Assert.Equal([0, 1, 0], Cluster.Spread("other"));
    }

    /// <summary>Returns the texts of the plans' findings.</summary>
    private string Change(ServiceSpec spec)
    {
        var (before, after) = (Cluster.State, CommandApplier.DryRun(Cluster.State, UpdateTo(spec)).State);
        var findings = new SplitVolumePlan(before, after, UpdateTo(spec)).List([]).Concat(PartlySharedPlan.List(before, after)).ToList();
        Assert.DoesNotContain(findings, finding => finding.Refuses);
        Update(spec);
        return string.Join('\n', findings.Select(finding => finding.Text));
    }
}
