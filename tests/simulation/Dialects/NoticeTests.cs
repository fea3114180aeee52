using Orchestrator.Tests.Simulation.Defaults;

namespace Orchestrator.Tests.Simulation.Dialects;

/// <summary>The file has a warning of the client, a line of the manager, and a completed service.</summary>
public sealed class NoticeTests : CheckoutScene
{
    private const string File = $$"""
        services:
          web: { {{Idle}}, cgroup_parent: mine, restart: always, volumes: ['data:/app/data'], deploy: {replicas: 2} }
          seed: {image: localhost:1/app, command: ['exit 0']}
        volumes: {data: }

        """;

    public NoticeTests() => Variables["ORCH_MONITOR"] = "5s";

    [Fact]
    public async Task A_deploy_repeats_nothing_that_the_last_one_has_said_and_a_dry_run_says_all()
    {
        Write("compose.yml", File);
        var first = await DeployAsync();
        Assert.Contains("cgroup_parent", first.Error, StringComparison.Ordinal);
        Assert.Contains("app_data", first.Output, StringComparison.Ordinal);
        Assert.Contains("app_seed", (await DeployAsync()).Error, StringComparison.Ordinal);

        Write("compose.yml", $"# the lines move\n{File}");
        var quiet = await DeployAsync();
        Assert.Equal("", quiet.Error);
        Assert.DoesNotContain("app_", quiet.Output, StringComparison.Ordinal);
        Assert.Contains("cgroup_parent", (await RunAsync("stack deploy --dry-run app")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_warning_that_had_ended_is_new_again()
    {
        foreach (var file in (string[])[File, File.Replace("cgroup_parent: mine,", "", StringComparison.Ordinal)])
        {
            Write("compose.yml", file);
            await DeployAsync();
        }

        Write("compose.yml", File);
        Assert.Contains("cgroup_parent", (await DeployAsync()).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_deploy_after_a_failure_has_all_warnings()
    {
        Write("compose.yml", File.Replace("exit 0", "exit 1", StringComparison.Ordinal));
        await DeployAsync();
        Assert.Contains("cgroup_parent", (await DeployAsync()).Error, StringComparison.Ordinal);
    }
}
