using System.IO.Hashing;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Engine.Containers.Paths;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Paths;

/// <summary>A tree is written as <c>FILE=TEXT</c>, <c>LINK>TARGET</c> and <c>DIRECTORY/</c>, in ordinal order.</summary>
public sealed class FolderUpdateTests : IDisposable
{
    private readonly TemporaryDirectory work = new();

    [Theory]
    [InlineData("a=1 b=1 c=1", "a=2 c=1 d/ d/e=1", "a=1 b=1 c=1", "a=2 c=1 d/ d/e=1")]
    [InlineData("a=1 b=1", "a=2 b=1", "a=1 b=own own=1", "a=2 b=own own=1")]
    [InlineData("a=1 b=1", "a=2 b=1", "a=1", "a=2")]
    [InlineData("d/ d/a=1", "", "d/ d/a=1 d/own=1", "d/ d/own=1")]
    [InlineData("d/ d/a=1", "d=1", "d/ d/a=1", "d=1")]
    [InlineData("d=1", "d/ d/a=1", "d=1", "d/ d/a=1")]
    [InlineData("a>b", "a>c", "a>b", "a>c")]
    [InlineData("d/ d/a=1", "d/ d/a=2", "", "d/ d/a=2")]
    [InlineData("a=1 b=1", "a=2 b=2", ".orch-unfinished=half a=2 b=1", "a=2 b=2")]
    public void Edits_arrive_and_the_application_s_files_stay(string before, string after, string volume, string expected)
    {
        var update = Prepare(before, after, volume);
        Assert.Empty(update.FindConflicts());
        update.Apply(work["after"]);
        Assert.Equal(expected, string.Join(' ', List("volume").Skip(1).Select(entry => Describe("volume", entry))));
    }

    [Theory]
    [InlineData("a=1", "a=2", "a=3", "a")]
    [InlineData("a=1", "", "a=3", "a")]
    [InlineData("", "a=2", "a=3", "a")]
    [InlineData("a=1", "a=2", "a/", "a")]
    [InlineData("d/ d/a=1", "d=1", "d/ d/a=1 d/own=1", "d")]
    [InlineData("d/", "d/ d/a=1", "d>../before", "d/a")]
    public void A_change_that_would_destroy_what_the_application_wrote_is_a_conflict(
        string before, string after, string volume, string name) =>
        Assert.Equal([name], Prepare(before, after, volume).FindConflicts());

    public void Dispose() => work.Dispose();

    private FolderUpdate Prepare(string before, string after, string volume)
    {
        Make("before", before);
        Make("after", after);
        Make("volume", volume);
        return new(new(work["volume"]), FileManifest.From(List("after")).ChangesSince(FileManifest.From(List("before"))));
    }

    private void Make(string tree, string entries)
    {
        Directory.CreateDirectory(work[tree]);
        foreach (var entry in entries.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (entry.Split('=') is [var file, var text])
                File.WriteAllText(work[$"{tree}/{file}"], text);
            else if (entry.Split('>') is [var link, var target])
                File.CreateSymbolicLink(work[$"{tree}/{link}"], target);
            else
                Directory.CreateDirectory(work[$"{tree}/{entry}"]);
        }
    }

    private IEnumerable<FileEntry> List(string tree) => new DirectoryInfo(work[tree]).EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
        .Select(found => Read(found, Path.GetRelativePath(work[tree], found.FullName))).Append(new("", FileEntryKind.Directory))
        .OrderBy(entry => entry.Name, StringComparer.Ordinal);

    private static FileEntry Read(FileSystemInfo found, string name) => found switch
    {
        { LinkTarget: { } target } => new(name, FileEntryKind.Link) { Content = target },
        FileInfo file => new(name, FileEntryKind.File)
        {
            Mode = (uint)file.UnixFileMode, Size = file.Length,
            Content = Convert.ToHexStringLower(XxHash128.Hash(File.ReadAllBytes(file.FullName))),
        },
        _ => new(name, FileEntryKind.Directory) { Mode = (uint)found.UnixFileMode },
    };

    private string Describe(string tree, FileEntry entry) => entry.Kind switch
    {
        FileEntryKind.File => $"{entry.Name}={File.ReadAllText(work[$"{tree}/{entry.Name}"])}",
        FileEntryKind.Link => $"{entry.Name}>{entry.Content}",
        _ => $"{entry.Name}/",
    };
}
