using Orchestrator.Linux.Tracing;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication.Tracking;

public sealed class WriteTableTests
{
    private const int Inode = 7, Block = 4096;

    private static readonly TimeSpan Now = TimeSpan.FromHours(1);

    [Fact]
    public void The_end_of_a_direct_write_counts_again_and_that_of_a_read_does_not()
    {
        var table = new WriteTable(reportsDirectEnd: true, TimeSpan.Zero);
        table.Add(Event(WriteKind.DirectBegin, 1));
        var log = Watch(table);
        table.Add(Event(WriteKind.DirectEnd, 1));
        table.Add(Event(WriteKind.DirectEnd, 2));
        Assert.Equal([1], Blocks(log));
    }

    [Theory]
    [InlineData(WriteKind.DirectBegin, 30, true)]
    [InlineData(WriteKind.DirectBegin, 40, false)]
    [InlineData(WriteKind.Announced, 2, true)]
    [InlineData(WriteKind.Announced, 3, false)]
    [InlineData(WriteKind.Locked, 0, false)]
    public void A_write_that_may_be_under_way_is_in_a_later_log(WriteKind kind, int seconds, bool isLogged)
    {
        var table = new WriteTable(reportsDirectEnd: false, TimeSpan.Zero);
        table.Add(Event(kind, 1));
        table.Expire(Now + TimeSpan.FromSeconds(seconds));
        Assert.Equal(isLogged, Blocks(Watch(table)) is [1]);
    }

    [Fact]
    public void Dirty_folios_count_from_the_first_mapping_on_which_counts_as_all_of_the_file()
    {
        var table = new WriteTable(reportsDirectEnd: true, TimeSpan.Zero);
        var (mapping, first) = (new FileWrite(WriteKind.Mapped, Inode, 0, long.MaxValue, Now), Watch(table));
        table.Add(Event(WriteKind.Dirtied, 1));
        Assert.Empty(Blocks(first));
        table.Add(mapping);
        var second = Watch(table);
        table.Add(mapping);
        table.Add(Event(WriteKind.Dirtied, 2));
        Assert.Equal([0, 1, 2, 3], Blocks(first));
        Assert.Equal([2], Blocks(second));
    }

    private static FileWrite Event(WriteKind kind, int block) => new(kind, Inode, block * Block, (block + 1) * Block, Now);

    private static Dictionary<ulong, BlockSet?> Watch(WriteTable table)
    {
        table.Logs.Add([]);
        table.Watch(table.Logs[^1], Inode);
        return table.Logs[^1];
    }

    private static int[] Blocks(Dictionary<ulong, BlockSet?> log) =>
        [.. Enumerable.Range(0, 4).Where(block => log[Inode]?.Contains(block * Block) == true)];
}
