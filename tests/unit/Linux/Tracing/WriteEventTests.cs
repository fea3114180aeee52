using Orchestrator.Linux.Tracing;

namespace Orchestrator.Tests.Unit.Linux.Tracing;

public sealed class WriteEventTests
{
    [Theory]
    [InlineData(0, 512)]
    [InlineData(773, 1)]
    [InlineData(24, 8)]
    [InlineData(4096, 512)]
    public void A_folio_is_at_most_as_large_as_its_alignment(long index, long pages) =>
        Assert.Equal((index * 4096, (index + pages) * 4096), WriteTracepoints.MaxFolioAt(index, 4096));

    [Theory]
    [InlineData("rw-s 00000000 fe:10 42      /data/a table", true)]
    [InlineData("rw-s 00000000 00:2f 42      /in/an/overlay", true)]
    [InlineData("r--s 00000000 fe:10 42      /data/table", false)]
    [InlineData("rw-p 00000000 fe:10 42      /data/table", false)]
    [InlineData("rw-s 00000000 fe:11 42      /data/table", false)]
    [InlineData("rw-s 00000000 00:1a 42      /dev/shm/buffers", false)]
    [InlineData("rw-s 00000000 00:01 42      /memfd:code (deleted)", false)]
    public void Only_a_mapping_that_can_write_to_the_device_counts(string line, bool counts) =>
        Assert.Equal(counts, WritableMappings.FromLine($"7f00-7f10 {line}", 0xfe_0000_0010) == 42);

    [Fact]
    public void A_field_is_read_where_the_format_has_it_and_a_missing_one_is_named()
    {
        var point = new Tracepoint("fs/write", "name: write\nID: 9\nformat:\n\tfield:unsigned int len;\toffset:1;\tsize:4;\tsigned:0;\n");
        Assert.Equal((9, 0xff000002L), (point.Id, point.Field("len").Read([1, 2, 0, 0, 0xff, 1])));
        Assert.Contains("fs/write has no field pos", Assert.Throws<IOException>(() => point.Field("pos")).Message);
    }
}
