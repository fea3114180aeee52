using System.Text.Json.Nodes;
using Orchestrator.Cli.Client;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Server.Import;

public sealed class SwarmImportTests
{
    private const string Ports = """
        "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishMode": "ingress"},
          {"TargetPort": 53, "PublishedPort": 53, "PublishMode": "host"}]},
        """;

    private const string Chosen = """ "Endpoint": {"Ports": [{"TargetPort": 80, "PublishedPort": 30004, "PublishMode": "ingress"}]}, """;

    private readonly DockerScene scene = new();

    [Fact]
    public void A_spec_names_networks_and_secrets_and_has_the_form_of_a_deploy()
    {
        scene.Networks.Add(new() { Id = new("n1"), Name = "shop_default" });
        scene.Service(
            "shop_web", """ "Env": ["A1=2", "A=1"], "Secrets": [{"SecretID": "s1", "SecretName": "key"}], """,
            """ "Networks": [{"Target": "n1", "Aliases": ["web"]}], """, """ "UpdateConfig": {"Order": "stop-first"}, """);

        var spec = Assert.Single(scene.Plan().Services).Spec;

        Assert.Equal("shop_default", Assert.Single(spec.TaskTemplate.Networks).Target);
        Assert.Equal(["A=1", "A1=2"], spec.TaskTemplate.ContainerSpec!.Env);
        Assert.Equal("", Assert.Single(spec.TaskTemplate.ContainerSpec.Secrets).SecretId);
        Assert.Null(spec.UpdateConfig!.Order);
    }

    [Fact]
    public void A_port_that_the_swarm_chose_keeps_its_number_in_both_directions()
    {
        var source = scene.Service("shop_web", spec: Ports, service: Chosen).Read();

        Assert.Equal([30004, 53], source.Services[0].Spec.EndpointSpec!.Ports.Select(port => port.PublishedPort));
        Assert.Equal(30004, (int)JsonNode.Parse(source.Workloads[0].Original!)!["EndpointSpec"]!["Ports"]![0]!["PublishedPort"]!);
    }

    [Fact]
    public void A_stopped_service_has_no_replicas_and_no_ports_of_the_mesh_and_keeps_unknown_members()
    {
        var source = scene.Service("shop_web", spec: Ports + """ "Novel": 7, """).Read();

        var stopped = JsonNode.Parse(SuspensionPlan.Stop(source.Workloads[0].Original!))!;

        Assert.Equal((0, 7), ((int)stopped["Mode"]!["Replicated"]!["Replicas"]!, (int)stopped["Novel"]!));
        Assert.Equal(53, (int)Assert.Single(stopped["EndpointSpec"]!["Ports"]!.AsArray())!["TargetPort"]!);
        Assert.Contains("service shop_web: orch has no Novel, and leaves it out", source.Differences);
    }

    [Fact]
    public void A_global_service_is_stopped_by_one_constraint_however_often()
    {
        var once = SuspensionPlan.Stop("""{"Mode": {"Global": {}}, "TaskTemplate": {}}""");

        Assert.Single(JsonNode.Parse(once)!["TaskTemplate"]!["Placement"]!["Constraints"]!.AsArray());
        Assert.Equal(once, SuspensionPlan.Stop(once));
    }

    [Fact]
    public void The_way_back_allows_only_the_hosts_with_the_data()
    {
        var placed = JsonNode.Parse(
            SuspensionPlan.Place("""{"TaskTemplate": {"Placement": {"Constraints": ["x==y"]}}}""", ["b"], ["a", "b", "c"]))!;

        Assert.Equal("""["x==y","node.id!=a","node.id!=c"]""", placed["TaskTemplate"]!["Placement"]!["Constraints"]!.ToJsonString());
        Assert.Equal(1, (int)placed["Mode"]!["Replicated"]!["Replicas"]!);
    }

