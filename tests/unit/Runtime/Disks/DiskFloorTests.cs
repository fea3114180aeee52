using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Tests.Unit.Runtime.Disks;

public sealed class DiskFloorTests
{
    [Theory]
    [InlineData(600, 30)]
    [InlineData(20 << 10, 1 << 10)]
    [InlineData(250 << 10, 1 << 10)]
    public void The_floor_is_a_twentieth_of_a_small_disk_and_a_gibibyte_of_a_large_one(long sizeInMiB, long floorInMiB)
    {
        var disk = new FileSystemUsage(sizeInMiB << 20, (floorInMiB + 10) << 20, 0, 0, 0);
        Assert.True(DiskFloor.Fits(disk, 10 << 20));
        Assert.False(DiskFloor.Fits(disk, (10 << 20) + 1));
    }

    [Theory]
    [InlineData(10_000, 510, 10, true)]
    [InlineData(10_000, 510, 11, false)]
    [InlineData(16_000_000, 20_000, 0, true)]
    [InlineData(16_000_000, 19_999, 0, false)]
    [InlineData(0, 0, 1_000_000, true)]
    public void Inodes_have_a_floor_where_the_file_system_counts_them(long inodes, long free, long wanted, bool fits) =>
        Assert.Equal(fits, DiskFloor.Fits(new(1 << 30, 1 << 30, inodes, free, 0), inodes: wanted));

    [Fact]
    public void A_file_system_without_a_size_refuses_nothing() => Assert.True(DiskFloor.Fits(default, 1L << 40, 1 << 20));

    [Fact]
    public void Writers_look_at_the_disk_more_often_near_the_floor()
    {
        var (far, near) = (new FileSystemUsage(100L << 30, 50L << 30, 0, 0, 0), new FileSystemUsage(100L << 30, 1025L << 20, 0, 0, 0));
        var (min, max) = (TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(1));
        Assert.Equal((4 << 20, 128 << 10), (DiskFloor.Stride(far), DiskFloor.Stride(near)));
        Assert.Equal((max, min), (DiskFloor.PollInterval(far, min, max), DiskFloor.PollInterval(near, min, max)));
        Assert.Equal(DiskFloor.MinStride, DiskFloor.Stride(far with { Inodes = 1000, AvailableInodes = 60 }));
    }
}
