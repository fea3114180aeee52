using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Defaults;

/// <summary>The updates and rollbacks of services whose file says nothing about them.</summary>
public sealed class BrokenReleaseTests : CheckoutScene
{
    private const string Port = "ports: ['8000:80']";
    private const string Route = "x-orch: {routes: [{host: shop.example, port: 80}]}";
    private const string Data = "volumes: ['data:/app/data']";

    [Theory]
    [InlineData(Port, "", "idle")]
    [InlineData($"{Port}, {Data}", "", "idle")]
    [InlineData($"{Port}, deploy: {{replicas: 3, update_config: {{parallelism: 0}}}}", "", "idle")]
    [InlineData($"{Port}, deploy: {{replicas: 2, update_config: {{delay: 20s}}}}", "", "false")]
    [InlineData($"{Port}, deploy: {{update_config: {{failure_action: pause}}}}", "", "false")]
    [InlineData(Port, "x-orch: {on_failure: pause}", "false")]
    public async Task A_failed_update_that_leaves_no_replica_serving_goes_back(string keys, string top, string program)
    {
        await ReleaseAsync("idle", keys, top);
        await ReleaseAsync("false", keys, top);

        Assert.Equal(program, Find("web")!.Spec.TaskTemplate.ContainerSpec!.Args[^1]);
        Assert.False(Cluster.Leader.State.Deploys["app"].Status.HasSucceeded);
    }

    [Theory]
    [InlineData("", "idle")]
    [InlineData(":ro", "false")]
    public async Task A_failed_update_goes_back_if_the_old_task_has_got_its_files(string mode, string program)
    {
        var keys = $"{Port}, volumes: ['./conf:/app/conf{mode}'], deploy: {{replicas: 2, update_config: {{delay: 20s}}}}";
        Write("conf/site", "good");
        await ReleaseAsync("idle", keys);
        Write("conf/site", "broken");
        await ReleaseAsync("false", keys);

        Assert.Equal(program, Find("web")!.Spec.TaskTemplate.ContainerSpec!.Args[^1]);
        Assert.Equal("good", Cluster.Hosts[0].Containers.Values.First(container => container.IsRunning).Read("conf/site"));
    }

    [Fact]
    public async Task A_service_with_data_does_not_go_back()
    {
        await ReleaseAsync("idle", $"{Port}, {Data}");
        await WriteDataAsync();
        await ReleaseAsync("false", $"{Port}, {Data}");

        Assert.Equal(UpdateState.Paused, Find("web")!.UpdateStatus!.State);
    }

    [Theory]
    [InlineData(Route, false, true)]
    [InlineData($"{Route}, {Data}", false, true)]
    [InlineData($"{Route}, {Data}", true, false)]
    [InlineData($"{Route}, deploy: {{update_config: {{order: stop-first}}}}", false, false)]
    [InlineData(Port, false, false)]
    public async Task Only_a_service_with_a_route_and_without_data_starts_first(string keys, bool hasData, bool startsFirst)
    {
        await ReleaseAsync("idle", keys);
        if (hasData)
            await WriteDataAsync();
        var shown = await RunAsync("service inspect --format {{.Spec.UpdateConfig.Order}} app_web");
        Assert.Equal(startsFirst ? "start-first" : "stop-first", shown.Output.Trim());
        var old = Assert.Single(TasksOf("web")).Id;
        Cluster.TaskFault = task => task.Id == old ? null : new() { State = TaskState.Starting };

        await ReleaseAsync("slow", keys);
        Assert.Equal(startsFirst, TasksOf("web").Exists(task => task.Id == old && task.Status.State == TaskState.Running));
    }

    [Theory]
    [InlineData("restart: 'no'")]
    [InlineData("init: true")]
    public async Task A_rollback_runs_no_completed_service_and_the_next_change_does(string keys)
    {
        await ReleaseAsync("exit 0", $"{keys}, environment: [V=1]");
        await ReleaseAsync("exit 0", $"{keys}, environment: [V=2]");

        (await RunAsync("stack rollback --detach app")).Succeeded();
        Assert.Equal(("V=1", 2), (EnvironmentOf("web")[0], TasksOf("web").Count));
        Assert.True(Cluster.Leader.State.Deploys["app"].Status.HasEnded);
        await ReleaseAsync("exit 0", $"{keys}, environment: [V=1], deploy: {{labels: {{a: b}}}}");
        Assert.Equal(2, TasksOf("web").Count);
        await ReleaseAsync("exit 0", $"{keys}, environment: [V=3]");
        Assert.Equal(3, TasksOf("web").Count(task => task.Status.State == TaskState.Complete));
    }

    [Fact]
    public async Task A_service_that_runs_at_every_deploy_waits_for_the_one_after_the_rollback()
    {
        const string Keys = "x-orch: {run: every-deploy}";
        await ReleaseAsync("exit 0", $"{Keys}, environment: [V=1]");
        await ReleaseAsync("exit 0", $"{Keys}, environment: [V=2]");
        (await RunAsync("stack rollback --detach app")).Succeeded();
        Assert.Equal(2, TasksOf("web").Count);

        await ReleaseAsync("exit 0", $"{Keys}, environment: [V=1]");
        Assert.Equal(3, TasksOf("web").Count);
    }

    [Fact]
    public async Task A_rollback_starts_a_worker_whose_broken_release_has_exited_with_0()
    {
        await ReleaseAsync("idle", "init: true");
        await ReleaseAsync("exit 0", "init: true");

        (await RunAsync("stack rollback --detach --to 1 app")).Succeeded();
        Assert.True(ContainerOf("web").IsRunning);
    }

    [Theory]
    [InlineData("init: true", true)]
    [InlineData("restart: on-failure", false)]
    [InlineData(Port, false)]
    public async Task A_script_that_fails_during_its_deploy_runs_once(string keys, bool runsOnce)
    {
        Cluster.TaskFault = task => task.Status.State != TaskState.Running
            ? null
            : new() { State = TaskState.Failed, Err = "exit 1", Cause = "TaskExited", ContainerStatus = new() { ExitCode = 1 } };
        await ReleaseAsync("import", keys);

        Assert.Equal(runsOnce, TasksOf("web").Count == 1);
        if (runsOnce)
            Assert.Equal(DeployState.Failed, Cluster.Leader.State.Deploys["app"].Status.State);
    }

    private async Task ReleaseAsync(string program, string keys, string top = "")
    {
        Write("compose.yml", $"services: {{web: {{image: localhost:1/app, command: ['{program}'], {keys}}}}}\nvolumes: {{data: }}\n{top}");
        await DeployAsync();
    }

    private async Task WriteDataAsync()
    {
        ContainerOf("web").Write("data/rows", "1");
        Cluster.Hosts[0].Events++;
        await Cluster.RunUntilAsync(() => false, TimeSpan.FromSeconds(20));
    }
}
