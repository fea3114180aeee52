using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Simulation.Defaults;

namespace Orchestrator.Tests.Simulation.Dialects;

/// <summary>
/// The end of a service without a restart policy. <c>seed</c> exits with 0 at once, and <c>worker</c> when the test says so.
/// </summary>
public sealed class EndTests : CheckoutScene
{
    private const string Seed = "image: localhost:1/app, command: ['exit 0']";
    private const string Detected = "version: '3.8'";
    private const string Stated = "x-orch: {dialect: swarm}";
    private const string Compose = "x-orch: {dialect: compose}";

    public EndTests() => Variables["ORCH_MONITOR"] = "5s";

    [Theory]
    [InlineData("", "", true)]
    [InlineData(Detected, "", true)]
    [InlineData(Stated, "", true)]
    [InlineData(Compose, "", false)]
    [InlineData(Compose, "deploy: {replicas: 1}", true)]
    public async Task A_seed_runs_once_and_a_worker_that_ends_later_follows_the_dialect(string top, string keys, bool isRestarted)
    {
        await ReleaseAsync(top, keys, keys);
        Assert.True(Cluster.Leader.State.Deploys["app"].Status.HasSucceeded);
        await EndAsync("worker");
        Assert.Equal(isRestarted, IsRunning("worker"));

        await ReleaseAsync(top, keys, keys);
        (await RunAsync("stack stop app --detach")).Succeeded();
        (await RunAsync("stack start --detach app")).Succeeded();
        Assert.Equal(TaskState.Complete, Assert.Single(TasksOf("seed")).Status.State);
    }

    [Fact]
    public async Task A_restart_by_hand_runs_a_seed_once_more()
    {
        await ReleaseAsync(Stated);
        (await RunAsync("service update --force --detach app_seed")).Succeeded();
        Assert.Equal(2, TasksOf("seed").Count);
    }

    [Fact]
    public async Task A_seed_that_has_completed_before_may_outlast_its_deploy()
    {
        await ReleaseAsync(Stated);
        await ReleaseAsync(Stated, "command: [slow]", seed: "image: localhost:1/app");
        await EndAsync("seed");
        Assert.False(IsRunning("seed"));
    }

    [Fact]
    public async Task A_worker_that_ends_during_the_deploy_of_another_service_is_restarted()
    {
        await ReleaseAsync(Stated);
        var worker = Assert.Single(TasksOf("worker")).Id;
        Cluster.TaskFault = task => task.Id == worker && !Cluster.Leader.State.Deploys["app"].Status.HasEnded ? Completed : null;
        await ReleaseAsync(Stated, "environment: [V=2]");
        Assert.Equal((2, true), (TasksOf("worker").Count, IsRunning("worker")));
    }

    [Fact]
    public async Task A_worker_that_keeps_ending_is_a_problem()
    {
        await ReleaseAsync(Stated);
        Cluster.TaskFault = task => task.ServiceName == "app_worker" && task.Status.State == TaskState.Running ? Completed : null;
        await Cluster.RunUntilAsync(() => false, TimeSpan.FromMinutes(2));
        Assert.Contains(Cluster.Leader.Finder.Report(default).Problems, problem => problem.Code == "TaskEnded");
    }

    [Fact]
    public async Task A_program_that_has_listened_does_not_complete()
    {
        Cluster.TaskFault = task => task.ServiceName == "app_worker" && task.Status.State == TaskState.Running
            ? Completed with { Listens = ["80/tcp"] }
            : null;
        await ReleaseAsync(Stated);
        Assert.Equal(DeployState.Failed, Cluster.Leader.State.Deploys["app"].Status.State);
    }

    [Fact]
    public async Task The_implied_policy_alone_replaces_no_task_of_an_earlier_release()
    {
        await ReleaseAsync(Stated, worker: $"deploy: {{labels: {{{ComposeRules.Label}: keys}}}}");
        await EndAsync("worker");
        var running = TasksOf("worker").Single(task => task.IsServing).Id;
        await ReleaseAsync(Stated);
        Assert.Equal(running, TasksOf("worker").Single(task => task.IsServing).Id);

        await ReleaseAsync(Stated, worker: "environment: [V=2]");
        Assert.Equal(RestartCondition.OnFailure, Find("worker")!.Spec.TaskTemplate.RestartPolicy?.Condition);
    }

