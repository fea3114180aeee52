using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class SecondWriterTests
{
    private readonly FileScene scene = new();

    [Theory]
    [InlineData("data:/data", "volume shop_data")]
    [InlineData("/srv/db:/data", "the path /srv/db")]
    public async Task A_renamed_service_is_refused_beside_its_former_self_and_waits_for_it_after_a_prune(string mount, string data)
    {
        await scene.RunAsync(Stack("db", mount));
        var refused = await scene.DeployAsync(null, Stack("postgres", mount), "&force=1");
        Assert.Contains($"would write {data} beside shop_db, which is no longer in the file", FileScene.MessageOf(refused), StringComparison.Ordinal);

        await scene.DeployAsync(null, Stack("postgres", mount) with { Prune = true });

        AssertStartsOnlyAfter(() => scene.Users.Scene.Obey());
    }

    [Fact]
    public async Task An_orphan_that_the_file_once_had_beside_the_other_writer_is_named_in_every_deploy()
    {
        await scene.RunAsync(FileScene.Read(File("db", "data:/data"), File("postgres", "data:/data")));
        await scene.RunAsync(Stack("postgres"));

        var again = await scene.RunAsync(Stack("postgres"));

        Assert.Equal(["shop_db"], again.Plan!.Orphans);
        Assert.Contains("service shop_db is no longer in the file", again.Warnings.Single(), StringComparison.Ordinal);
        Assert.Equal(TaskState.Running, Writer.DesiredState);
    }

    [Fact]
    public async Task A_migration_does_not_start_the_new_writer_while_the_former_one_is_held_back()
    {
        const string Migration = "services: {migrate: {image: 'm:1', depends_on: [postgres], x-orch: {run: before-deploy}}}";
        await scene.RunAsync(Stack("db"));
        var renamed = FileScene.Read(File("postgres", "data:/data"), Migration) with { Prune = true };

        var refused = await scene.DeployAsync(null, renamed, "&force=1");

        Assert.EndsWith("Stop it first: orch service scale shop_db=0", FileScene.MessageOf(refused), StringComparison.Ordinal);
        await scene.ScaleAsync(null, "shop_db", 0);
        Assert.Equal(200, (await scene.DeployAsync(null, renamed)).Status);
        AssertStartsOnlyAfter(() => scene.Users.Scene.Obey());
    }

    [Fact]
    public async Task The_stock_clients_new_writer_waits_until_its_deploy_has_named_the_other_one_too()
    {
        await scene.RunAsync(Stack("db"));

        Assert.Equal(201, (await scene.SendAsync(null, "POST", "/services/create", Stack("postgres").Services[0])).Status);

        scene.Users.Scene.Settle(ApplyRules.Newest);
        scene.Users.Scene.Report(Writer, TaskState.Ready);
        scene.Users.Scene.Settle(ApplyRules.Newest);
        Assert.StartsWith("waits for shop_db, which writes volume shop_data", Writer.Status.Err, StringComparison.Ordinal);
        await scene.UpdateAsync(null, "shop_db", _ => Stack("db").Services[0]);
        scene.Users.Scene.Settle(ApplyRules.Newest);
        Assert.Equal(TaskState.Running, Writer.DesiredState);
    }

    [Theory]
    [InlineData("0.13")]
    [InlineData(ReleaseLabel.Value)]
    public async Task A_stack_of_any_release_stops_first_with_data_in_a_host_path(string release)
    {
        await scene.RunAsync(Web("web:1"));

        var reply = ModelJson.Read<StackReply>((await scene.DeployAsync(null, Web("web:2"))).Bytes);

        scene.Users.Scene.Settle(ApplyRules.Newest);
        Assert.Contains(reply.Warnings, line => line.Contains("shop_web stops first", StringComparison.Ordinal));
        Assert.Equal(TaskState.Ready, scene.State.Tasks.OfService(scene.State.ServiceIndex.Named("shop_web")!.Id).Last().DesiredState);

        StackSpec Web(string image)
        {
            const string Keys = "volumes: ['/srv/a:/a', '/srv/b:/b', 'tie:/tie:ro'], deploy: {update_config: {order: start-first}}";
            const string Pinned = $"{VolumeLabels.Data}: follow, {PathMounts.PlacementLabel}: path, {PathMounts.PathLabel}: /srv/a";
            var spec = FileScene.Read($"{{services: {{web: {{image: '{image}', {Keys}}}}}, volumes: {{tie: {{labels: {{{Pinned}}}}}}}}}");
            var labels = new Dictionary<string, string>(spec.Services[0].Labels) { [ReleaseLabel.Name] = release };
            return spec with { Services = [spec.Services[0] with { Labels = labels }] };
        }
    }

    private ServiceTask Writer => scene.State.Tasks.OfService(scene.State.ServiceIndex.Named("shop_postgres")!.Id).Single();

    private static string File(string name, string mount) =>
        $"{{services: {{{name}: {{image: 'postgres:17', volumes: ['{mount}']}}}}, volumes: {{data: {{}}}}}}";

    private static StackSpec Stack(string name, string mount = "data:/data") => FileScene.Read(File(name, mount));

    private void AssertStartsOnlyAfter(Action stop)
    {
        scene.Users.Scene.Settle(ApplyRules.Newest);
        Assert.Equal(TaskState.Ready, Writer.DesiredState);
        stop();
        scene.Users.Scene.Settle(ApplyRules.Newest);
        Assert.Equal(TaskState.Running, Writer.DesiredState);
    }
}
