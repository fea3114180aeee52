using System.Diagnostics;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Manager.ProjectFiles.Resolution;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

/// <summary>The warnings about changes that a deploy holds back.</summary>
public sealed class HeldBackTests : MountScene
{
    private const string Site = "services: {web: {image: web, volumes: ['./site:/site']}}";

    public HeldBackTests() => KeepsRecords = true;

    [Fact]
    public async Task A_change_is_named_once_and_again_when_it_changes()
    {
        await DeployFirstAsync();
        var spec = ModelJson.Digest(Spec);
        Report(beside: ["a", "b"]);
        Write("site/a", "\0");
        Assert.StartsWith("WARNING: changes to ./site/a are not uploaded", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal("", await DeployAsync(Site));

        Write("site/b", "\0");
        Assert.StartsWith("WARNING: changes to ./site/b are", await DeployAsync(Site), StringComparison.Ordinal);
        Write("site/a", "\0\0");
        Assert.StartsWith("WARNING: changes to ./site/a are", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal(("", spec), (await DeployAsync(Site), ModelJson.Digest(Spec)));
    }

    [Fact]
    public async Task Without_a_record_every_deploy_names_it()
    {
        KeepsRecords = false;
        await DeployFirstAsync();
        Report(beside: ["a"]);
        Write("site/a", "\0");
        await DeployAsync(Site);
        Assert.StartsWith("WARNING: changes to ./site/a are", await DeployAsync(Site), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("db")]
    [InlineData("db/*")]
    public async Task A_database_is_named_by_its_directory_and_gets_no_advice_although_it_has_text_files(string ignored)
    {
        await DeployFirstAsync(ignored);
        string[] names = ["db/PG_VERSION", "db/postmaster.opts", "db/base/1/PG_VERSION"];
        Report(beside: names, conflicts: names[..1]);
        Array.ForEach(names, name => Write($"site/{name}", "15"));
        Assert.Equal(
            "WARNING: changes to ./site/db are not uploaded, because they may be data. See: orch stack mounts app\n",
            await DeployAsync(Site));
        Assert.Equal("", await DeployAsync(Site));
    }

    [Fact]
    public async Task A_second_build_of_an_ignored_directory_is_named_again_and_bytecode_never()
    {
        await DeployFirstAsync("dist\n*.pyc");
        Write("site/app/__pycache__/views.pyc", "\0");
        Assert.DoesNotContain("WARNING", await DeployAsync(Site), StringComparison.Ordinal);

        Write("site/dist/app.js", "1");
        Assert.Contains("{sync: [dist]}", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal("", await DeployAsync(Site));
        Write("site/dist/app.js", "22");
        Assert.Contains("changes to ./site/dist are", await DeployAsync(Site), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("uploads/2027/{0}.jpg", "uploads/2027")]
    [InlineData("{0}.jpg", "")]
    public void A_directory_stands_for_more_files_than_a_record_takes(string pattern, string directory)
    {
        var files = Enumerable.Range(0, HeldPath.MaxPerChange + 1)
            .Select(number => new HeldFile(HeldChange.Edit, pattern.Replace("{0}", $"{number}", StringComparison.Ordinal)));
        Assert.Equal(directory, Assert.Single(HeldBackPlan.Summarize(files, new HashSet<string>())).Name);
    }

    [Fact]
    public void A_directory_stands_for_a_name_that_is_too_long() => Assert.Equal(
        "a", Assert.Single(HeldBackPlan.Summarize([new(HeldChange.Edit, $"a/{new string('b', 255)}")], new HashSet<string>())).Name);

    [Theory]
    [InlineData(HeldPath.MaxPerChange, 0)]
    [InlineData(HeldPath.MaxPerChange + 1, 1)]
    public void A_manager_refuses_more_paths_than_a_record_takes(int count, int problems)
    {
        var path = new HeldPath(HeldChange.Edit, "a") { Digest = new('0', HeldPath.DigestLength) };
        HeldFolder held = new("./site") { Paths = [.. Enumerable.Repeat(path, count)] };
        Assert.Equal(problems, MountResolver.Check(new() { Paths = new() { HeldBack = [held] } }).Count);
    }

    /// <param name="ignored">The rules of a Git repository; empty for a project without one.</param>
    private async Task DeployFirstAsync(string ignored = "")
    {
        Write("site/page", "1");
        if (ignored.Length > 0)
        {
            Write("site/.gitignore", ignored);
            using var git = Process.Start("env", ["-C", At(""), "GIT_CONFIG_GLOBAL=/dev/null", "sh", "-ec", "git init -q; git add -A"]);
            await git.WaitForExitAsync(TestContext.Current.CancellationToken);
            Assert.Equal(0, git.ExitCode);
        }

        await DeployAsync(Site);
    }

    private void Report(string[] beside, string[]? conflicts = null) => Nodes[0] = Nodes[0] with
    {
        Volumes = [new("app_site") { HasContent = true, Writes = new() { Beside = beside, Conflicts = conflicts ?? [] } }],
    };
}
