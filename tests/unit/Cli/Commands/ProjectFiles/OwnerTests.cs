using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

/// <summary>The owners that a deploy gives to paths of a node and to anonymous volumes.</summary>
public sealed class OwnerTests : MountScene
{
    private const string Socket = "volumes: ['/var/run/docker.sock:/var/run/docker.sock']";

    [Fact]
    public async Task The_users_of_a_written_path_are_tied_to_the_node_that_has_its_files()
    {
        Nodes[0] = Nodes[0] with { Paths = [new("/srv/db")] };
        Nodes[1] = Nodes[1] with { Paths = [new("/srv/db") { HasContent = true }] };
        await DeployAsync("""
            services:
              db: {image: web, volumes: ['/srv/db:/db']}
              dump: {image: web, volumes: ['/srv/db:/db:ro']}
              clock: {image: web, volumes: ['/etc/localtime:/etc/localtime']}
              logs: {image: web, volumes: [{type: bind, source: /srv/db, target: /db}], deploy: {mode: global}}
            """);
        Assert.All(["db", "dump"], service => Assert.Equal(
            ("app_path-srv-db", "b"), (MountsOf(service)[1].Source, PathMounts.Label(MountsOf(service)[1], PathMounts.NodeLabel))));
        Assert.All(["clock", "logs"], service => Assert.Single(MountsOf(service)));
    }

    [Theory]
    [InlineData("volumes: {data: {x-orch: {copies: 1}}}", "/srv/logs", PathMounts.GroupPlacement)]
    [InlineData("volumes: {data: {x-orch: {copies: 1}}}", "/srv/other", PathMounts.PathPlacement)]
    [InlineData("volumes: {data: }", "/srv/logs", PathMounts.PathPlacement)]
    [InlineData("volumes: {data: }\nx-orch: {volumes: {copies: 1}}", "/srv/logs", PathMounts.PathPlacement)]
    public async Task Only_a_volume_s_own_copies_let_its_users_leave_a_path_and_only_if_another_node_has_that(
        string volumes, string otherNodesPath, string placement)
    {
        Nodes[0] = Nodes[0] with { Paths = [new(otherNodesPath)] };
        Nodes[1] = Nodes[1] with { Paths = [new("/srv/logs") { HasContent = true }] };
        var compose = $$"""
            services:
              db: {image: web, volumes: ['data:/data', '/srv/logs:/logs']}
              shipper: {image: web, volumes: ['/srv/logs:/logs:ro']}
            {{volumes}}
            """;
        var warns = (await DeployAsync(compose)).Contains("WARNING: the files in /srv/logs stay behind", StringComparison.Ordinal);
        Assert.Equal(placement == PathMounts.GroupPlacement, warns);
        var name = MountsOf("db")[^1].Source;

        await DeployAsync(compose);
        Assert.All([MountsOf("db")[^1], MountsOf("shipper")[^1]], group => Assert.Equal(
            (name, placement, "b"),
            (group.Source, PathMounts.Label(group, PathMounts.PlacementLabel), PathMounts.Label(group, PathMounts.NodeLabel))));
    }

    [Fact]
    public async Task A_relative_path_that_a_node_has_stays_that_node_s_and_follow_fills_a_volume_from_it()
    {
        Nodes[1] = Nodes[1] with { Paths = [new(At("data")) { HasContent = true }] };
        await DeployAsync("services: {db: {image: web, volumes: ['./data:/db']}}");
        Assert.Equal($"/db=bind:{At("data")}", Describe("db").First());

        await DeployAsync("services: {db: {image: web, volumes: [{type: bind, source: ./data, target: /db, x-orch: {data: follow}}]}}");
        var mount = Assert.Single(MountsOf("db"));
        Assert.Equal(
            ("app_data", At("data"), "b", 0),
            (mount.Source, PathMounts.Label(mount, PathMounts.SourceLabel), PathMounts.Label(mount, PathMounts.NodeLabel), Uploads));
    }

