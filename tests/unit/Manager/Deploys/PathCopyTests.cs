using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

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

    /// <summary>The volume has the label that the client gives a path with <c>data: follow</c>.</summary>
    private static StackSpec Stack(string services, string source) => FileScene.Read(
        $"services: {{{services.Replace("DATA", source, StringComparison.Ordinal)}}}\n"
        + "volumes: {data: {labels: {orch.path: /srv/db/, orch.source: /srv/db}}}");
}
