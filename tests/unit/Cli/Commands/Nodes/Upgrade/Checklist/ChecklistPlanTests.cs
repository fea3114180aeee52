using Orchestrator.Cli.Commands.Nodes.Upgrade.Checklist;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Upgrade.Checklist;

public sealed class ChecklistPlanTests
{
    private const string Compose = "orch.compose=keys,slow-start", Digest = "sha256:1234";
    private const string Router = "traefik.enable=true traefik.http.routers.r.rule=Host(`a.example`) "
        + "traefik.http.services.r.loadbalancer.server.port=80";

    private const string Login = "traefik.http.middlewares.login.forwardauth.address=http://auth:80";
    private const string UsesLogin = Router + " traefik.http.routers.r.middlewares=login";

    private static readonly Swarm Swarm = new() { Id = "swarm", Spec = new() { Proxy = new() { TraefikLabels = true } } };
    private static readonly Mount Socket = new() { Type = "bind", Source = "/var/run/docker.sock" };
    private static readonly ChecklistState Empty = new(new(Swarm, [Node("a"), Node("b")])) { Services = [], Tasks = [], Users = [] };

    [Fact]
    public void The_oldest_node_decides_which_releases_are_crossed()
    {
        var oldest = ChecklistPlan.FindOldestRelease([Node("a", "0.15.0"), Node("b", "0.12.0"), new() { Id = new("joining") }]);

        Assert.Equal(["docs/upgrade/from-0.12.md", "docs/upgrade/from-0.13.md"], ChecklistPlan.ListPages(oldest));
    }

    [Fact]
    public void Every_page_exists_and_every_page_is_named() => Assert.Equal(
        Directory.GetFiles(Checkout.At("docs/upgrade"), "from-*").Order(StringComparer.Ordinal),
        ChecklistPlan.ListPages(new(0, 1, 0)).Select(page => Checkout.At(page)).Order(StringComparer.Ordinal),
        StringComparer.Ordinal);

    [Fact]
    public void An_upgrade_from_0_14_0_has_no_step()
    {
        Assert.Empty(ChecklistPlan.ListItems(new(0, 14, 0), new(Empty.Cluster)));
        Assert.Empty(ChecklistPlan.ListPages(new(0, 14, 0)));
    }

    [Fact]
    public void No_step_concerns_a_plain_service() => Assert.Empty(ChecklistPlan.ListItems(new(0, 1, 0), With(Service("web", Compose))));

    [Fact]
    public void Only_a_service_that_the_cluster_has_stopped_starts_again()
    {
        var state = With(Once("drained"), Once("rebooted"), Once("seed"), Once("crashed"), Once("back"), Once("scaled"), Once("swarm", ""));
        ServiceTask[] tasks =
        [
            Ended("drained", TaskState.Shutdown), Ended("rebooted", TaskState.Failed, "TaskFailed"), Ended("seed", TaskState.Complete),
            Ended("crashed", TaskState.Failed, "TaskExited"), Ended("back", TaskState.Shutdown), Running("back", 1, "a"),
            Ended("scaled", TaskState.Shutdown) with { DesiredState = TaskState.Remove }, Ended("swarm", TaskState.Shutdown),
        ];

        Assert.Equal("drained rebooted", Find("will start again", state with { Tasks = tasks }));

        static Service Once(string name, string labels = Compose) =>
            Service(name, labels, new() { RestartPolicy = new() { Condition = RestartCondition.None } });
    }

    [Fact]
    public void Only_replicas_that_are_apart_without_a_limit_may_come_together()
    {
        var limit = new TaskSpec { Placement = new() { MaxReplicas = 1 } };
        var state = With(Twice(Service("apart")), Twice(Service("together")), Twice(Service("limited", "", limit))) with
        {
            Tasks =
            [
                Running("apart", 1, "a"), Running("apart", 2, "b"), Running("together", 1, "a"), Running("together", 2, "a"),
                Running("limited", 1, "a"), Running("limited", 2, "b"),
            ],
        };

        Assert.Equal("apart", Find("max_replicas_per_node", state));
    }

    [Fact]
    public void A_missing_list_leaves_unchecked_only_the_steps_that_it_would_decide()
    {
        var state = With(Twice(Service("web")), Service("shop", UsesLogin)) with { Tasks = null, Users = null };

        Assert.Equal(
            ["?", "", "?", ""],
            [Find("max_replicas", state), Find("will start again", state), Find("RouteLabelIgnored", state), Find("grant", state)]);
    }