    [Fact]
    public async Task A_service_of_an_older_release_keeps_its_mounts()
    {
        const string Compose = $"services: {{db: {{image: db, volumes: ['./data:/db', /cache]}}, proxy: {{image: web, {Socket}}}}}";
        var file = ComposeReader.Read(new() { Files = [new("compose.yml", Encoding.UTF8.GetBytes(Compose), null)], Folder = At("") }).File!;
        Spec = StackConversion.Convert(file, "app", prune: false); // the mounts as the file has them
        List<string> before = [.. Describe("db"), .. Describe("proxy")];
        Nodes[0] = Nodes[0] with { Paths = [new(At("data")) { HasContent = true }] };
        Assert.Contains("Path ./data stays", await DeployAsync(Compose), StringComparison.Ordinal);
        Assert.Equal(before, [.. Describe("db"), .. Describe("proxy")]);
    }

    [Fact]
    public async Task Anonymous_volumes_and_those_of_the_image_belong_to_their_replica()
    {
        const string Compose = "services: {db: {image: db, volumes: [/cache]}, job: {image: db, deploy: {mode: replicated-job}}}";
        string[] expected = ["/cache=volume:app_db_cache_{{.Task.Slot}}", "/var/lib/db=volume:app_db_var-lib-db_{{.Task.Slot}}"];
        await DeployAsync(Compose);
        Assert.Equal(expected, Describe("db"));
        Assert.Empty(MountsOf("job"));
        Assert.Equal("", await DeployAsync(Compose));
        Assert.Equal(expected, Describe("db"));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(", deploy: {placement: {constraints: [node.role==manager]}}", false)]
    public async Task A_stack_with_the_engine_s_socket_stays_together_unless_it_was_written_for_a_cluster(string keys, bool isOnOneNode)
    {
        await DeployAsync($"services: {{proxy: {{image: web, {Socket}{keys}}}, web: {{image: web}}}}");
        Assert.Equal(isOnOneNode ? ["app_engine-group"] : [], MountsOf("web").Select(mount => mount.Source));
        Assert.Equal(isOnOneNode, Spec.Services[0].TaskTemplate.ContainerSpec!.Labels.ContainsKey("com.docker.compose.service"));
    }

    [Theory]
    [InlineData("deploy: {update_config: {order: start-first}}", true)]
    [InlineData("x-orch: {canary: {replicas: 1}}, deploy: {replicas: 2}", true)]
    [InlineData("deploy: {update_config: {order: start-first}}, volumes: [{type: volume, target: /var/lib/db, x-orch: {data: local}}]", false)]
    public async Task An_update_that_overlaps_its_tasks_keeps_the_image_s_volume_unless_that_is_a_cache(string keys, bool isKept)
    {
        await DeployAsync($"services: {{db: {{image: db, {keys}}}}}");
        Assert.Equal(isKept, MountsOf("db").Any(mount => mount.Source == "app_db_var-lib-db_{{.Task.Slot}}"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("x-orch: {dialect: swarm}")]
    public async Task Both_dialects_keep_the_data_of_anonymous_volumes(string top)
    {
        await DeployAsync($"{top}\nservices: {{db: {{image: db, deploy: {{replicas: 1}}}}}}");
        Assert.Equal(["/var/lib/db=volume:app_db_var-lib-db_{{.Task.Slot}}"], Describe("db"));
    }

    [Fact]
    public async Task The_stack_s_settings_cover_all_its_volumes_and_the_deploy_names_the_rest()
    {
        var output = await DeployAsync("""
            x-orch: {volumes: {copies: 1}}
            services:
              db: {image: db, volumes: ['./data:/data', 'plain:/plain', 'own:/own']}
              logs: {image: web, volumes: ['/srv/logs:/logs']}
              cache: {image: web, volumes: [{type: volume, target: /cache, x-orch: {data: local}}]}
            volumes: {plain: , own: {x-orch: {copies: 2}}}
            """);
        Assert.Equal(["1", "1", "2", "1"], MountsOf("db").Select(mount => PathMounts.Label(mount, VolumeLabels.Copies)));
        Assert.Contains("WARNING: x-orch.volumes does not cover the path /srv/logs", output, StringComparison.Ordinal);
        Assert.DoesNotContain("at /cache", output, StringComparison.Ordinal);
    }
}
