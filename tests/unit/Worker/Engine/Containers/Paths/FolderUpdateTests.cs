using System.IO.Hashing;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Engine.Containers.Paths;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Paths;

/// <summary>A tree is written as <c>FILE=TEXT</c>, <c>LINK>TARGET</c> and <c>DIRECTORY/</c>, in ordinal order.</summary>
public sealed class FolderUpdateTests : IDisposable
{
    private readonly TemporaryDirectory work = new();

    private string Volume => string.Join(' ', List("volume").Skip(1).Select(entry => Describe("volume", entry)));

    private WriteScanner Scanner => new(new(work["volume"]), Manifest("before"), TimeProvider.System);

    [Theory]
    [InlineData("a=1 b=1 c=1", "a=2 c=1 d/ d/e=1", "a=1 b=1 c=1", "a=2 c=1 d/ d/e=1")]
    [InlineData("a=1 b=1", "a=2 b=1", "a=1 b=own own=1", "a=2 b=own own=1")]
    [InlineData("a=1 b=1", "a=2 b=1", "a=1", "a=2")]
    [InlineData("d/ d/a=1", "", "d/ d/a=1 d/own=1", "d/ d/own=1")]
    [InlineData("d/ d/a=1", "d=1", "d/ d/a=1", "d=1")]
    [InlineData("d=1", "d/ d/a=1", "d=1", "d/ d/a=1")]
    [InlineData("a>b", "a>c", "a>b", "a>c")]
    [InlineData("d/ d/a=1", "d/ d/a=2", "", "d/ d/a=2")]
    [InlineData("a=1 b=1", "a=2 b=2", "a=2 b=1", "a=2 b=2")]
    public void Edits_arrive_and_the_application_s_files_stay(string before, string after, string volume, string expected)
    {
        var update = Prepare(before, after, volume);
        Assert.Empty(update.FindConflicts());
        Stage(update);
        Assert.Equal(volume, Volume);
        update.Commit(work["staging"]);
        Assert.Equal(expected, Volume);
    }

    [Fact]
    public void A_write_during_the_update_fails_it_and_the_other_files_go_back()
    {
        var update = Prepare("a=1 d/ d/b=1 z=1", "a=2 e/ e/c=2 z=2", "a=1 d/ d/b=1 z=1");
        Stage(update);
        Make("volume", "z=own");
        Assert.Contains("has just changed z", Assert.Throws<IOException>(() => update.Commit(work["staging"])).Message, StringComparison.Ordinal);
        update.Undo();
        Assert.Equal("a=1 d/ d/b=1 z=own", Volume);
    }

    [Theory]
    [InlineData("a=1 d/ d/b=1", "", false)]
    [InlineData("a=1 d/ d/b=1 mountpoint/", "", false)]
    [InlineData("a=2 d/ d/b=1", "", true)]
    [InlineData("a=2 d/ d/b=1", "d", false)]
    [InlineData("a=1 d/", "d", true)]
    [InlineData("a=1 d/ d/b=1 d/e/ d/e/new=", "d", true)]
    [InlineData("a>1 d/ d/b=1", "a", true)]
    public void A_part_is_written_if_a_file_in_it_is_new_changed_or_gone(string volume, string part, bool isWritten)
    {
        Prepare("a=1 d/ d/b=1", "", volume);
        Assert.Equal(isWritten, Scanner.IsWritten(part));
    }

    [Theory]
    [InlineData("a=2 d/ d/b=2", "a=1 d/ d/b=1 own=1", FileTracking.Tracked, "a:Apply d/b:Apply")]
    [InlineData("a=2 d/ d/b=2", "a=3 d/ d/b=1", FileTracking.Tracked, "a:Conflict d/b:Apply")]
    [InlineData("a=2 d/ d/b=2", "a=1 d/ d/b=1 own=1", FileTracking.Untracked, "a:Hold d/b:Apply")]
    [InlineData("a=2 d/ d/b=2", "a=3 d/ d/b=1", FileTracking.Untracked, "a:Hold d/b:Hold")]
    [InlineData("a=1 d/ d/b=1 n/ n/c=1", "a=1 d/ d/b=1 own=1", FileTracking.Untracked, "n/c:Hold n:Hold")]
    [InlineData("a=1 d/", "a=1 d/ d/b=1", FileTracking.Unknown, "d/b:Apply")]
    [InlineData("a=1 d/", "a=1 d/ d/b=1 e/ e/own=1", FileTracking.Unknown, "d/b:Hold")]
    [InlineData("a=1 d/", "a=1 d/ d/b=1 e/ e/own=1", FileTracking.Untracked, "d/b:Apply")]
    public void A_deploy_changes_a_binary_file_only_away_from_writes(string after, string volume, FileTracking tracking, string actions)
    {
        Prepare("a=1 d/ d/b=1", after, volume);
        var changes = Manifest("after", tracking).ChangesSince(Manifest("before", tracking));
        Assert.Equal(actions, Describe(new FileRules(Scanner.Compare(changes), isCode: _ => false).ForDeploy(changes)));
    }

