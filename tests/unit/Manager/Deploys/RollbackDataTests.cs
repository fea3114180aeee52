using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>"All or nothing" beside services that have data, and services that get another name.</summary>
public sealed class RollbackDataTests
{
    private readonly StackLab lab = new();

    [Fact]
    public void An_automatic_rollback_leaves_a_database_that_works_on_its_new_image_and_says_so()
    {
        Deploy(Database(8), WebServer("web", 1, "serve", Needs("db")));
        Assert.Equal(DeployState.RolledBack, Deploy(Database(9), WebServer("web", 2, "crash", Needs("db"))));
        Assert.Equal(("9", "1"), (lab.Serving("db"), lab.Serving("web")));
        Assert.Equal(
            "The deploy of app has failed, and its services were rolled back to version 1, except app_db.",
            DeployOutcomePlan.Describe(Stack, lab.Status)[0]);

        Assert.Null(lab.RollBack().Refusal);
        Assert.Equal((DeployState.RolledBack, "9"), (lab.Finish(), lab.Serving("db")));
    }

    [Theory]
    [InlineData("serve")]
    [InlineData("crash")]
    public void No_rollback_brings_back_a_migration_that_has_failed(string program)
    {
        Deploy(WebServer("db", 1), WebServer("web", 1));
        Assert.Equal(DeployState.RolledBack, Release(2, "work 3 1", "serve"));

        if (Release(3, "work 3 0", program) == DeployState.Done)
            Assert.Null(lab.RollBack().Refusal);

        Assert.Equal((DeployState.RolledBack, "1"), (lab.Finish(), lab.Serving("web")));
        lab.Pass(30);
        Assert.Equal(["migrate:2", "migrate:3"], lab.Started.Where(image => image.StartsWith("migrate", StringComparison.Ordinal)));

        DeployState Release(int version, string migration, string web)
        {
            var setup = Migration(version, migration) with { Orch = new() { DependsOn = [Needs("db")] } };
            return Deploy(WebServer("db", version), setup, WebServer("web", version, web, Needs("migrate", DependencyCondition.Completed)));
        }
    }

    [Fact]
    public void A_database_that_fails_itself_or_has_another_volume_goes_back()
    {
        Deploy(Database(8), WebServer("web", 1));
        Assert.Equal((DeployState.RolledBack, "8"), (Deploy(WithData(WebServer("db", 9, "crash")), WebServer("web", 2)), lab.Serving("db")));
        Assert.Equal(DeployState.RolledBack, Deploy(WithData(WebServer("db", 9), "data9"), WebServer("web", 2, "crash", Needs("db"))));
        Assert.Equal(("8", null), (lab.Serving("db"), lab.Status.KeptWriters));
    }

