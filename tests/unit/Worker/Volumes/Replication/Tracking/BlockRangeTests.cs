using Orchestrator.Worker.Volumes.Replication.Sending;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication.Tracking;

public sealed class BlockRangeTests
{
    private const long Block = 4096;

    [Fact]
    public void Ranges_are_rounded_to_blocks_joined_and_cut_at_the_size()
    {
        var set = new BlockSet();
        set.Add((200 * Block) + 1, (201 * Block) + 1);
        set.Add(63 * Block, 130 * Block);
        set.Add(5, 5);
        set.Add((202 * Block) + 9, long.MaxValue);
        Assert.Equal([new(63 * Block, 130 * Block), new(200 * Block, long.MaxValue)], set.Ranges(long.MaxValue));
        Assert.Equal([new(63 * Block, (64 * Block) + 1)], set.Ranges((64 * Block) + 1));
    }

    [Theory]
    [InlineData(1 << 20, 1024)]
    [InlineData(5_000_001, 2)]
    [InlineData(20_000_000_000, 8192)]
    public void The_checks_of_one_interval_read_each_byte_once(long size, int copies)
    {
        var due = Enumerable.Range(3, copies).SelectMany(n => CheckPlan.Due(99, size, (double)n / copies, (n + 1.0) / copies)).ToList();
        var set = new BlockSet();
        due.ForEach(range => set.Add(range.Start, range.End));
        Assert.Equal([new(0, size)], set.Ranges(size));
        Assert.Equal(size, due.Sum(range => range.End - range.Start));
    }

    [Fact]
    public void Newer_extents_replace_the_parts_of_older_ones_that_they_cover() => Assert.Equal(
        [new(0, 2, 100), new(2, 2, null), new(4, 4, 104), new(8, 14, 300), new(22, 3, 202)],
        BlockSpool.Overlay([new(0, 10, 100), new(12, 2, null), new(20, 10, 200), new(40, 1, 0)], [new(2, 2, null), new(8, 14, 300)], 25));
}
