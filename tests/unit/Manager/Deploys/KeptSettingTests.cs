using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class KeptSettingTests
{
    private const string Backups = "orch.backup.password=app_pw orch.backup.to=/backups", Follows = "orch.data=follow";

    private static readonly HttpRoute Site = new() { Host = "app.test", Port = 80 };
    private static readonly HttpRoute Office = Site with { Allow = ["10.0.0.0/8"] };

    private readonly StackLab lab = new(nodes: 2);

    private string Settings => string.Join(
        ' ',
        VolumeMounts.All(lab.Service("db").Spec.TaskTemplate).SelectMany(VolumeMounts.Settings).Select(one => $"{one.Key}={one.Value}"));

    [Fact]
    public void A_rollback_passes_a_version_with_only_backups_and_keeps_them_with_their_password()
    {
        Deploy(1, Follows);
        Deploy(2, Follows);
        Deploy(2, $"{Backups} orch.copies=1", password: 1);
        var history = new HistoryPlan(lab.State).Describe(VersionVerdicts.Read(lab.State, Stack));
        Assert.Equal([false, false, true], history.Select(entry => entry.HasOnlySettings));
        lab.Started.Clear();
        RollBack();
        Assert.Equal(("web:1", $"{Backups} orch.copies=1"), (Assert.Single(lab.Started), Settings));
        Assert.NotNull(lab.State.SecretNamed("app_pw"));
    }

    [Fact]
    public void A_rollback_keeps_the_present_password_of_the_backups()
    {
        Deploy(1, Backups, password: 1);
        Deploy(2, Backups, password: 1);
        Deploy(2, Backups, password: 2);
        var present = lab.State.SecretNamed("app_pw")!.Id;
        RollBack();
        Assert.Equal(("1", present), (lab.Serving("web"), lab.State.SecretNamed("app_pw")!.Id));
    }

    [Fact]
    public void A_rollback_brings_back_what_a_release_has_dropped()
    {
        Deploy(1, Backups, password: 1, routes: [Office]);
        Deploy(2, "orch.copies=1");
        RollBack();
        Assert.Equal($"{Backups} orch.copies=1", Settings);
        Assert.Equal(Office.Allow, Assert.Single(lab.Service("web").Spec.Orch!.Routes).Allow);
    }

    [Fact]
    public void A_rollback_keeps_the_protection_of_a_route_and_a_protected_path_on_the_former_port()
    {
        Deploy(1, Follows);
        Deploy(2, Follows, routes: [Site with { Port = 81 }]);
        Deploy(2, Follows, routes: [Office with { Port = 81 }, Office with { Port = 81, Path = "/admin" }]);
        RollBack();
        Assert.Equal("1", lab.Serving("web"));
        Assert.Equal(
            [":80 10.0.0.0/8", "/admin:80 10.0.0.0/8"],
            lab.Service("web").Spec.Orch!.Routes.Select(route => $"{route.Path}:{route.Port} {Assert.Single(route.Allow)}"));
    }

    [Fact]
    public void A_version_of_the_present_release_is_named_for_its_settings()
    {
        Deploy(1, Follows);
        Deploy(1, "orch.copies=1", routes: [Office]);
        RollBack(to: 1);
        Assert.Equal((Follows, 0), (Settings, lab.Service("web").Spec.Orch!.Routes[0].Allow.Count));
    }

    [Fact]
    public void Without_an_earlier_release_a_rollback_undoes_the_protection_of_a_route()
    {
        Deploy(1, Follows, routes: [Office]);
        Deploy(1, Follows, routes: [Site with { Allow = ["192.0.2.0/24"] }]);
        RollBack();
        Assert.Equal(Office.Allow, lab.Service("web").Spec.Orch!.Routes[0].Allow);
    }

    [Fact]
    public void Without_an_earlier_release_a_rollback_ends_no_backups_and_names_the_command_that_does()
    {
        Deploy(1, Follows);
        Deploy(1, Backups, password: 1, routes: [Office]);
        Assert.EndsWith(
            "run \"orch stack rollback app --to 1\"", Assert.Throws<ApiException>(() => lab.RollBack()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rollback_that_keeps_a_protection_names_the_command_that_takes_it_back()
    {
        Deploy(1, Follows, routes: [Office]);
        Deploy(2, Follows, routes: [Office]);
        Assert.Empty(lab.PlanRollback().Warnings);
        Deploy(2, Follows, routes: [Site with { Allow = ["192.0.2.0/24"] }]);
        Assert.Equal(
            ["app_web keeps today's protection. To take back the settings too: orch stack rollback app --to 1"],
            lab.PlanRollback().Warnings);
        RollBack();
        RollBack(to: 1);
        Assert.Equal(Office.Allow, lab.Service("web").Spec.Orch!.Routes[0].Allow);
    }

    [Fact]
    public void An_automatic_rollback_keeps_the_settings_from_before_its_deploy()
    {
        Deploy(1, Follows);
        Deploy(2, Backups, password: 1);
        lab.Apply(new JudgeRelease(Stack, 2, 2, "RequestsFailing") { At = lab.Now });
        Deploy(3, $"{Backups} orch.copies=1", password: 1, program: "crash");
        Assert.Equal((DeployState.RolledBack, "1", Backups), (lab.Status.State, lab.Serving("web"), Settings));
    }

    [Fact]
    public void The_rollback_of_one_service_to_another_release_keeps_its_protection()
    {
        Deploy(1, Follows);
        Deploy(2, Follows, routes: [Office]);
        Assert.Null(lab.Apply(new RestoreService(lab.Service("web").Id, 1) { At = lab.Now }).Refusal);
        var spec = lab.Service("web").Spec;
        Assert.Equal(("1", 1), (VersionOf(spec.TaskTemplate), spec.Orch!.Routes[0].Allow.Count));
    }

    [Theory]
    [InlineData("app_old staging_api", "app_new", "app_old")]
    [InlineData("staging_api", "app_web", "app_web")]
    [InlineData("app_old", "app_new watch_*", "app_old watch_*")]
    public void A_rollback_admits_the_clients_of_its_code_and_no_other_that_has_lost_its_right(string before, string after, string kept)
    {
        DeployClosed(1, "old", before, "198.51.100.9", "203.0.113.7");
        DeployClosed(2, "new", after, "203.0.113.7");
        RollBack();
        var spec = lab.Service("web").Spec;
        Assert.Equal(("1", kept), (lab.Serving("web"), string.Join(' ', spec.Orch!.Allow)));
        Assert.Equal(["203.0.113.7"], spec.EndpointSpec!.Ports[0].Allow);
    }

    [Fact]
    public void A_version_of_the_present_release_is_named_for_its_clients()
    {
        DeployClosed(1, "api", "app_api staging_api", "198.51.100.9");
        DeployClosed(1, "api", "app_api", "203.0.113.7");
        RollBack(to: 1);
        var spec = lab.Service("web").Spec;
        Assert.Equal(["app_api", "staging_api", "198.51.100.9"], spec.Orch!.Allow.Concat(spec.EndpointSpec!.Ports[0].Allow));
    }

    private void DeployClosed(int version, string client, string allow, params string[] addresses)
    {
        var port = new PortConfig { TargetPort = 80, PublishedPort = 8080, Allow = addresses };
        var web = WebServer("web", version) with { Orch = new() { Allow = allow.Split(' ') }, EndpointSpec = new() { Ports = [port] } };
        Assert.Null(lab.Apply(lab.Request(new StackSpec { Services = [web, WebServer(client, 0)] })).Refusal);
        lab.Finish();
    }

    private void Deploy(int version, string settings, byte? password = null, HttpRoute[]? routes = null, string program = "serve")
    {
        var (db, labels) = (WithData(WebServer("db", 0)), settings.Split(' ').Select(text => text.Split('=')));
        var container = db.TaskTemplate.ContainerSpec!;
        var mount = container.Mounts[0] with { VolumeOptions = new() { Labels = labels.ToDictionary(pair => pair[0], pair => pair[1]) } };
        var file = new StackSpec
        {
            Services =
            [
                WebServer("web", version, program) with { Orch = new() { Routes = routes ?? [Site] } },
                db with { TaskTemplate = db.TaskTemplate with { ContainerSpec = container with { Mounts = [mount] } } },
            ],
            Secrets = password is { } data ? [new() { Name = "app_pw", Data = [data], Labels = db.Labels }] : [],
            OnFailure = DeployFailureAction.Rollback,
        };
        Assert.Null(lab.Apply(lab.Request(file)).Refusal);
        lab.Finish();
    }

    private void RollBack(int? to = null)
    {
        Assert.Null(lab.RollBack(to).Refusal);
        Assert.Equal(DeployState.RolledBack, lab.Finish());
    }
}