    [Theory]
    [InlineData("0.13.0", "failover.after", "plain short slow")]
    [InlineData("0.12.0", "every 10 s", "long manual plain short")]
    [InlineData("0.13.0", "every 10 s", "")]
    [InlineData("0.11.0", "failover.max_age", "long manual plain short slow")]
    [InlineData("0.11.0", "same storage", "directory")]
    [InlineData("0.11.0", "requested: N", "bucket directory")]
    public void Volumes_are_selected_by_their_settings(string from, string step, string expected)
    {
        OwnedVolume[] volumes =
        [
            Volume("plain", "orch.copies=1"), Volume("short", "orch.copies=1 orch.failover.after=30s"),
            Volume("long", "orch.copies=1 orch.failover.after=31s"), Volume("manual", "orch.copies=1 orch.failover=manual"),
            Volume("slow", "orch.copies=1 orch.every=5m"), Volume("directory", "orch.backup.to=/backups orch.backup.password=p"),
            Volume("bucket", "orch.backup.to=s3:https://s3.example/b orch.backup.password=p"),
        ];

        Assert.Equal(expected, Find(step, Empty with { Cluster = Empty.Cluster with { Volumes = volumes } }, from));
    }

    [Theory]
    [InlineData("x-orch.sync", "folder")]
    [InlineData("A host path keeps", "pinned")]
    [InlineData("container_name", "tool")]
    [InlineData("ServiceDataSplit", "split")]
    [InlineData("data: follow", "anonymous bind")]
    [InlineData("root access", "tool")]
    [InlineData("Do not drain", "copied folder path pinned split")]
    [InlineData("--volumes follow", "copied folder path pinned split")]
    public void Services_are_selected_by_their_mounts(string step, string expected)
    {
        var (path, copies) = (VolumeMount("orch.placement=path"), VolumeMount("orch.copies=1"));
        var state = With(
            Mounting("folder", VolumeMount("orch.files=image")), Mounting("files", new Mount { Type = "files", Source = "image" }),
            Mounting("pinned", path, copies), Mounting("path", path), Mounting("copied", copies), Mounting("tool", Socket),
            Twice(Mounting("split", VolumeMount(""))), Mounting("anonymous", new Mount { Type = "volume" }),
            Mounting("bind", new Mount { Type = "bind", Source = "/srv/data" }), Service("web", Compose));

        Assert.Equal(expected, Find(step, state, "0.10.0"));
    }

    [Fact]
    public void A_tool_on_the_socket_needs_no_deploy_without_composes_dialect() =>
        Assert.Equal("", Find("container_name", With(Mounting("tool", Socket))));

    [Theory]
    [InlineData("X-Forwarded-Host", "guarded")]
    [InlineData("forwardauth", "borrower")]
    [InlineData("trusted proxies", "borrower guarded open traefik")]
    [InlineData("own configuration", "auth borrower traefik")]
    public void Services_are_selected_by_their_routes(string step, string expected)
    {
        var state = With(
            Routed("open", new() { Host = "a.example" }), Routed("guarded", new() { Host = "b.example", ForwardAuth = new() }),
            Service("traefik", Router), Service("borrower", UsesLogin), Service("auth", "traefik.enable=true " + Login));

        Assert.Equal(expected, Find(step, state, "0.11.0"));

        static Service Routed(string name, HttpRoute route) =>
            new() { Id = new(name), Spec = new() { Name = name, Orch = new() { Routes = [route] } } };
    }

    [Theory]
    [InlineData("blog", "shop_web", "")]
    [InlineData("shop", "", "shop_web")]
    [InlineData("blog shop", "", "")]
    public void Names_and_images_of_other_stacks_matter_only_with_a_deployer(string stacks, string routes, string images)
    {
        var image = new TaskSpec { ContainerSpec = new() { Image = $"blog_web@{Digest}" } };
        var state = With(
            Service("blog_web", $"com.docker.stack.namespace=blog orch.build=source@{Digest} traefik.enable=true {Login}", image),
            Service("shop_web", $"com.docker.stack.namespace=shop {UsesLogin}", image)) with
        {
            Users = [User(new() { Role = UserRole.Admin }), User(new() { Role = UserRole.Deployer, Stacks = stacks.Split(' ') })],
        };

        Assert.Equal((routes, images), (Find("RouteLabelIgnored", state), Find("grant", state)));

        static ClusterUser User(UserSpec spec) => new() { Id = "id", Spec = spec };
    }

