using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The oracle accepts what a plain folder has, and a known fault excuses nothing but its own result.</summary>
public sealed class SiteModelTests
{
    private static readonly ShellResult Success = new("", 0, "", "");
    private static readonly ShellResult Failure = new("", 1, "", "");
    private static readonly FileAct Open = new(ActKind.Open, "rows", "stop");

    private static readonly Project First = new Project()
        .WithMount(new(Targets.Site, SourceKind.Checkout, "www")).WithFiles("1", "www/index", "www/rows");

    private static readonly Project Second = First.WithFiles("2", "www/index");

    public SiteModelTests() => Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root to change owners");

    [Theory]
    [InlineData("index=2 moved=1,column,stop", null)]
    [InlineData("index=2 moved=1,column", "plain:bytes")]
    [InlineData("index=2 moved=1,stop,column", "plain:bytes")]
    [InlineData("index=2 moved=1,column,stop rows=1", "plain:name")]
    [InlineData("index=2", "plain:name")]
    [InlineData("index=2 moved=1,column,stop=33:33", "plain:owner")]
    [InlineData("index=2 moved=1,column,stop=0:0=600", "plain:mode")]
    public void The_write_at_a_stop_follows_the_file_that_a_migration_has_renamed(string files, string? symptom)
    {
        var model = Deploy([]);
        model.RecordAct(Open);
        model.RecordDeploy(Migrate(Second, "grep -qsx column rows", "mv -n rows moved"), Success);
        Assert.Equal(symptom, Judge(model, files));
    }

    [Theory]
    [InlineData("rows", null)]
    [InlineData(FolderListing.Unlinked, "plain:descriptor")]
    public void An_application_that_still_runs_keeps_its_file(string openFile, string? symptom)
    {
        var model = Deploy(KnownFaults.Mended);
        model.RecordAct(Open);
        model.RecordDeploy(Second, Success);
        Assert.Equal(symptom, model.Judge(Observe("index=2 rows=1", openFile))?.Symptom);
    }

    [Fact]
    public void An_application_that_crashes_writes_nothing()
    {
        var model = Deploy([]);
        model.RecordAct(Open);
        model.RecordCrash();
        Assert.Null(Judge(model, "index=1 rows=1"));
        Assert.Equal("plain:bytes", Judge(model, "index=1 rows=1,stop"));
    }

    [Theory]
    [InlineData("index=1 rows=1", 0, null)]
    [InlineData("index=1 rows=1,column=33:33", 0, null)]
    [InlineData("index=1 rows=1,column", 0, "plain:owner")]
    [InlineData("index=2 rows=1", 2, "plain:bytes")]
    public void A_failed_deploy_leaves_all_of_its_migration_or_nothing_of_its_release(string files, int release, string? symptom)
    {
        var model = Deploy([]);
        var broken = Second with { Broken = "worker", Release = 2 };
        model.RecordDeploy(Migrate(broken, "grep -qsx column rows", "chown -R 33:33 rows"), Failure);
        Assert.Equal(symptom, model.Judge(Observe(files) with { Release = release })?.Symptom);
    }

    [Theory]
    [InlineData("index=2 rows=1", null)]
    [InlineData("index=2 rows=other", "plain:name")]
    [InlineData("index=2 rows=1 other=1", "plain:name")]
    [InlineData("index=2=33:33 rows=1", "plain:owner")]
    public void A_known_fault_excuses_only_its_own_result(string files, string? symptom)
    {
        var model = Deploy(KnownFaults.Mended);
        model.RecordDeploy(Migrate(Second, "rm -rf rows"), Success);
        Assert.Equal(symptom, Judge(model, files));
    }

    [Fact]
    public void A_fault_of_unwritten_folders_is_not_excused_in_a_written_one()
    {
        var model = Deploy(KnownFaults.Mended);
        model.RecordAct(new(ActKind.Append, "note", "written"));
        model.RecordDeploy(Migrate(Second, "rm -rf rows"), Success);
        Assert.Equal("plain:name", Judge(model, "index=2 note=written rows=1"));
    }

    [Fact]
    public void A_fault_of_new_releases_is_not_excused_without_one()
    {
        var model = Deploy(KnownFaults.Mended);
        model.RecordDeploy(Migrate(First, "rm -rf rows"), Success);
        Assert.Equal("plain:name", Judge(model, "index=1 rows=1"));
    }

    [Fact]
    public void A_history_goes_on_from_the_folder_that_a_known_fault_has_left()
    {
        var model = Deploy(KnownFaults.Mended);
        model.RecordDeploy(Migrate(Second, "rm -rf rows"), Success);
        model.Accept([Observe("index=2 rows=1")]);
        Assert.Single(model.Met);
        Assert.Null(Judge(model, "index=2 rows=1"));
        Assert.Equal("plain:name", Judge(model, "index=2"));
    }

    /// <summary>The first observation fixes the modes, which otherwise follow this process's umask.</summary>
    private static SiteModel Deploy(IReadOnlyList<KnownFault> tolerated)
    {
        var model = new SiteModel(tolerated);
        model.RecordDeploy(First, Success);
        model.Accept([Observe("index=1 rows=1")]);
        return model;
    }

    private static Project Migrate(Project project, params string[] commands) =>
        project with { Migration = [.. commands.Select(FileAct.Parse)] };

    private static string? Judge(SiteModel model, string files) => model.Judge(Observe(files))?.Symptom;

    /// <param name="files">Each is <c>NAME=LINE,LINE[=OWNER[=MODE]]</c>.</param>
    private static Observation Observe(string files, string? openFile = null)
    {
        var entries = files.Split(' ').Select(file => file.Split('=')).ToDictionary(file => file[0], file => new FolderEntry(
            $"{file[1].Replace(',', '\n')}\n", file.ElementAtOrDefault(2) ?? "0:0", file.ElementAtOrDefault(3) ?? "644"));
        return new("web", 0, new Dictionary<string, string>(), []) { Site = new(FolderListing.Empty.Entries.AddRange(entries), openFile) };
    }
}
