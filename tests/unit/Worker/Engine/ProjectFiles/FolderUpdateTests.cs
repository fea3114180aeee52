using System.Diagnostics;
using System.IO.Hashing;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Engine.ProjectFiles;

namespace Orchestrator.Tests.Unit.Worker.Engine.ProjectFiles;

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
    public void The_writes_on_a_copy_of_0_14_pass_to_the_volume_and_replace_none_of_its_own()
    {
        Prepare("a=1 b=1", "a=trial b=1 both=trial d/ d/new=trial", "a=1 b=own both=own");
        Make("staging", "");
        Make("trials", "");
        var ofCopy = new WriteScanner(new(work["after"]), Manifest("before"), TimeProvider.System);
        for (var attempt = 0; attempt < 2; attempt++)
            Assert.Equal(["both.orch-trial"], new TrialCopies(work["volume"]).Merge(work["after"], ofCopy, Scanner, work["staging"]));
        Assert.Equal("a=trial b=own both=own both.orch-trial=trial d/ d/new=trial", Volume);
    }

    [Theory]
    [InlineData("rm -r d new", "", true, "code=2 rows=1")]
    [InlineData("rm -r code d new", "", false, "code=1 rows=1")]
    [InlineData("printf m >>rows", "printf s >>rows", true, "code=2 d/ d/a=1 new=2 rows=1ms")]
    [InlineData("printf m >>rows; mv rows old; printf n >rows", "", false, "code=1 d/ d/a=1 old=1m rows=n")]
    [InlineData("mv d e", "", false, "code=1 e/ e/a=1 rows=1")]
    [InlineData("rm -r d; printf f >d", "", false, "code=1 d=f rows=1")]
    [InlineData("true", "printf s >>rows; mv rows old; rm -r d", false, "code=1 old=1s")]
    [InlineData("rm -r d rows", "printf s >>rows; printf s >d/own", false, "code=1 d/ d/own=s rows=1s")]
    [InlineData("sed -i s/1/m/ rows", "printf s >>rows", false, "code=1 d/ d/a=1 rows=1s rows.orch-trial=m")]
    public void The_volume_gets_the_acts_of_a_trial_and_loses_no_write(string ofTrial, string ofServing, bool succeeds, string expected)
    {
        var (trials, update) = BeginTrial();
        Run(trials.Current, ofTrial);
        Run(work["volume"], ofServing);
        EndTrial(trials, succeeds ? update : null);
        Assert.Equal(expected, Volume);
    }

    [Fact]
    public void The_owners_and_modes_that_a_trial_sets_pass_to_the_volume_and_the_others_stay()
    {
        var (trials, update) = BeginTrial();
        Run(trials.Current, "chown 33 d new; chmod 600 code rows");
        Run(work["volume"], "chmod 700 d");
        EndTrial(trials, update);
        var volume = new FolderTree(work["volume"]);
        Assert.All(["d", "new"], name => Assert.Equal(33u, volume.Status(name)!.Value.Uid));
        Assert.All(["code", "rows"], name => Assert.Equal(0b110_000_000u, volume.Status(name)!.Value.Permissions));
        Assert.Equal(0b111_000_000u, volume.Status("d")!.Value.Permissions);
    }

    [Fact]
    public void A_second_merge_brings_back_no_file_that_the_serving_tasks_have_deleted_since()
    {
        var (trials, _) = BeginTrial();
        Run(trials.Current, "printf t >upload");
        EndTrial(trials, null);
        Run(work["volume"], "rm upload");
        Merge(trials, "before");
        Assert.Equal("code=1 d/ d/a=1 rows=1", Volume);
    }

    [Theory]
    [InlineData(FileTracking.Tracked, "a:Apply gone:Apply new:Apply")]
    [InlineData(FileTracking.Untracked, "a:Conflict gone:Hold new:Conflict")]
    [InlineData(FileTracking.Unknown, "a:Hold gone:Hold new:Hold")]
    public void A_restore_changes_only_tracked_files(FileTracking tracking, string actions)
    {
        Prepare("a=1 gone=1", "a=2 new=2", "a=1 gone=1");
        var changes = Manifest("after", tracking).ChangesSince(Manifest("before", tracking));
        Assert.Equal(actions, Describe(changes.ToLookup(new FileRules(Scanner.Compare(changes), Scanner.IsText).ForRestore)));
    }

    [Fact]
    public void The_untracked_files_that_a_restore_has_left_are_outdated_until_the_volume_has_them()
    {
        Prepare("copied=2 missing=2 old=2", "", "copied=2 old=1 own=1");
        var scanner = new WriteScanner(new(work["volume"]), Manifest("before", FileTracking.Untracked), TimeProvider.System);
        Assert.Equal(["missing", "old"], scanner.ListOutdated(["copied", "missing", "old", "own"]));
    }

    [Fact]
    public void A_sent_file_that_a_restore_has_brought_back_is_no_conflict_for_the_next_edit()
    {
        Prepare("a=2", "a=3", "a=1");
        var changes = Manifest("after").ChangesSince(Manifest("before"));
        Assert.Equal(["a"], Scanner.Compare(changes).Conflicts);
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for the marks of sent files");
        FolderMarks.WriteSent(work["volume/a"], Manifest("volume").Entries[1]);
        Assert.Empty(Scanner.Compare(changes).Conflicts);
    }

    [Theory]
    [InlineData(true, "new/ new/b=own old/ old/a=1", FileAction.Hold)]
    [InlineData(true, "old/ old/a=1", FileAction.Apply)]
    [InlineData(false, "new/ new/b=own old/ old/a=1", FileAction.Apply)]
    public void A_checkout_replaces_no_data_of_the_first_deploy_in_a_written_volume(bool isCheckout, string volume, FileAction action)
    {
        Prepare("old/ old/a=1", "old/ old/a=2", volume);
        var changes = Manifest("after", FileTracking.Untracked).ChangesSince(Manifest("before"));
        var rules = new FileRules(Scanner.Compare(changes), isCode: _ => false) { IsCheckout = isCheckout };
        Assert.Equal($"old/a:{action}", Describe(rules.ForDeploy(changes)));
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
        update.Stage(Open, work["staging"]);
    }

    private (TarEntry, Stream) Open(FileEntry file) =>
        (new() { Name = file.Name, Kind = TarKind.Regular }, new MemoryStream(File.ReadAllBytes(work[$"after/{file.Name}"])));

    private (TrialCopies Trials, FolderUpdate Update) BeginTrial()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for the marks of sent files");
        var update = Prepare("code=1 d/ d/a=1 rows=1", "code=2 d/ d/a=1 new=2 rows=1", "code=1 d/ d/a=1 rows=1");
        var trials = new TrialCopies(work["volume"]);
        trials.Begin("image", Manifest("after").ChangesSince(Manifest("before")), Open, work["first"]);
        return (trials, update);
    }

    /// <param name="update">Null: the trial has failed, and the volume keeps its version.</param>
    private void EndTrial(TrialCopies trials, FolderUpdate? update)
    {
        trials.End();
        if (update is not null)
        {
            Stage(update);
            update.Commit(work["staging"]);
        }

        Merge(trials, update is null ? "before" : "after");
    }

    private void Merge(TrialCopies trials, string version)
    {
        Make("staging", "");
        var ended = Assert.Single(trials.ListEnded());
        WriteScanner Scan(string top, string tree) => new(new(top), Manifest(tree), TimeProvider.System);
        trials.Merge(ended, Scan(ended, "after"), Scan(work["volume"], version), work["staging"]);
    }

    private static void Run(string directory, string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = directory })!;
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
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
