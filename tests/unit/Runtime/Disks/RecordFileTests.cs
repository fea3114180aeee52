using System.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Tests.Unit.Runtime.Disks;

public sealed class RecordFileTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-test-").FullName;

    private string Record => Path.Combine(folder, "record");

    private string Spare => Path.Combine(folder, "spare");

    [Fact]
    public void A_record_that_grows_and_shrinks_stays_in_the_same_two_files_and_frees_no_block()
    {
        Replace(new('a', 1000));
        Replace(new('b', 1000));
        var inodes = ListInodes();
        foreach (var text in (string[])[new('c', 3000), "d", new('e', 2500), "f"])
        {
            var spareLength = new FileInfo(Spare).Length;
            Replace(text);
            Assert.Equal((text, spareLength), (File.ReadAllText(Record).TrimEnd(' '), new FileInfo(Record).Length));
            Assert.Equal(inodes, ListInodes());
        }
    }

    [Fact]
    public void The_remains_of_an_interrupted_write_do_not_reach_the_record()
    {
        File.WriteAllText(Record, "old");
        File.WriteAllText(Spare, "{\"Torn\":");
        Replace("{}");
        Assert.Equal("{}", File.ReadAllText(Record).TrimEnd(' '));
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private void Replace(string text) => RecordFile.Replace(Record, Spare, Encoding.UTF8.GetBytes(text));

    private List<ulong> ListInodes() => [.. Directory.GetFiles(folder).Select(path => FileOps.InodeStatusOf(path)!.Value.Inode).Order()];
}
