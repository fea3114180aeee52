namespace Orchestrator.Tests.Integration.Cli;

public sealed class TeardownTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync() => host = await CliHost.StartAsync();

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Teardown_waits_for_the_daemons_end_and_leaves_nothing(bool shimResponds)
    {
        (await host.OrchAsync("stack", "deploy", "-c", CliHost.Example("hello.yml"), "hello")).Succeeded();
        var running = await TeardownAsync("--yes");
        Assert.True(running.ExitCode == 1 && running.Error.Contains("another daemon", StringComparison.Ordinal), $"{running}");
        var group = (await File.ReadAllTextAsync($"{host.Root}/data/cgroup-root")).Trim();
        Assert.NotEmpty(Directory.GetDirectories("/sys/fs/cgroup", Path.GetFileName(group), SearchOption.AllDirectories));

        await host.KillDaemonAsync();
        if (!shimResponds)
            await Shell.RunAsync("sh",
                ["-c", $"for p in $(ps -eo pid,args | awk '/[s]him .*{Path.GetFileName(host.Root)}/ {{print $1}}'); do kill -9 $p; done"]);
        Assert.Contains("confirm it with --yes", (await TeardownAsync()).Error, StringComparison.Ordinal);
        var ran = await TeardownAsync("--yes");
        Assert.True(ran.ExitCode == 0, $"{ran}");

        Assert.False(Directory.Exists($"{host.Root}/data") || Directory.Exists($"{host.Root}/exec"));
        Assert.Equal("lo up0", string.Join(' ', (await host.InsideAsync("ip", "-o", "link")).Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l.Split(' ')[1].Split('@', ':')[0])));
        Assert.Empty(StockNetwork.OrchRules((await host.InsideAsync("nft", "list", "ruleset")).Succeeded().Output));
        Assert.DoesNotContain(host.Root, (await host.InsideAsync("cat", "/proc/mounts")).Output, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories("/sys/fs/cgroup", Path.GetFileName(group), SearchOption.AllDirectories));
        Assert.DoesNotContain(host.Root, (await Shell.RunAsync("ps", ["-eo", "args"])).Output, StringComparison.Ordinal);
        Assert.StartsWith("Nothing to remove", (await TeardownAsync("--yes")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_that_is_not_orchs_is_left_alone()
    {
        await File.WriteAllTextAsync($"{host.Root}/precious", "");
        var ran = await host.OrchAsync("system", "teardown", "--data-root", host.Root, "--exec-root", $"{host.Root}/none", "--yes");
        Assert.True(ran.ExitCode == 1 && ran.Error.Contains("is not a data root or exec root of orch", StringComparison.Ordinal), $"{ran}");
        Assert.True(File.Exists($"{host.Root}/precious"));
    }

    private Task<ShellResult> TeardownAsync(params string[] more) => host.OrchInsideAsync(
        ["system", "teardown", "--data-root", $"{host.Root}/data", "--exec-root", $"{host.Root}/exec", .. more]);
}
