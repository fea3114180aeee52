using Orchestrator.Tests.Histories.Model;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The events in the life of the folder <c>./src</c> for which the model of histories has no step, or allows a refusal.</summary>
public sealed class FolderRuleTests : IAsyncLifetime
{
    private const string Index = "src/index";

    private SimulatedStack stack = null!;
    private Project project = new Project().WithMount(new(Targets.Code, SourceKind.Checkout, "src"));

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root for the attributes trusted.*");
        stack = (SimulatedStack)await SimulatedStack.StartAsync(workers: 0);
    }

    public ValueTask DisposeAsync() => stack?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_settled_conflict_does_not_return_after_rollbacks(int rollbacks)
    {
        await SettleAsync();
        for (var count = 0; count < rollbacks; count++)
        {
            (await stack.TryAsync("stack rollback app")).Succeeded();
            Assert.Equal("settled", await ReadAsync(Index));
        }

        await DeployAsync("next", Index);
        Assert.Equal("next", await ReadAsync(Index));
    }

    [Fact]
    public async Task A_pasted_text_keeps_the_record_of_a_held_back_change()
    {
        project = project with { HasGit = true };
        await DeployAsync("first", Index, "src/vendor/library");
        await stack.WriteAsync("web", "src/upload", "data");
        await stack.PauseAsync();
        project = project.WithFiles("second", "src/vendor/library");
        Assert.Contains("vendor", (await stack.DeployAsync(project, "")).Error, StringComparison.Ordinal);
        (await stack.DeployAsync(project with { Entrance = Entrance.Pasted, Release = 1 }, "")).Succeeded();
        Assert.DoesNotContain("vendor", (await stack.DeployAsync(project, "")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_to_a_settled_file_is_a_new_conflict()
    {
        await SettleAsync();
        (await stack.TryAsync("stack rollback app")).Succeeded();
        await stack.WriteAsync("web", Index, "written");
        var refused = await stack.DeployAsync(project.WithFiles("next", Index), "");
        Assert.Contains("the application has changed index", refused.Error, StringComparison.Ordinal);
        Assert.Equal("written", await ReadAsync(Index));
    }

    [Fact]
    public async Task No_deploy_deletes_a_settled_file_after_a_rollback()
    {
        await SettleAsync();
        (await stack.TryAsync("stack rollback app")).Succeeded();
        var refused = await stack.DeployAsync(project.WithoutFiles(path => path == Index), "");
        Assert.Contains("which the project has deleted", refused.Error, StringComparison.Ordinal);
        Assert.Equal("settled", await ReadAsync(Index));
    }

    [Theory]
    [InlineData(false, "src", null)]
    [InlineData(false, "third", "./src")]
    [InlineData(true, "third", "src")]
    public async Task The_former_name_still_means_the_data_after_a_rename_has_failed(bool isVolume, string source, string? movedFrom)
    {
        var first = new ProjectMount(Targets.Code, isVolume ? SourceKind.NamedVolume : SourceKind.Checkout, "src");
        project = project.WithMount(first);
        await DeployAsync("first", Index);
        await stack.WriteAsync("web", "src/log", "written");
        var renamed = project.WithMount(first with { Source = "second", MovedFrom = project.SourceText(first) }).WithService("migrate");
        Assert.Equal(1, (await stack.DeployAsync(renamed with { Broken = "migrate" }, "")).ExitCode);

        (await stack.DeployAsync(renamed.WithMount(first with { Source = source, MovedFrom = movedFrom }), "")).Succeeded();
        Assert.Equal("written", await ReadAsync("src/log"));
    }

    /// <summary>The user copies the project's file into the volume, after the application has changed it there.</summary>
    private async Task SettleAsync()
    {
        project = project with { HasGit = true };
        await DeployAsync("first", Index, "src/other");
        await DeployAsync("second", Index);
        await stack.WriteAsync("web", Index, "settled");
        await DeployAsync("settled", Index);
    }

    private async Task DeployAsync(string content, params string[] paths)
    {
        project = project.WithFiles(content, paths);
        (await stack.DeployAsync(project, "")).Succeeded();
    }

    private async Task<string> ReadAsync(string path) => (await stack.ObserveAsync("web"))!.Files[path];
}