    [Theory]
    [InlineData("a=2 db=\01", "a=1 db=\01 log=own", "a:Apply")]
    [InlineData("a=2 db=\02", "a=1 db=\01 log=own", "a:Apply db:Hold")]
    [InlineData("a=2 db=\02", "a=1 db=\0own", "a:Hold db:Hold")]
    [InlineData("a=1 db=\01 m/ m/n/ m/n/c=1", "a=1 db=\0own", "m/n/c:Apply m/n:Apply m:Apply")]
    [InlineData("db=\01", "a=1 db=\0own", "a:Hold")]
    public void Code_beside_a_write_is_sent_unless_a_conflict_shows_a_local_run(string after, string volume, string actions)
    {
        Prepare("a=1 db=\01", after, volume);
        var changes = Manifest("after", FileTracking.Untracked).ChangesSince(Manifest("before"));
        var project = new WriteScanner(new(work["after"]), new(), TimeProvider.System);
        Assert.Equal(actions, Describe(new FileRules(Scanner.Compare(changes), project.IsText).ForDeploy(changes)));
    }

    [Theory]
    [InlineData("a=2 b=2", "a=1", "a:Apply b:Apply")]
    [InlineData("a=\02 b=\02", "a=\01", "a:Conflict b:Hold")]
    public void A_rollback_takes_back_the_code_that_a_deploy_has_sent_beside_a_write(string sent, string former, string actions)
    {
        Prepare(sent, former, $"{sent} log=own");
        var changes = Manifest("after").ChangesSince(Manifest("before", FileTracking.Untracked));
        Assert.Equal(actions, Describe(changes.ToLookup(new FileRules(Scanner.Compare(changes), Scanner.IsText).ForRollback)));
    }

    [Fact]
    public void Without_any_version_the_marks_tell_the_project_s_files_from_copies_and_renamed_ones()
    {
        Prepare("", "code=1 moved=1", "");
        var update = new FolderUpdate(new(work["volume"]), Manifest("after", FileTracking.Tracked).ChangesSince(Manifest("before")));
        Stage(update);
        update.Commit(work["staging"]);
        Make("volume", "copy=1");
        File.Move(work["volume/moved"], work["volume/upload"]);
        Assert.Equal(["code"], ManifestRecovery.Recover(new(work["volume"]), []).Entries.Select(entry => entry.Name));
    }

    [Fact]
    public void A_restore_adds_the_files_of_later_versions_and_none_that_the_application_had_deleted()
    {
        Prepare("code=1 plugin/ plugin/main=1", "code=1 later=1 plugin/ plugin/main=1", "code=1");
        var (saved, deployed) = (Manifest("before", FileTracking.Tracked), Manifest("after", FileTracking.Tracked));
        var recovered = ManifestRecovery.Recover(new(work["volume"]), [saved, deployed], saved);
        Assert.Equal(["later"], deployed.ChangesSince(recovered).Select(change => change.Name));
    }

    [Theory]
    [InlineData("mountpoint/", true)]
    [InlineData("d/a=2", false)]
    [InlineData("d/new=", false)]
    public void The_files_with_which_an_image_has_filled_a_volume_are_no_write(string change, bool isAsFilled)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for the mark of the volume");
        Make("volume", "d/ d/a=1");
        File.SetLastWriteTimeUtc(work["volume/d/a"], DateTime.UnixEpoch);
        FolderMarks.WriteFill(work["volume"]);
        Make("volume", change);
        Assert.Equal(isAsFilled, FolderMarks.IsAsFilled(work["volume"]));
    }

    [Fact]
    public void The_writes_of_a_trial_pass_to_the_volume_and_replace_none_of_its_own()
    {
        Prepare("a=1 b=1", "a=trial b=1 both=trial d/ d/new=trial", "a=1 b=own both=own");
        Make("staging", "");
        var ofCopy = new WriteScanner(new(work["after"]), Manifest("before"), TimeProvider.System);
        for (var attempt = 0; attempt < 2; attempt++)
            Assert.Equal(["both.orch-trial"], new TrialCopies(work["volume"]).Merge(work["after"], ofCopy, Scanner, work["staging"]));
        Assert.Equal("a=trial b=own both=own both.orch-trial=trial d/ d/new=trial", Volume);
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
        return new(new(work["volume"]), Manifest("after").ChangesSince(Manifest("before")));
    }

    private FileManifest Manifest(string tree, FileTracking tracking = default) =>
        FileManifest.From(List(tree).Select(entry => entry with { Tracking = tracking }));

    private void Stage(FolderUpdate update)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for the marks of sent files");
        Make("staging", "");
        update.Stage(
            file => (new() { Name = file.Name, Kind = TarKind.Regular }, new MemoryStream(File.ReadAllBytes(work[$"after/{file.Name}"]))),
            work["staging"]);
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

    private static string Describe(ILookup<FileAction, FileChange> decided) =>
        string.Join(' ', decided.SelectMany(same => same, (same, one) => $"{one.Name}:{same.Key}").Order(StringComparer.Ordinal));

    private string Describe(string tree, FileEntry entry) => entry.Kind switch
    {
        FileEntryKind.File => $"{entry.Name}={File.ReadAllText(work[$"{tree}/{entry.Name}"])}",
        FileEntryKind.Link => $"{entry.Name}>{entry.Content}",
        _ => $"{entry.Name}/",
    };
}
