using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Shared.Hosting;

public sealed class CorruptRecordStoreTests : IDisposable
{
    private readonly RecordingLogger<CorruptRecordStore> log = new();
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("orch-unit-");

    public void Dispose() => root.Delete(recursive: true);

    [Fact]
    public void An_unreadable_record_is_moved_whole_and_replaces_no_earlier_one()
    {
        var store = new CorruptRecordStore(CorruptRecordStore.FolderOf(root.FullName), log);
        foreach (var content in new[] { "one", "two" })
        {
            var record = root.CreateSubdirectory("web").FullName;
            File.WriteAllText(Path.Combine(record, "config.json"), content);
            Assert.True(store.Move(record, "container web", "it ends in the middle"));
            Assert.False(Path.Exists(record));
        }

        Assert.Equal("one", File.ReadAllText(Path.Combine(root.FullName, "unreadable/web/config.json")));
        Assert.Equal("two", File.ReadAllText(Path.Combine(root.FullName, "unreadable/web.2/config.json")));
        Assert.StartsWith(
            "The record of container web cannot be read (it ends in the middle)", log.Lines.First(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_record_that_cannot_be_moved_stays_and_the_log_says_where()
    {
        var folder = Path.Combine(root.FullName, "unreadable");
        File.WriteAllText(folder, "a file in the folder's place");
        var record = Path.Combine(root.FullName, "web.json");
        File.WriteAllText(record, "{");
        Assert.False(new CorruptRecordStore(folder, log).Move(record, "task web", "it ends in the middle"));
        Assert.True(File.Exists(record));
        Assert.Contains($"It stays at {record}", Assert.Single(log.Lines), StringComparison.Ordinal);
    }
}
