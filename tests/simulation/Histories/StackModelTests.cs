using Orchestrator.Tests.Histories.Model;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The oracle accepts the right bytes, and notices a planted fault of each invariant.</summary>
public sealed class StackModelTests
{
    private static readonly ShellResult Success = new("", 0, "", "");
    private static readonly ShellResult Refusal = new("", 1, "", "");

    private static readonly Project First = new Project { HasGit = true, IgnoresData = true, RollsBack = true }
        .WithMount(new(Targets.Code, SourceKind.Checkout, "src")).WithMount(new(Targets.Uploads, SourceKind.Checkout, "data"))
        .WithFiles("1", "src/index", "uploads/logo");

    private static readonly Project Second = First.WithFiles("2", "src/index", "uploads/logo");

    private readonly StackModel model = new();

    public StackModelTests()
    {
        model.RecordDeploy(First, only: null, Success);
        model.Accept([Observe("src/index=1 uploads/logo=1")]);
        model.RecordNumber(1);
    }

    [Theory]
    [InlineData("src/index=2 uploads/logo=1 uploads/new=app", null)]
    [InlineData("src/index=2 uploads/logo=1", "A:uploads")]
    [InlineData("src/index=2 uploads/logo=2 uploads/new=app", "A:uploads")]
    [InlineData("src/index=1 uploads/logo=1 uploads/new=app", "C:src")]
    [InlineData("src/index=2 uploads/logo=1 uploads/new=app src/new=app", "D:src")]
    public void A_deploy_changes_the_code_and_nothing_else(string files, string? symptom)
    {
        model.RecordWrite("uploads/new", "app");
        model.RecordDeploy(Second, only: null, Success);
        Assert.Equal(symptom, Judge(files));
    }

    [Fact]
    public void A_renamed_source_is_refused_or_keeps_its_data()
    {
        var renamed = First.WithMount(new(Targets.Uploads, SourceKind.Checkout, "storage"));
        model.RecordWrite("uploads/new", "app");
        Assert.Null(model.RecordDeploy(renamed, only: null, Refusal));
        model.RecordDeploy(renamed, only: null, Success);
        Assert.Null(Judge("src/index=1 uploads/logo=1 uploads/new=app"));
        Assert.Equal("B:uploads", Judge("src/index=1 uploads/logo=1"));
    }

    [Theory]
    [InlineData("./data", "E:deploy")]
    [InlineData("./other", null)]
    public void A_renamed_source_is_not_refused_if_it_names_the_former_one(string former, string? symptom)
    {
        var renamed = First.WithMount(new(Targets.Uploads, SourceKind.Checkout, "storage") { MovedFrom = former });
        model.RecordWrite("uploads/new", "app");
        Assert.Equal(symptom, model.RecordDeploy(renamed, only: null, Refusal)?.Symptom);
    }

    [Theory]
    [InlineData(true, 1, "E:deploy")]
    [InlineData(false, 0, "E:deploy")]
    [InlineData(false, 1, null)]
    public void A_moved_file_is_not_refused_in_Git_or_in_the_same_checkout(bool hasGit, int checkout, string? symptom)
    {
        var moved = First with { IsFileMoved = true, HasGit = hasGit, CheckoutNumber = checkout };
        model.RecordWrite("uploads/new", "app");
        Assert.Equal(symptom, model.RecordDeploy(moved, only: null, Refusal)?.Symptom);
    }

    [Fact]
    public void An_ignored_file_that_sync_names_is_delivered()
    {
        var synced = First.ChangeMount(Targets.Code, code => code with { SyncsVendor = true }).WithFiles("2", "src/vendor/library");
        model.RecordDeploy(synced, only: null, Success with { Error = "not sent: src/vendor" });
        Assert.Equal("C:src", Judge("src/index=1 uploads/logo=1"));
    }

    [Fact]
    public void An_edit_is_refused_exactly_if_the_application_has_changed_that_file()
    {
        Assert.Equal("E:deploy", model.RecordDeploy(Second, only: null, Refusal)?.Symptom);
        model.RecordWrite("src/index", "app");
        Assert.Null(model.RecordDeploy(Second, only: null, Refusal));
        Assert.Null(Judge("src/index=app uploads/logo=1"));
        model.RecordDeploy(Second, only: null, Success);
        Assert.Equal("C:src", Judge("src/index=app uploads/logo=1"));
    }

    [Fact]
    public void A_rollback_brings_the_code_of_the_version_that_it_names()
    {
        model.RecordDeploy(Second, only: null, Success);
        model.Accept([]);
        model.RecordRollback(1, Success);
        Assert.Null(Judge("src/index=1 uploads/logo=1"));
        Assert.Equal("C:src", Judge("src/index=2 uploads/logo=1"));
    }

    [Theory]
    [InlineData("migrate", "C:release")]
    [InlineData("worker", "E:rollback")]
    public void A_failed_release_leaves_neither_its_code_nor_a_task_that_has_written_nothing(string broken, string symptom)
    {
        model.RecordDeploy(Second.WithService(broken) with { Broken = broken, Release = 2 }, only: null, Refusal);
        Assert.Null(Judge("src/index=1 uploads/logo=1"));
        Assert.Equal("C:src", Judge("src/index=2 uploads/logo=1"));
        Assert.Equal(symptom, model.Judge(Observe("src/index=2 uploads/logo=1") with { Release = 2 })?.Symptom);
    }

    [Theory]
    [InlineData("not sent: src/vendor", null)]
    [InlineData("0 files sent", "exit:src")]
    public void An_edit_that_stays_behind_is_named(string output, string? symptom)
    {
        model.RecordDeploy(First.WithFiles("2", "src/vendor/library"), only: null, Success with { Error = output });
        Assert.Equal(symptom, Judge("src/index=1 uploads/logo=1"));
    }

    private string? Judge(string files) => model.Judge(Observe(files))?.Symptom;

    private static Observation Observe(string files) =>
        new("web", 0, files.Split(' ').Select(file => file.Split('=')).ToDictionary(file => file[0], file => file[1]), []);
}