    [Fact]
    public void A_job_is_not_run_again_and_one_that_runs_is_waited_for()
    {
        const string job = """ "Mode": {"ReplicatedJob": {}}, """;
        scene.Service("shop_migrate", spec: job).Task("shop_migrate", 0, "a", state: TaskState.Complete)
            .Service("shop_once", template: """ "RestartPolicy": {"Condition": "none"}, """)
            .Task("shop_once", 1, "a", state: TaskState.Complete)
            .Service("shop_invoices", template: """ "RestartPolicy": {"Condition": "none"}, """)
            .Task("shop_invoices", 1, "a", state: TaskState.Failed)
            .Service("shop_report", spec: job).Task("shop_report", 0, "a");

        var steps = scene.Plan();

        Assert.Empty(steps.Services);
        Assert.Empty(scene.Read().Workloads);
        Assert.StartsWith("service shop_report is a job that is still running", Assert.Single(steps.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void One_stack_comes_with_the_external_objects_that_it_uses()
    {
        scene.Networks.AddRange([new() { Id = new("n1"), Name = "front" }, new() { Id = new("n2"), Name = "other" }]);
        const string front = """ "Networks": [{"Target": "n1"}], """;

        var steps = scene.Service("shop_web", template: front).Service("blog_web", template: front).Plan("shop");

        Assert.Equal(("shop_web", "front"), (Assert.Single(steps.Services).Name, Assert.Single(steps.Networks).Name));
        Assert.Contains(steps.Differences, text => text.StartsWith("service blog_web stays in the Swarm", StringComparison.Ordinal));
        Assert.Equal("--stack shp: the Swarm has only these stacks: blog, shop", Assert.Single(scene.Plan("shp").Problems));
    }

    [Fact]
    public void A_network_keeps_its_subnet_unless_the_cluster_uses_it()
    {
        static Network With(string name, string subnet) =>
            new() { Id = new(name), Name = name, Ipam = new() { Config = [new() { Subnet = subnet }] } };
        scene.Networks.AddRange([With("a", "10.0.1.0/24"), With("b", "10.0.2.0/24"), With("mesh", "10.0.0.0/24") with { Ingress = true }]);
        scene.Target = scene.Target with { Networks = [With("mine", "10.0.0.0/23")] };

        Assert.Equal([("b", "10.0.2.0/24"), ("a", null)], scene.Plan().Networks.Select(n => (n.Name, n.Ipam?.Config[0].Subnet)));
    }

    [Fact]
    public void Nodes_get_the_labels_and_constraints_name_the_nodes()
    {
        scene.Hosts["b"] = scene.Hosts["b"] with { Labels = new Dictionary<string, string> { ["disk"] = "ssd" } };
        scene.Service("shop_db", template: """ "Placement": {"Constraints": ["node.labels.disk == ssd", "node.id == swarm-b"]}, """);

        var steps = scene.Task("shop_db", 1, "b").Plan();

        Assert.Empty(steps.Problems);
        Assert.Equal(new NodeLabel("orch-b", "disk", "ssd"), Assert.Single(steps.Labels));
        Assert.Equal(["node.labels.disk == ssd", "node.id==orch-b"], steps.Services[0].Spec.TaskTemplate.Placement!.Constraints);
    }

    [Fact]
    public void All_reasons_against_an_import_are_named_at_once()
    {
        scene.Target = scene.Target with { DataPathPort = 4789, Services = ["shop_web"] };
        scene.Secrets.Add(new() { Id = "s", Spec = new() { Name = "key", Templating = new() { Name = "golang" } } });
        scene.Map["d"] = "a";
        scene.Service("shop_web", template: """ "Placement": {"Constraints": ["engine.labels.gpu==1"]}, """).Task("shop_web", 1, "a");

        string[] expected =
            ["--map d=a", "--data-path-port 4791", "engine.labels.gpu==1", "exists in this cluster", "--template-driver golang key FILE"];
        Assert.Equal(expected, scene.Plan().Problems.Select(problem => expected.Single(problem.Contains)));
    }

    [Fact]
    public void Dockers_socket_becomes_orchs_only_where_docker_stays()
    {
        scene.Service("edge_proxy", """ "Mounts": [{"Type": "bind", "Source": "/var/run/docker.sock", "Target": "/s"}], """)
            .Task("edge_proxy", 1, "a");
        Assert.Equal("/run/orch/orch.sock", scene.Plan().Services[0].Mounts[0].Source);

        scene.Map["a"] = "b";
        Assert.Equal("/var/run/docker.sock", scene.Plan().Services[0].Mounts[0].Source);
    }

    [Fact]
    public void A_new_host_with_the_old_name_is_another_machine()
    {
        var successor = DockerScene.NodeNamed("a") with { Status = new() { State = NodeState.Ready, Addr = "new" } };
        scene.Target = new() { DataPathPort = 4789, Nodes = [successor] };
        scene.Service("shop_web", """ "Mounts": [{"Type": "bind", "Source": "/srv", "Target": "/srv"}], """).Task("shop_web", 1, "a");

        var steps = scene.Plan();

        Assert.Empty(steps.Problems);
        Assert.Contains(steps.Differences, text => text.Contains("mounts /srv of host a, which is NOT copied", StringComparison.Ordinal));
    }

    [Fact]
    public void The_image_is_that_of_the_running_container_with_its_registrys_digest()
    {
        var digest = $"sha256:{new string('1', 64)}";
        scene.Service("shop_web").Task("shop_web", 1, "b");
        scene.Hosts["a"] = scene.Hosts["a"] with { Images = [new() { Id = "sha256:newer", RepoTags = ["app:1"] }] };
        scene.Hosts["b"] = scene.Hosts["b"] with { Images = [scene.Hosts["b"].Images[0] with { RepoDigests = [$"app@{digest}"] }] };

        Assert.Equal(
            new ImageTransfer("app:1", "swarm-b", "sha256:0123456789abcdef", $"app:1@{digest}"), Assert.Single(scene.Plan().Images));
    }

    [Theory]
    [InlineData("unix:///var/run/docker.sock", "ssh://192.0.2.7")]
    [InlineData("ssh://admin@manager:2222", "ssh://admin@192.0.2.7:2222")]
    [InlineData("ssh://manager/run/user/7/docker.sock", "ssh://192.0.2.7/run/user/7/docker.sock")]
    [InlineData("tcp://manager:2376", "tcp://192.0.2.7:2376")]
    public void Other_hosts_are_reached_as_the_manager_is(string from, string expected) =>
        Assert.Equal(expected, DockerHosts.Derive(EngineAddress.Find(new(from), new Dictionary<string, string>()), "192.0.2.7"));
}
