using System.Text;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Tests.Unit.Server.Import;

public sealed class ComposeImportTests
{
    private static readonly string Anonymous = new('e', 64);
    private static readonly Ipam Chosen = new() { Config = [new() { Subnet = "172.19.0.0/16" }] };
    private static readonly ContainerConfig Image = new() { Env = ["PATH=/bin"], Entrypoint = ["init"], Cmd = ["serve"], User = "app" };

    private static readonly ComposeContainer Web = new(ModelJson.Read<ContainerInspect>(Encoding.UTF8.GetBytes($$"""
        { "Id": "c1", "Name": "/notes-web-1", "State": {"Status": "running", "Running": true},
          "Config": { "Image": "app:1", "Hostname": "0123456789ab", "User": "app", "Env": ["B=2", "A=1", "PATH=/bin"],
            "Entrypoint": ["init"], "Cmd": ["serve"],
            "Labels": { "com.docker.compose.project": "notes", "com.docker.compose.service": "web", "team": "blue",
              "com.docker.compose.depends_on": "db:service_healthy:false,migrate:service_completed_successfully:false" } },
          "HostConfig": {"RestartPolicy": {"Name": "always"}, "Memory": 1000, "MemorySwap": 2000, "ShmSize": 67108864,
            "IpcMode": "private"},
          "Mounts": [ {"Type": "volume", "Name": "{{Anonymous}}", "Destination": "/var/cache", "RW": true},
            {"Type": "bind", "Source": "/srv/key", "Destination": "/run/secrets/key"},
            {"Type": "bind", "Source": "/srv/www", "Destination": "/www", "Propagation": "rprivate"} ],
          "NetworkSettings": {
            "Ports": { "80/tcp": [{"HostIp": "0.0.0.0", "HostPort": "8080"}, {"HostIp": "::", "HostPort": "8080"}], "81/tcp": null,
              "53/udp": [{"HostIp": "127.0.0.1", "HostPort": "53"}] },
            "Networks": {"notes_default": {"Aliases": ["notes-web-1", "web", "0123456789ab"]} } } }
        """)), Image)
    {
        Secrets = new Dictionary<string, byte[]> { ["/run/secrets/key"] = [1, 2] },
    };

    [Fact]
    public void A_port_that_is_published_only_on_the_IPv6_wildcard_admits_only_IPv6_clients()
    {
        var settings = ModelJson.Read<ContainerNetworkSettings>("""{"Ports": {"80/tcp": [{"HostIp": "::", "HostPort": "8080"}]}}"""u8.ToArray());
        var web = Web with { Inspect = Web.Inspect with { NetworkSettings = Web.Inspect.NetworkSettings with { Ports = settings.Ports } } };
        var port = Assert.Single(Assert.Single(Read(web).Services).Spec.EndpointSpec!.Ports);
        Assert.Equal((8080, null, "::/0"), (port.PublishedPort, port.HostIp, Assert.Single(port.Allow)));
    }