    [Fact]
    public void A_stack_is_not_rolled_back_onto_the_data_that_a_renamed_database_has_written()
    {
        Deploy(Database(8), WebServer("web", 1));
        Assert.Equal(DeployState.Failed, Deploy(WithData(WebServer("postgres", 9)), WebServer("web", 2, "crash", Needs("postgres"))));
        Assert.EndsWith(
            "it is not rolled back: app_postgres has written volume app_data, which app_db may no longer read", lab.Status.Failure!.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_stack_is_not_rolled_back_if_a_writer_with_a_new_image_shares_its_changed_folder()
    {
        Deploy(WithFolder(Database(8), 'a'), WithFolder(WebServer("web", 1), 'a'));
        Assert.Equal(DeployState.Failed, Deploy(WithFolder(Database(9), 'b'), WithFolder(WebServer("web", 2, "crash", Needs("db")), 'b')));
        Assert.EndsWith(
            "app_db has written data with its new version, and shares the files of app_src with app_web", lab.Status.Failure!.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_database_whose_part_of_a_shared_folder_is_unchanged_stays_while_the_others_go_back()
    {
        Deploy(WithFolder(Database(8), 'a'), WithFolder(WebServer("web", 1), 'a'));
        var state = Deploy(WithFolder(Database(9), 'a'), WithFolder(WebServer("web", 2, "crash", Needs("db")), 'b'));
        Assert.Equal((DeployState.RolledBack, "9", "1"), (state, lab.Serving("db"), lab.Serving("web")));
    }

    [Fact]
    public void A_rollback_by_hand_to_an_earlier_image_of_a_database_is_a_loss()
    {
        Deploy(Database(8), WebServer("web", 1));
        Deploy(Database(9), WebServer("web", 2));
        Assert.Equal(
            "service app_db runs its earlier image db:8 on volume app_data, whose files the newer image may have upgraded",
            Assert.Single(PlanRollback().Losses).Message);
    }

    [Fact]
    public void The_rollback_of_one_service_to_an_earlier_image_on_its_data_is_a_loss_too()
    {
        Deploy(Database(8));
        Deploy(Database(9));
        var rollback = new RestoreService(lab.Service("db").Id, 1) { At = lab.Now };
        var plan = new DifferencePlan(lab.State, CommandApplier.DryRun(lab.State, rollback), rollback).Build();
        Assert.Equal("DatabaseDowngraded", Assert.Single(plan.Losses).Code);
    }

    [Fact]
    public void An_earlier_image_of_a_service_with_a_build_gets_a_warning_and_needs_no_consent()
    {
        var labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = Stack, [StackSpec.BuildLabel] = "db" };
        Deploy(Database(8) with { Labels = labels }, WebServer("web", 1) with { Labels = labels });
        Deploy(Database(9) with { Labels = labels }, WebServer("web", 2) with { Labels = labels });
        var plan = PlanRollback();
        Assert.Empty(plan.Losses);
        Assert.StartsWith(
            "WARNING: service app_db gets an earlier image on volume app_data.", Assert.Single(plan.Notices), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "run")]
    [InlineData(false, "restart")]
    public void A_rollback_names_the_volume_of_a_skipped_migration_and_the_command_that_runs_it(bool isJob, string verb)
    {
        foreach (var version in new[] { 1, 2 })
        {
            var job = Migration(version);
            var migration = isJob ? job : WebServer("migrate", version) with { TaskTemplate = job.TaskTemplate };
            Deploy(WithData(migration, "static"), WebServer("web", version, "serve", Needs("migrate", DependencyCondition.Completed)));
        }

        Assert.Equal(
            "WARNING: a rollback does not run app_migrate, so the files that it has written stay in volume app_static. "
            + $"To run it with this version: orch service {verb} app_migrate",
            Assert.Single(PlanRollback().Notices));
    }

    [Fact]
    public void A_rollback_is_silent_about_a_migration_that_it_does_not_change()
    {
        Deploy(WithData(Migration(1), "static"), WebServer("web", 1));
        Deploy(WithData(Migration(1), "static"), WebServer("web", 2));
        Assert.Empty(PlanRollback().Notices);
    }

    [Fact]
    public void Without_an_earlier_release_a_rollback_undoes_a_change_of_only_a_migration()
    {
        Deploy(Migration(1), WebServer("web", 1));
        Deploy(Migration(2), WebServer("web", 1));
        Assert.Empty(PlanRollback().Notices);
        Assert.Null(lab.RollBack().Refusal);
        Assert.Equal((DeployState.RolledBack, "1"), (lab.Finish(), VersionOf(lab.Service("migrate").Spec.TaskTemplate)));
    }

    [Fact]
    public void A_database_that_fails_before_the_migration_is_called_down_also_by_the_next_deploy_and_the_rollback_repairs_it()
    {
        Deploy(Database(15), Migration(1, "work 3 0", Needs("db")), WebServer("web", 1));
        foreach (var version in new[] { 2, 3 })
        {
            ServiceSpec[] file = [WithData(WebServer("db", 17, "hang")), Migration(version, "work 3 0", Needs("db")), WebServer("web", 1)];
            Assert.Null(lab.Apply(lab.Request(new() { Services = file })).Refusal);
            Assert.Equal(DeployState.Failed, lab.Finish(maxSeconds: 1200));
            var lines = LastLines();
            Assert.DoesNotContain("still running", lines[0], StringComparison.Ordinal);
            Assert.Equal(["app_db is DOWN.", "To roll back: orch stack rollback app"], lines.Skip(1));
        }

        Assert.Null(lab.RollBack().Refusal);
        Assert.Equal((DeployState.RolledBack, "15"), (lab.Finish(), lab.Serving("db")));
    }

    [Theory]
    [InlineData(false, "No service was changed: version 1 is still running.")]
    [InlineData(true, "No service was changed.")]
    public void A_failed_migration_says_that_the_previous_version_runs_only_if_it_does(bool followsFailedUpdate, string words)
    {
        Deploy(Migration(1), WebServer("web", 1));
        if (followsFailedUpdate)
        {
            lab.Apply(lab.Request(new() { Services = [Migration(2), WebServer("web", 2, "crash")] }));
            Assert.Equal(DeployState.Failed, lab.Finish());
        }

        lab.Apply(lab.Request(new() { Services = [Migration(3, "work 1 1"), WebServer("web", 3)] }));
        Assert.Equal(DeployState.Failed, lab.Finish());
        Assert.EndsWith(words, LastLines()[0], StringComparison.Ordinal);
        Assert.Equal(followsFailedUpdate, LastLines().Contains("To roll back: orch stack rollback app", StringComparer.Ordinal));
    }

    [Fact]
    public void A_renamed_service_keeps_its_route_until_its_successor_works_and_so_does_a_rollback()
    {
        Deploy(WithRoute(WebServer("web", 1)));
        lab.Observe = (_, _, state) => Assert.True(state.Tasks.IndexFor(Assert.Single(lab.Routed()).Id).Counts.Serving > 0);
        Assert.Equal(DeployState.Done, Deploy(WithRoute(WebServer("app", 2))));
        Assert.Equal(("app_app", null), (lab.Routed()[0].Spec.Name, lab.Service("web")));
        Assert.Equal(2, lab.State.StackHistories[Stack].NewestNumber);

        Assert.Null(lab.RollBack().Refusal);
        Assert.Equal((DeployState.RolledBack, "app_web", null), (lab.Finish(), lab.Routed()[0].Spec.Name, lab.Service("app")));
    }

    [Fact]
    public void A_renamed_service_that_fails_leaves_the_former_one_untouched()
    {
        Deploy(WithRoute(WebServer("web", 1)));
        Assert.Equal(DeployState.RolledBack, Deploy(WithRoute(WebServer("app", 2, "crash"))));
        Assert.Equal(("app_web", false), (Assert.Single(lab.Routed()).Spec.Name, lab.Service("web").IsPruned));
        Assert.Single(lab.Started, "web:1");
    }

    [Fact]
    public void A_former_service_cannot_return_beside_its_successor()
    {
        Deploy(WithRoute(WebServer("web", 1)));
        lab.Apply(lab.Request(new() { Services = [WithRoute(WebServer("app", 2, "crash"))], Prune = true }));
        Assert.Equal(DeployState.Failed, lab.Finish());
        var refusal = lab.Apply(lab.Request(new() { Services = [WithRoute(WebServer("web", 1))] })).Refusal;
        Assert.Contains("is already in use by service 'app_app'", refusal!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_published_port_passes_to_the_successor_when_the_former_service_goes()
    {
        var ports = new EndpointSpec { Ports = [new() { TargetPort = 80, PublishedPort = 8080, Protocol = "tcp", PublishMode = "ingress" }] };
        Deploy(WebServer("web", 1) with { EndpointSpec = ports });
        lab.Observe = (_, _, state) => Assert.True(state.Services.Values.Count(s => !s.PendingDelete && s.Endpoint.Ports.Count > 0) <= 1);
        lab.Apply(lab.Request(new() { Services = [WebServer("app", 2) with { EndpointSpec = ports }], Prune = true }));
        lab.Pass(2);
        Assert.Equal(("1", "2"), (lab.Serving("web"), lab.Serving("app")));
        Assert.Null(lab.Scale("app", 2).Refusal);
        Assert.Equal((DeployState.Done, 8080), (lab.Finish(), Assert.Single(lab.Service("app").Endpoint.Ports).PublishedPort));
    }

    [Fact]
    public void A_service_that_asks_to_stop_first_is_removed_at_once()
    {
        Deploy(WebServer("beat", 1) with { UpdateConfig = new() { Order = "stop-first" } });
        lab.Apply(lab.Request(new() { Services = [WebServer("clock", 2)], Prune = true }));
        Assert.Null(lab.Service("beat"));
    }

    private static ServiceSpec Database(int version) => WithData(WebServer("db", version));

    private static ServiceSpec WithFolder(ServiceSpec spec, char version)
    {
        var files = PathMounts.ImageName(Stack, $"sha256:{new string(version, 64)}");
        var labels = new Dictionary<string, string> { [PathMounts.FilesLabel] = files, [VolumeLabels.Data] = "follow" };
        var folder = new Mount { Type = "volume", Source = $"{Stack}_src", Target = "/src", VolumeOptions = new() { Labels = labels } };
        var container = spec.TaskTemplate.ContainerSpec!;
        container = container with { Mounts = [.. container.Mounts, folder] };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }

    private ChangePlan PlanRollback()
    {
        var rollback = lab.Rollback(1);
        return new DifferencePlan(lab.State, CommandApplier.DryRun(lab.State, rollback), rollback).Build();
    }

    private IReadOnlyList<string> LastLines() => DeployOutcomePlan.Describe(Stack, DeployApi.List(lab.State, Stack, isRedacted: false)[0]);

    private DeployState Deploy(params ServiceSpec[] services)
    {
        Assert.Null(lab.Apply(lab.Request(new() { Services = services, OnFailure = DeployFailureAction.Rollback, Prune = true })).Refusal);
        return lab.Finish();
    }
}