    [Fact]
    public async Task A_seed_that_loops_without_a_policy_completes_at_the_next_deploy()
    {
        await ReleaseAsync(Stated, $"deploy: {{labels: {{{ComposeRules.Label}: keys}}}}");
        await ReleaseAsync(Stated);
        Assert.DoesNotContain(TasksOf("seed"), task => task.IsLive);
    }

    [Fact]
    public async Task A_worker_that_has_ended_under_another_rule_is_named_and_comes_back_for_good()
    {
        await ReleaseAsync(Compose);
        await EndAsync("worker");
        Assert.Contains("orch service restart app_worker", (await ReleaseAsync(Stated)).Error, StringComparison.Ordinal);
        (await RunAsync("service restart --detach app_worker")).Succeeded();
        await EndAsync("worker");
        Assert.True(IsRunning("worker"));
    }

    [Fact]
    public async Task A_tool_that_comes_later_gets_the_stack_on_its_node_by_consent_and_runs_no_seed_again()
    {
        await ReleaseAsync(Compose);
        WriteRelease(Compose, worker: "volumes: ['/var/run/docker.sock:/app/socket']");
        Assert.Equal("TasksRegrouped", await ListCodesAsync());

        await DeployAsync("--accept TasksRegrouped");
        await DeployAsync();

        Assert.Single(PlacementGroup.ListMovable(Find("web")!.Spec));
        Assert.Single(TasksOf("seed"));
    }

    [Fact]
    public async Task A_tool_for_its_own_node_asks_nothing_and_replaces_no_other_task()
    {
        const string Socket = "{type: bind, source: /var/run/docker.sock, target: /app/socket, x-orch: {data: local}}";
        await ReleaseAsync(Compose);
        await ReleaseAsync(Compose, worker: $"volumes: [{Socket}]");
        Assert.Single(TasksOf("web"));
    }

    [Fact]
    public async Task The_networks_follow_the_dialect_through_a_deploy_and_a_rollback()
    {
        await ReleaseAsync(Compose);
        await ReleaseAsync(Stated, worker: "environment: [V=2]");
        Assert.Equal((false, false), DescribeNetwork());
        (await RunAsync("stack rollback --detach app")).Succeeded();
        Assert.Equal((true, true), DescribeNetwork());

        (bool Floods, bool IsOpen) DescribeNetwork()
        {
            var network = Cluster.Leader.State.NetworkNamed("app_default")!;
            return (ComposeNetworks.Floods(network), ComposeNetworks.Contains(Cluster.Leader.State, network));
        }
    }

    [Fact]
    public async Task A_stack_keeps_its_dialect_when_another_client_removes_the_labels()
    {
        await ReleaseAsync(Compose);
        foreach (var service in (string[])["web", "worker", "seed"])
            (await RunAsync($"service update --detach --label-rm {Dialect.Label} --label-rm {ComposeRules.Label} app_{service}")).Succeeded();

        await ReleaseAsync(top: "");

        Assert.Same(Dialect.Compose, Dialect.FromLabels(Find("worker")!.Spec.Labels));
    }

    private static ServiceTaskStatus Completed => new() { State = TaskState.Complete };

    private bool IsRunning(string service) => TasksOf(service).Exists(task => task.IsServing);

    private async Task EndAsync(string service)
    {
        var running = TasksOf(service).Single(task => task.IsServing).Id;
        Cluster.TaskFault = task => task.Id == running ? Completed : null;
        await Cluster.RunUntilAsync(() => false, TimeSpan.FromSeconds(30));
    }

    private Task<ShellResult> ReleaseAsync(string top, string keys = "", string worker = "", string seed = Seed)
    {
        WriteRelease(top, keys, worker, seed);
        return DeployAsync();
    }

    /// <summary>The keys of <c>web</c> select the dialect swarm.</summary>
    private void WriteRelease(string top, string keys = "", string worker = "", string seed = Seed) =>
        Write("compose.yml", $$"""
            {{top}}
            services:
              web: { {{Idle}}, deploy: {update_config: {order: start-first} } }
              worker: { {{Idle}}, {{worker}} }
              seed: { {{seed}}, {{keys}} }
            """);
}