    [Fact]
    public void A_service_has_only_the_settings_of_its_file()
    {
        var source = Read(Web);
        var spec = Assert.Single(source.Services).Spec;
        var container = spec.TaskTemplate.ContainerSpec!;

        Assert.Equal("notes_web", spec.Name);
        Assert.Equal(["A=1", "B=2"], container.Env);
        Assert.Equal([StackSpec.NamespaceLabel, "team"], container.Labels.Keys);
        Assert.True(container is { Command: [], Args: [], User: null, Hostname: null, Orch: null });
        Assert.Equal(["web"], Assert.Single(spec.TaskTemplate.Networks).Aliases);
        Assert.Equal(
            [(53, "udp", "127.0.0.1"), (8080, "tcp", null)], spec.EndpointSpec!.Ports.Select(p => (p.PublishedPort, p.Protocol, p.HostIp)));
        Assert.True(Assert.Single(source.Networks) is { Name: "notes_default", Driver: "overlay", Ipam: null });
        Assert.True(Assert.Single(source.Secrets) is { Name: "notes_key", Data: [1, 2] });
        Assert.Contains("always", Assert.Single(source.Workloads).Original, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("init", "work", "", "work")]
    [InlineData("sh", "serve", "sh", "serve")]
    [InlineData("", "serve", "serve", "")]
    public void The_program_is_the_containers(string entrypoint, string cmd, string command, string args)
    {
        var changed =
            Web with { Inspect = Web.Inspect with { Config = Web.Inspect.Config with { Entrypoint = [entrypoint], Cmd = [cmd] } } };

        var container = Read(changed).Services[0].Spec.TaskTemplate.ContainerSpec!;

        Assert.Equal((command, args), (string.Concat(container.Command), string.Concat(container.Args)));
    }

    [Fact]
    public void A_health_check_has_only_the_members_that_differ_from_the_images()
    {
        var images = new HealthConfig { Test = ["CMD", "ping"], Retries = 3, Timeout = TimeSpan.FromSeconds(2) };
        var config = Web.Inspect.Config with { Healthcheck = images with { Retries = 9 } };

        var source = Read(new ComposeContainer(Web.Inspect with { Config = config }, Image with { Healthcheck = images }));

        Assert.True(source.Services[0].Spec.TaskTemplate.ContainerSpec!.Healthcheck is { Test: [], Retries: 9, Timeout.Ticks: 0 });
    }

    [Fact]
    public void An_anonymous_volume_gets_a_name_and_a_bind_keeps_the_service_on_its_host()
    {
        var source = Read(Web);

        var steps = ImportPlan.Plan(source, new DockerScene().Target, [], new Dictionary<string, string>(), DockerScene.Machine);

        Assert.Equal((Anonymous, "notes_web-var-cache", "orch-b"), steps.Volumes.Select(v => (v.SourceName, v.Name, v.Node)).Single());
        Assert.Equal(["node.hostname==b"], steps.Services[0].Spec.TaskTemplate.Placement!.Constraints);
    }

    [Fact]
    public void A_container_that_has_done_its_work_is_neither_created_nor_waited_for()
    {
        var source = Read(
            Web, Other("db", new() { Status = ContainerRunState.Running, Running = true }),
            Other("migrate", new() { Status = ContainerRunState.Exited }));

        Assert.Equal("notes_migrate", source.Services.Single(service => service.IsFinished).Name);
        Assert.Equal(
            new ServiceDependency { Service = "notes_db", Condition = DependencyCondition.Healthy },
            Assert.Single(source.Services[^1].Spec.Orch!.DependsOn));
    }

    [Fact]
    public void Services_that_share_an_anonymous_volume_get_one_copy_of_it()
    {
        var reader = Other("backup", Web.Inspect.State);
        reader = reader with
        {
            Inspect = reader.Inspect with { Mounts = [Web.Inspect.Mounts[0]], HostConfig = new() { VolumesFrom = ["c1"] } },
        };

        var steps = ImportPlan.Plan(Read(Web, reader), new DockerScene().Target, [], new Dictionary<string, string>(), DockerScene.Machine);

        Assert.Equal("notes_web-var-cache", Assert.Single(steps.Volumes).Name);
        Assert.Equal(2, steps.Services.Count(s => s.Spec.TaskTemplate.ContainerSpec!.Mounts.Any(m => m.Source == "notes_web-var-cache")));
    }

    [Fact]
    public void A_service_that_shares_the_volume_of_one_replica_gets_that_of_its_slot()
    {
        var (first, own) = (Web.Inspect.Mounts[0], Web.Inspect.Mounts[0] with { Name = new('f', 64) });
        var second = Web with { Inspect = Web.Inspect with { Id = "c2", Name = "/notes-web-2", Mounts = [own] } };
        var reader = Other("backup", Web.Inspect.State);

        var source = Read(Web, second, reader with { Inspect = reader.Inspect with { Mounts = [first] } });

        Assert.Equal(
            ["notes_web-var-cache-1", "notes_web-var-cache-{{.Task.Slot}}"],
            source.Services.Select(service => service.Mounts.Single(mount => mount.Type == "volume").Source));
    }

    [Theory]
    [InlineData("A=backup.{{ .Extension }}")]
    [InlineData("A={{.Service.Name}}{{{")]
    public void Braces_in_a_variable_stay_text(string entry)
    {
        var source = Read(Web with { Inspect = Web.Inspect with { Config = Web.Inspect.Config with { Env = [entry] } } });

        var template = Assert.Single(source.Services[0].Spec.TaskTemplate.ContainerSpec!.Env);
        Assert.Equal(entry, Template.Parse(template).Render(new TemplateRecord(), new()));
    }

    [Fact]
    public void The_plan_names_the_lost_names_of_containers_and_the_ports_that_lose_IPv6()
    {
        var app = Other("app", Web.Inspect.State);
        app = app with { Inspect = app.Inspect with { Config = app.Inspect.Config with { Env = ["URL=http://notes-web-1/"] } } };

        var differences = Read(Web, app).Differences;

        Assert.Contains("service app refers to the container notes-web-1, which will NOT resolve: write web instead", differences);
        Assert.Contains(differences, text => text.Contains("with the setting ipv6: 8080.", StringComparison.Ordinal));
    }

    private static ComposeContainer Other(string service, ContainerStateReply state) => new(
        new()
        {
            Id = service, Name = $"/notes-{service}-1", State = state,
            Config =
                new() { Labels = new Dictionary<string, string> { [ComposeLabels.Project] = "notes", [ComposeLabels.Service] = service } },
        },
        Image);

    private static SourceSnapshot Read(params ComposeContainer[] containers) => ComposeSnapshotPlan.Build(
        "notes",
        new()
        {
            Id = "b", Name = "b", Machine = DockerScene.Machine, Volumes = [new() { Name = Anonymous }],
            Containers = [.. containers.Select(c => new ContainerSummary { Id = c.Inspect.Id, Mounts = c.Inspect.Mounts })],
        },
        containers,
        [new() { Id = new("n"), Name = "notes_default", Driver = "bridge", Ipam = Chosen }]);
}
