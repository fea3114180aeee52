using Orchestrator.Linux;
using Orchestrator.Worker.Disks;

namespace Orchestrator.Tests.Unit.Worker.Disks;

public sealed class DiskMeterTests : IDisposable
{
    private readonly string root = Mounts.RealPath(Directory.CreateTempSubdirectory().FullName);

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void Empty_files_count_against_a_quota()
    {
        foreach (var number in Enumerable.Range(0, 100))
            File.WriteAllBytes($"{root}/{number}", []);
        var meter = new DiskMeter(root, CancellationToken.None);
        Assert.Equal(101 * 4096, meter.Measure(root).Footprint);
        Assert.Equal(101, meter.Measure(root).Inodes); // a second writer gets the same figure
    }

    [Theory]
    [InlineData("data", "data")]
    [InlineData("link/../data/.", "data")]
    [InlineData("link", "data")]
    [InlineData("nfs/share", null)]
    [InlineData("into-nfs", null)]
    [InlineData("twin", null)]
    [InlineData("loop", null)]
    [InlineData("missing", null)]
    public void A_path_is_on_a_disk_by_its_device_and_never_below_a_mount_that_may_hang(string path, string? found)
    {
        foreach (var folder in new[] { "data", "nfs", "twin" })
            Directory.CreateDirectory($"{root}/{folder}");
        File.CreateSymbolicLink($"{root}/link", "data");
        File.CreateSymbolicLink($"{root}/nfs/share", $"{root}/data"); // reading it would lead back to the disk
        File.CreateSymbolicLink($"{root}/into-nfs", $"{root}/nfs/share");
        File.CreateSymbolicLink($"{root}/loop", "loop");
        var mounts = new MountTable(Mounts.ParseLines(
            $"1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:50 / {root}/nfs rw shared:7 - nfs4 server:/ rw\n3 1 8:17 / {root}/twin rw - ext4 /dev/sdb1 rw"));

        Assert.Equal(found is null ? null : $"{root}/{found}", mounts.Locate($"{root}/{path}", "8:1"));
    }
}
