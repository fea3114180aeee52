using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Manager.ProjectFiles.Resolution;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Unit.Manager.Deploys;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Previews;

public sealed class PreviewAdmissionTests
{
    private const string Shop = """
        x-orch: {protected: true}
        services:
          web:
            image: web
            ports: ["8080:80"]
            volumes: [data:/data]
            x-orch: {routes: [api.shop.example, shop.example, {host: s.example, redirect: shop.example}]}
        volumes:
          data: {name: shop-db}
        """;

    private readonly FileScene scene = new();

    [Theory]
    [InlineData(null)]
    [InlineData("previews")]
    public async Task A_preview_runs_beside_production_whichever_comes_first(string? user)
    {
        scene.Users.Add(new() { Name = "previews", Role = UserRole.Deployer, Stacks = ["pr-1", "pr-2"] });
        Assert.Equal("https://pr-1.shop.example", (await SucceedAsync(user, "pr-1", Plan("pr-1"))).PreviewUrl);
        Assert.Null((await scene.RunAsync(FileScene.Read(Shop))).PreviewUrl);
        Assert.Equal("https://pr-2.shop.example", (await SucceedAsync(user, "pr-2", Plan("pr-2"))).PreviewUrl);
    }

    [Fact]
    public async Task An_older_client_cannot_deploy_productions_file_into_a_preview()
    {
        await SucceedAsync(null, "pr-1", Plan("pr-1"));
        var message = FileScene.MessageOf(await DeployAsync(null, "pr-1", Read("pr-1", Shop, lifetime: null)));
        foreach (var words in new[] { "is a preview", "protected", "publishes no port", "host name shop.example", "volume shop-db" })
            Assert.Contains(words, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("publishes no port", "", "", "'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':9000}]},")]
    [InlineData("use pr-1.shop.example", "", "", "'Orch':{'Routes':[{'Host':'shop.example'}]},")]
    [InlineData("node's network", "", "'Networks':[{'Target':'host'}],", "'Orch':{},")]
    [InlineData("network shop_default is not", "", "'Networks':[{'Target':'shop_default'}],", "")]
    [InlineData("reserves no CPU", "", "'Resources':{'Reservations':{'NanoCPUs':1000000000}},", "")]
    [InlineData("cpu_shares", "'Orch':{'CpuShares':1025},", "", "")]
    [InlineData("blkio_config.weight", "'Orch':{'BlockIo':{'Weight':900}},", "", "")]
    [InlineData("oom_score_adj", "'OomScoreAdj':-1,", "", "")]
    [InlineData("node's path /srv", "'Mounts':[{'Type':'bind','Source':'/srv','Target':'/srv'}],", "", "")]
    [InlineData("external volume other", "'Mounts':[{'Type':'volume','Source':'other','Target':'/data'}],", "", "")]
    [InlineData("secret vault", "'Secrets':[{'SecretID':'secret-1','SecretName':'vault','File':{'Name':'key'}}],", "", "")]
    [InlineData("secret vault", "'Secrets':[{'SecretID':'secret-1','File':{'Name':'key'}}],", "", "")]
    [InlineData("Traefik's name zip", "'Labels':{'traefik.http.middlewares.zip.compress':'true'},", "", "")]
    [InlineData(
        "no backups",
        "'Mounts':[{'Type':'volume','Source':'pr-1_a','Target':'/a','VolumeOptions':"
        + "{'Labels':{'orch.backup.to':'/backups','orch.backup.password':'vault'}}}],", "", "")]
    public async Task An_admins_single_service_keeps_the_rules_too(string reason, string container, string task, string service)
    {
        await scene.RunAsync(FileScene.Read("services: {db: {image: web}}"));
        await SucceedAsync(null, "pr-1", Plan("pr-1"));
        var body = $"{{{service}'Labels':{{'{StackSpec.NamespaceLabel}':'pr-1'}},"
            + $"'TaskTemplate':{{{task}'ContainerSpec':{{{container}'Image':'web'}}}},'Name':";
        var version = scene.State.ServiceIndex.Named("pr-1_web")!.Version.Index;
        var updated = await scene.Users.SendAsync(null, "POST", $"/services/pr-1_web/update?version={version}", body + "'pr-1_web'}");
        var created = await scene.Users.SendAsync(null, "POST", "/services/create", body + "'pr-1_new'}");
        Assert.All([updated, created], call => Assert.Contains(reason, FileScene.MessageOf(call), StringComparison.Ordinal));
    }

    [Fact]
    public async Task No_label_moves_a_service_out_of_a_preview_or_into_it()
    {
        await scene.RunAsync(FileScene.Read("services: {db: {image: web}}"));
        await SucceedAsync(null, "pr-1", Plan("pr-1"));
        var left = await scene.UpdateAsync(null, "pr-1_web", spec => spec with { Labels = new Dictionary<string, string>() });
        var labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = "pr-1" };
        var joined = await scene.UpdateAsync(null, "shop_db", spec => spec with { Labels = labels });
        Assert.Contains("to expire with it", FileScene.MessageOf(left), StringComparison.Ordinal);
        Assert.Contains("shop_db was made without an expiry", FileScene.MessageOf(joined), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preview_can_be_scaled_and_rolled_back()
    {
        await SucceedAsync(null, "pr-1", Plan("pr-1"));
        await SucceedAsync(null, "pr-1", Plan("pr-1", Shop.Replace("image: web", "image: web:2", StringComparison.Ordinal)));
        await scene.Users.AdminAsync("POST", "/orch/stacks/pr-1/rollback?to=1");
        Assert.Equal("", FileScene.MessageOf(await scene.ScaleAsync(null, "pr-1_web", 0)));
    }

    [Theory]
    [InlineData("x-orch: {routes: [api.shop.example/v1]}", "another stack has the host name api.shop.example")]
    [InlineData("volumes: [data:/data]", "another stack has the volume api_data")]
    public async Task A_name_of_production_that_looks_like_the_previews_stays_productions(string keys, string reason)
    {
        await scene.RunAsync(FileScene.Read($"{{services: {{web: {{image: web, {keys}}}}}, volumes: {{data: {{name: api_data}}}}}}"));
        var preview = Plan("api", Shop.Replace("api.shop.example, ", "", StringComparison.Ordinal));
        Assert.Contains(reason, FileScene.MessageOf(await DeployAsync(null, "api", preview)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_lasting_stack_is_warned_that_another_lasting_one_has_a_copy_of_its_folder()
    {
        Assert.Equal(0, await CountWarningsAsync("pr-1", TimeSpan.FromDays(7)));
        Assert.Equal(0, await CountWarningsAsync("shop", null));
        Assert.Equal(0, await CountWarningsAsync("pr-2", TimeSpan.FromDays(7)));
        Assert.Equal(1, await CountWarningsAsync("staging", null));

        async Task<int> CountWarningsAsync(string stack, TimeSpan? lifetime)
        {
            StatedSource folder = new("/app/up") { Place = "./up", Entry = CheckoutEntry.Folder, Locations = ["/app/up"] };
            var spec = Read(stack, "services: {web: {image: web, volumes: [./up:/up]}}", lifetime);
            var reply = await SucceedAsync(null, stack, spec with { Paths = new() { Sources = [folder] } });
            return reply.Warnings.Count(warning => warning.Contains("mounts ./up too", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task No_change_gives_a_preview_a_nodes_address_with_the_port_of_its_counterpart()
    {
        var node = "192.0.2.9";
        scene.Users.Do(new JoinNode(Scene.NodeOf(9) with { Status = new() { Addr = node } }) { At = scene.Users.Scene.Now });
        await SucceedAsync(null, "shop", Read("shop", "services: {db: {image: db, ports: ['6000:5432']}}", null));
        await SucceedAsync(null, "tools", Read("tools", "services: {mail: {image: mail, ports: ['2525:25']}}", null));
        await SucceedAsync(null, "pr-1", Plan("pr-1", FileWith(2525)));

        var expected = $"{node}:6000 in URL leads to production's port 6000, because a preview publishes no port: use db:5432";
        var deploy = await DeployAsync(null, "pr-2", Plan("pr-2", FileWith(6000)));
        Assert.EndsWith(expected, FileScene.MessageOf(deploy), StringComparison.Ordinal);
        var update = await scene.UpdateAsync(null, "pr-1_web", spec => spec with
        {
            TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Env = [$"URL={node}:6000"] } },
        });
        Assert.EndsWith(expected, FileScene.MessageOf(update), StringComparison.Ordinal);

        string FileWith(int port) => $"services: {{db: {{image: db}}, web: {{image: web, environment: ['URL=x://u:p@{node}:{port}']}}}}";
    }

    [Fact]
    public async Task Services_that_use_their_host_do_not_begin_on_a_manager_that_the_deployers_constraints_exclude()
    {
        scene.Users.Add(new() { Name = "previews", Role = UserRole.Deployer, Stacks = ["pr-*"], Constraints = ["node.role==worker"] });
        var spec = Plan("pr-1", "services: {web: {image: web, extra_hosts: ['host.docker.internal:host-gateway']}}");
        await SucceedAsync("previews", "pr-1", spec with { Paths = new() { Dialect = "compose" } });
        var group = Assert.Single(scene.Users.Spec("pr-1_web").TaskTemplate.ContainerSpec!.Mounts);
        Assert.Null(PathMounts.Label(group, PathMounts.NodeLabel));
    }

    [Fact]
    public void Five_times_the_writable_folders_allocate_less_than_ten_times_the_memory()
    {
        Measure(10); // fills static fields
        Assert.InRange(Measure(250), 0, 10 * Measure(50));

        static long Measure(int count)
        {
            var paths = Enumerable.Range(1, count).Select(n => FormattableString.Invariant($"plugins/{n}")).ToList();
            var spec = Plan("pr-1", $"services: {{web: {{image: web, volumes: [{string.Join(',', paths.Select(p => $"./{p}:/{p}"))}]}}}}");
            var settings = new Dictionary<string, string>(StringComparer.Ordinal) { ["orch.data"] = "follow" };
            var sources = paths.ConvertAll(path =>
                new StatedSource($"/app/{path}") { Place = $"./{path}", Entry = CheckoutEntry.Folder, Settings = settings });
            var before = GC.GetAllocatedBytesForCurrentThread();
            var resolved = new MountResolver("pr-1", spec with { Paths = new() { Sources = sources } }, new()).Resolve([]);
            Assert.Equal(count, resolved.DryRun.Folders.Count(folder => folder.Record.Volume is not null));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static StackSpec Plan(string stack, string file = Shop) => Read(stack, file, TimeSpan.FromDays(7));

    private static StackSpec Read(string stack, string file, TimeSpan? lifetime) => StackConversion.Convert(
        ComposeReader.Read(FileScene.Inputs(file) with { Deployed = new(stack, []), ExpireAfter = lifetime }).File!, stack, prune: false);

    private Task<ApiCall> DeployAsync(string? user, string stack, StackSpec spec) =>
        scene.SendAsync(user, "PUT", $"/orch/stacks/{stack}?steps=1&plan=1", spec);

    private async Task<StackReply> SucceedAsync(string? user, string stack, StackSpec spec)
    {
        var call = await DeployAsync(user, stack, spec);
        Assert.True(call.Status == 200, call.Text);
        scene.Users.Run();
        return ModelJson.Read<StackReply>(call.Bytes);
    }
}
