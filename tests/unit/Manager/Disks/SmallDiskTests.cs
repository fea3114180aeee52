using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Standbys;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Disks;

/// <summary>The copy of <c>data</c> needs 300 MiB and 1,000 inodes.</summary>
public sealed class SmallDiskTests : FailoverScene
{
    private static readonly StandbySpace Needs = new(300 << 20, 1000);

    [Fact]
    public void A_standby_leaves_a_disk_that_is_too_small_when_the_new_one_has_its_copy()
    {
        Deploy();
        Offer(Third, mebibytes: 500);
        Refuse(Second);
        Assert.Equal([Second, Third, Second, Third], [.. Volume.Standbys, .. Log.Standbys]);
        Assert.NotNull(Volume.CopyOn(Second));

        CopyTo(Third);
        Assert.Equal([Third, Third], [.. Volume.Standbys, .. Log.Standbys]);
        Offer(Second, mebibytes: 5000);
        Assert.Equal([Third], Volume.Standbys);
    }

    [Theory, InlineData(310, 100_000), InlineData(5000, 1000)]
    public void A_standby_stays_with_its_problem_until_another_node_has_the_bytes_and_the_inodes(long mebibytes, long inodes)
    {
        Deploy();
        Offer(Third, mebibytes, inodes);
        Refuse(Second);
        Assert.Equal([Second], Volume.Standbys);
        Assert.Contains("the disk is full", Problems, StringComparison.Ordinal);

        Offer(Third, mebibytes: 500);
        Assert.Equal([Second, Third], Volume.Standbys);
    }

    [Fact]
    public void A_standby_does_not_leave_for_a_node_whose_space_is_unknown()
    {
        Deploy();
        Refuse(Second);
        Assert.Equal([Second], Volume.Standbys);
    }

    [Fact]
    public void A_replacement_goes_on_when_a_later_copy_fits_the_old_disk()
    {
        Deploy();
        Offer(Third, mebibytes: 500);
        Refuse(Second);
        CopyTo(Second);
        Assert.Equal([Second, Third], Volume.Standbys);
        CopyTo(Third);
        Assert.Equal([Third], Volume.Standbys);
    }

    [Fact]
    public void A_replacement_that_does_not_fit_either_is_not_tried_again_and_the_last_copy_stays()
    {
        Deploy();
        Offer(Third, mebibytes: 500);
        Refuse(Second);
        Refuse(Third);
        Run(seconds: 600);
        Assert.Equal([Second, Third], Volume.Standbys);
        Assert.Empty(Volume.FormerCopies);

        CopyTo(Second);
        Assert.Equal([Second, Second], [.. Volume.Standbys, .. Log.Standbys]);
    }

    [Theory, InlineData(500, "node-3"), InlineData(100, "node-2")]
    public void A_new_standby_avoids_a_disk_that_is_too_small_if_another_is_not(long third, string expected)
    {
        Begin(VolumeDataMode.Follow);
        Scene.Report(Volume, Volume.Status with { SizeBytes = Needs.Bytes });
        Offer(Second, mebibytes: 200);
        Offer(Third, third);
        var options = new VolumeOptions { Labels = new Dictionary<string, string> { [VolumeLabels.Copies] = "1" } };
        var db = Scene.State.Services[Running.ServiceId];
        Do(new UpdateService(db.Id, db.Version.Index, VolumeAffinityTests.WithMount(
            Scene.Spec("db"), new() { Type = "volume", Source = "data", Target = "/d", VolumeOptions = options })) { At = Scene.Now });
        Assert.Equal([new(expected)], Volume.Standbys);
    }

    private void Offer(NodeId node, long mebibytes, long inodes = 100_000) =>
        Do(new RecordMeasurements { At = Scene.Now, Nodes = [new(node, 1L << 30, mebibytes << 20, inodes)] });

    private void Refuse(NodeId node)
    {
        var status = (Volume.CopyOn(node) ?? new() { Node = node }) with { Error = "the disk is full", Needs = Needs };
        Scene.Report(Volume, Volume.Status with { Standbys = [status] });
        Run();
    }

    private void CopyTo(NodeId node)
    {
        foreach (var volume in (OwnedVolume[])[Volume, Log])
            Scene.Report(volume, volume.Status with { Standbys = [new() { Node = node, Epoch = volume.Epoch, SnapshotTime = Scene.Now }] });
        Run();
    }
}
