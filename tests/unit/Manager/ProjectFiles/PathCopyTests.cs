using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Deploys;

namespace Orchestrator.Tests.Unit.Manager.ProjectFiles;

public sealed class PathCopyTests
{
    private const string Database = "db: {image: 'db:1', volumes: ['DATA:/data']}";

    private readonly FileScene scene = new();

    [Theory]
    [InlineData(Database + ", dump: {image: 'dump:1', volumes: ['DATA:/data']}", "shop_db, shop_dump")]
    [InlineData(Database + ", reader: {image: 'reader:1', volumes: ['DATA:/data:ro']}", "shop_db")]
    [InlineData(Database + ", below: {image: 'below:1', volumes: ['/srv/db/logs:/logs']}", "shop_below, shop_db")]
    [InlineData("web: {image: 'web:1', volumes: ['DATA:/data'], deploy: {replicas: 2}}", "shop_web")]
    public async Task A_path_that_several_tasks_use_becomes_a_volume_only_in_a_stopped_stack(string services, string writers)
    {
        await scene.RunAsync(Stack(services, "/srv/db"));

        var refused = await scene.DeployAsync(null, Stack(services, "data"), "&force=1");

        Assert.EndsWith(
            $"while it is written by {writers}. Stop the stack, and deploy again: orch stack stop shop",
            FileScene.MessageOf(refused), StringComparison.Ordinal);
        await scene.Users.AdminAsync("POST", "/orch/stacks/shop/stop");
        scene.Users.Run();
        scene.Users.Scene.Obey();
        scene.Users.Run();
        Assert.Equal("", FileScene.MessageOf(await scene.DeployAsync(null, Stack(services, "data"))));
    }

    [Fact]
    public async Task The_path_of_one_task_becomes_a_volume_in_a_running_stack()
    {
        const string Services = Database + ", other: {image: 'other:1', volumes: ['/srv/db2:/data']}";
        await scene.RunAsync(Stack(Services, "/srv/db"));

        Assert.Equal("", FileScene.MessageOf(await scene.DeployAsync(null, Stack(Services, "data"))));
    }

    [Theory]
    [InlineData("node-1", false, true)]
    [InlineData("node-1", true, false)]
    [InlineData("node-2", false, false)]
    public async Task A_service_outside_the_stack_prevents_the_copy_if_it_writes_on_that_node(string node, bool readOnly, bool isRefused)
    {
        await scene.RunAsync(Stack(Database, "/srv/db"));
        scene.Users.Do(new JoinNode(Scene.NodeOf(2, NodeRole.Worker)) { At = scene.Users.Scene.Now });
        RunSync(node, readOnly);

        var message = FileScene.MessageOf(await scene.DeployAsync(null, Stack(Database, "data")));

        Assert.Matches(isRefused ? "written by shop_db, sync. Stop these services, and deploy again" : "^$", message);
    }

    [Fact]
    public async Task A_preview_is_sent_to_another_checkout_and_not_told_to_stop_production()
    {
        RunSync("node-1", readOnly: false);

        var refused = await scene.DeployAsync(null, Stack(Database, "data") with { ExpireAfter = TimeSpan.FromDays(1) });

        Assert.Contains("git worktree add", FileScene.MessageOf(refused), StringComparison.Ordinal);
        Assert.DoesNotContain("Stop", FileScene.MessageOf(refused), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_copy_is_admitted_once_the_service_outside_the_stack_has_stopped()
    {
        await scene.RunAsync(Stack(Database, "/srv/db"));
        RunSync("node-1", readOnly: false);
        Assert.Equal(409, (await scene.DeployAsync(null, Stack(Database, "data"))).Status);

        await scene.ScaleAsync(null, "sync", 0);
        scene.Users.Run();
        scene.Users.Scene.Obey();
        scene.Users.Run();

        Assert.Equal("", FileScene.MessageOf(await scene.DeployAsync(null, Stack(Database, "data"))));
    }

    [Fact]
    public async Task A_service_outside_the_stack_may_write_the_path_after_the_copy()
    {
        const string Global = "db: {image: 'db:1', volumes: ['DATA:/data'], deploy: {mode: global}}";
        await scene.RunAsync(Stack(Global, "data"));
        RunSync("node-1", readOnly: false);

        Assert.Equal("", FileScene.MessageOf(await scene.DeployAsync(null, Stack(Global + ", web: {image: 'web:1'}", "data"))));
    }

    [Fact]
    public async Task A_deployer_without_a_grant_for_the_path_does_not_learn_who_writes_it()
    {
        RunSync("node-1", readOnly: false);

        var refused = await scene.DeployAsync("ci", Stack(Database, "data"));

        Assert.Equal(403, refused.Status);
        Assert.DoesNotContain("sync", FileScene.MessageOf(refused), StringComparison.Ordinal);
    }

    private void RunSync(string node, bool readOnly)
    {
        var mount = new Mount { Type = "bind", Source = "/srv", Target = "/srv", ReadOnly = readOnly };
        var template = new TaskSpec
        {
            ContainerSpec = new() { Image = "sync:1", Mounts = [mount] },
            Placement = new() { Constraints = [$"node.id=={node}"] },
        };
        scene.Users.Scene.Create(Scene.Spec("sync") with { TaskTemplate = template });
        scene.Users.Run();
        Assert.Contains(scene.Users.Scene.Tasks, task => task is { ServiceName: "sync", Status.State: TaskState.Running });
    }

    /// <summary>The volume has the labels that the client gives a path with <c>data: follow</c>.</summary>
    private static StackSpec Stack(string services, string source) => FileScene.Read(
        $"services: {{{services.Replace("DATA", source, StringComparison.Ordinal)}}}\n"
        + "volumes: {data: {labels: {orch.path: /srv/db/, orch.source: /srv/db, orch.node: node-1}}}");
}
