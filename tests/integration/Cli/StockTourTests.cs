namespace Orchestrator.Tests.Integration.Cli;

/// <summary>The stock client beside ours, against one daemon.</summary>
public sealed class StockTourTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(
            (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
                .Any(d => File.Exists(Path.Combine(d, "docker"))), "needs the docker client on PATH");
        host = await CliHost.StartAsync();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task Listings_are_the_stock_clients_to_the_letter()
    {
        (await host.OrchAsync("stack", "deploy", "-c", CliHost.Example("hello.yml"), "hello")).Succeeded();
        string[][] tours =
        [
            ["service", "ls"], ["service", "ls", "-q"], ["stack", "ls"], ["stack", "services", "hello"], ["node", "ls"], ["network", "ls"],
            ["images", "--format", "table {{.Repository}}\t{{.Tag}}\t{{.ID}}\t{{.Size}}"], ["images", "-q"],
            ["network", "ls", "-q", "--no-trunc"],
            ["service", "ps", "--format", "table {{.ID}}\t{{.Name}}\t{{.Image}}\t{{.Node}}\t{{.DesiredState}}\t{{.Error}}", "hello_web"],
            ["stack", "ps", "-q", "hello"], ["service", "ps", "-q", "hello_web"], ["node", "ps", "-q"],
            ["ps", "--no-trunc", "--format", "table {{.ID}}\t{{.Image}}\t{{.Command}}\t{{.Ports}}\t{{.Names}}"], ["ps", "-a", "-q"],
            ["service", "inspect", "--format", "{{.Spec.Name}} {{json .Endpoint.Ports}}", "hello_web"],
            ["node", "inspect", "--format", "{{.ID}} {{.Spec.Availability}}", "self"],
            ["image", "inspect", "--format", "{{.Id}} {{.Config.Cmd}}", "hello"],
            ["version", "--format", "{{.Server.APIVersion}}"],
        ];
        foreach (var tour in tours)
        {
            var stock = await host.DockerAsync(tour);
            var ours = await host.OrchAsync(tour);
            Assert.True((stock.ExitCode, stock.Output) == (ours.ExitCode, ours.Output), $"{stock}\n{ours}");
        }
    }

    [Fact]
    public async Task A_container_is_run_waited_for_stopped_and_removed_by_the_stock_client()
    {
        (await host.DockerAsync("run", "-d", "--name", "greeter", "busybox", "echo", "hi")).Succeeded();
        Assert.Equal("0\n", (await host.DockerAsync("wait", "greeter")).Succeeded().Output);
        Assert.Equal("hi\n", (await host.DockerAsync("logs", "greeter")).Succeeded().Output);
        (await host.DockerAsync("run", "-d", "--init", "--name", "sleeper", "busybox", "sleep", "1000")).Succeeded();
        Assert.Equal("running\n", (await host.OrchAsync("inspect", "--format", "{{.State.Status}}", "sleeper")).Output);
        (await host.DockerAsync("kill", "sleeper")).Succeeded();
        Assert.Equal("137\n", (await host.DockerAsync("wait", "sleeper")).Succeeded().Output);
        (await host.DockerAsync("rm", "sleeper")).Succeeded();
        Assert.Equal(1, (await host.DockerAsync("inspect", "sleeper")).ExitCode);
    }

    [Fact]
    public async Task A_drained_node_gives_its_tasks_away_and_gets_them_back()
    {
        (await host.OrchAsync("service", "create", "--name", "web", "--replicas", "2", "--init", "busybox", "sleep", "1000")).Succeeded();
        (await host.OrchAsync("node", "update", "--availability", "drain", "self")).Succeeded();
        var id = (await host.OrchAsync("node", "ls", "-q")).Succeeded().Output.Trim();
        await Shell.EventuallyAsync("no running task", () => host.OrchAsync("ps", "-q"), r => r.Output.Length == 0);
        await Shell.EventuallyAsync("the scheduler's reason", () => host.OrchAsync("service", "ps", "--no-trunc", "web"),
            r => r.Output.Contains("1 node not available for new tasks", StringComparison.Ordinal));
        (await host.DockerAsync("node", "update", "--availability", "active", id)).Succeeded();
        await Shell.EventuallyAsync("both tasks again", () => host.TaskPidsAsync("web"), pids => pids.Count == 2);
    }
}