    [Theory]
    [InlineData("on", "private")]
    [InlineData(null, "")]
    public void Nodes_are_selected_by_their_addresses_and_disks(string? records, string expected)
    {
        Node[] nodes =
        [
            Node("private") with { Status = new() { Addr = "10.0.0.1" } },
            Node("public") with { Status = new() { Addr = "203.0.113.7", Conditions = [new() { Type = ConditionTypes.DiskPressure }] } },
            Node("set") with { Status = new() { Addr = "10.0.0.2" }, Spec = new() { Labels = Labels("orch.public-address=10.0.0.2") } },
        ];
        var state = Empty with { Cluster = new(Swarm with { Spec = new() { Acme = new() { DnsRecords = records } } }, nodes) };

        Assert.Equal((expected, "public"), (Find("public DNS zone", state), Find("Free disk space", state)));
    }

    [Fact]
    public void Migrations_and_limited_restarts_are_listed_in_the_order_of_their_phases()
    {
        var state = With(
            Service("migrate") with { Migration = new() }, Service("attempts", "", new() { RestartPolicy = new() { MaxAttempts = 3 } }),
            Service("window", "", new() { RestartPolicy = new() { MaxAttempts = 3, Window = TimeSpan.FromMinutes(1) } }));

        Assert.Equal(
            ["AfterUpgrade window", "BeforeDeploy migrate"],
            ChecklistPlan.ListItems(new(0, 10, 0), state).Select(item => $"{item.Step.Phase} {string.Join(' ', item.Subjects!)}"),
            StringComparer.Ordinal);
    }

    /// <summary>The subjects of the only step that has the words; "?" if it could not be checked.</summary>
    private static string Find(string words, ChecklistState state, string from = "0.13.0")
    {
        var step = Assert.Single(ChecklistSteps.All, step => step.Text.Contains(words, StringComparison.Ordinal));
        var item = ChecklistPlan.ListItems(Version.Parse(from), state).SingleOrDefault(item => item.Step == step);
        return item is null ? "" : string.Join(' ', item.Subjects ?? ["?"]);
    }

    private static ChecklistState With(params Service[] services) => Empty with { Services = services };

    private static Dictionary<string, string> Labels(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(label => label.Split('=', 2)).ToDictionary(label => label[0], label => label[1], StringComparer.Ordinal);

    private static Node Node(string name, string version = "0.13.0") =>
        new() { Id = new(name), Description = new() { Hostname = name, Engine = new() { EngineVersion = version } } };

    private static Service Service(string name, string labels = "", TaskSpec? task = null) =>
        new() { Id = new(name), Spec = new() { Name = name, Labels = Labels(labels), TaskTemplate = task ?? new() } };

    private static Service Twice(Service service) =>
        service with { Spec = service.Spec with { Mode = new() { Replicated = new() { Replicas = 2 } } } };

    private static Service Mounting(string name, params Mount[] mounts) =>
        Service(name, "", new() { ContainerSpec = new() { Mounts = mounts } });

    private static Mount VolumeMount(string labels) =>
        new() { Type = "volume", Source = "data", VolumeOptions = new() { Labels = Labels(labels) } };

    private static OwnedVolume Volume(string name, string labels) => new()
    {
        Name = name, Id = name, Epoch = 1, Primary = new("a"), Origin = new() { Kind = VolumeOriginKind.Existing },
        Options = new() { Labels = Labels(labels) }, Policy = VolumeLabels.Parse(Labels(labels)),
    };

    private static ServiceTask Ended(string service, TaskState state, string? cause = null) => new()
    {
        Id = new("ended"), Spec = new(), ServiceId = new(service), Slot = 1, DesiredState = TaskState.Shutdown,
        Status = new() { State = state, Cause = cause },
    };

    private static ServiceTask Running(string service, int slot, string node) => Ended(service, TaskState.Running) with
    {
        Slot = slot, NodeId = new(node), DesiredState = TaskState.Running, CreatedAt = DateTimeOffset.UnixEpoch,
    };
}
