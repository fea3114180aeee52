using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class MigrationTests
{
    private const string Fails = "work 2 1";

    private static readonly ServiceDependency AfterMigration = Needs("migrate", DependencyCondition.Completed);

    private readonly StackLab lab = new();

    /// <summary>The three ways to write a migration.</summary>
    public static TheoryData<string> Kinds => ["before-deploy", "awaited job", "awaited service"];

    [Fact]
    public void A_first_deploy_starts_the_database_then_the_migration_and_then_the_rest()
    {
        Assert.Equal(DeployState.Done, Deploy(WebServer("web", 1), Migration(1, "work 3 0", Needs("db")), WebServer("db", 1)));
        Assert.Equal(["db:1", "migrate:1", "web:1"], lab.Started);
        Assert.Equal([DeployState.Preparing, DeployState.Migrating, DeployState.Updating], lab.Status.Steps.Select(step => step.State));
        var version = Assert.Single(lab.State.StackHistories[Stack].Revisions);
        Assert.Equal((RevisionCause.Create, "alice", 3), (version.Stamp.Cause, version.Stamp.By, version.Changes.Count));
    }

    [Fact]
    public void A_database_that_the_same_deploy_changes_is_updated_before_the_migration()
    {
        Deploy(Migration(1, "work 3 0", Needs("db")), WebServer("db", 1));
        Deploy(Migration(2, "work 3 0", Needs("db")), WebServer("db", 2));
        Assert.Equal(["db:1", "migrate:1", "db:2", "migrate:2"], lab.Started);
    }

    [Fact]
    public void A_deploy_repairs_a_database_that_is_down_before_its_migration()
    {
        Assert.Equal(DeployState.Failed, Deploy(Migration(1, "work 3 0", Needs("db")), WebServer("db", 1, "crash")));
        Assert.Equal((DeployState.Preparing, "app_db"), (lab.Status.Step.State, lab.Status.Failure!.Service));
        Assert.Equal(DeployState.Done, Deploy(Migration(1, "work 3 0", Needs("db")), WebServer("db", 2)));
        Assert.Equal(["db:2", "migrate:1"], lab.Started[^2..]);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void After_a_failed_migration_the_old_version_is_untouched_and_restarts_and_scales(string kind)
    {
        Deploy(App(kind, 1));
        var before = lab.Service("nightly").SpecVersion;
        Assert.Equal(DeployState.Failed, Deploy(App(kind, 2, Fails)));
        Assert.Equal(("app_migrate: task: non-zero exit (1)", null), (lab.Status.Failure!.Message, lab.Status.Version));
        Assert.NotNull(lab.State.Tasks.Find(lab.Status.Failure.TaskId!.Value));
        Assert.Equal((before, 1), (lab.Service("nightly").SpecVersion, lab.State.StackHistories[Stack].NewestNumber));

        lab.Started.Clear();
        lab.Report(lab.State.Tasks.OfService(lab.Service("web").Id).Single(), TaskState.Failed);
        lab.Update("web", spec => spec with { Mode = new() { Replicated = new() { Replicas = 2 } } });
        lab.Pass(60);
        Assert.Equal(["web:1", "web:1"], lab.Started);
        Assert.Equal(["DeployFailed"], lab.Finder.Report().Problems.Select(problem => problem.Code));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_old_version_restarts_and_scales_during_a_migration_and_takes_no_other_change(string kind)
    {
        Deploy(App(kind, 1));
        lab.Apply(lab.Request(new() { Services = App(kind, 2, "work 60 0") }));
        lab.Pass(2);
        lab.Report(lab.State.Tasks.OfService(lab.Service("web").Id).Single(), TaskState.Failed);
        Assert.Null(lab.Update("web", spec => spec with { Mode = new() { Replicated = new() { Replicas = 2 } } }).Refusal);
        lab.Pass(5);
        Assert.Equal("1 1", lab.Serving("web"));
        Assert.Contains(
            "held by the deploy by alice", lab.Update("web", _ => WebServer("web", 2)).Refusal!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_failed_migration_runs_again_with_the_same_file_and_the_old_file_runs_the_old_one(string kind)
    {
        Deploy(App(kind, 1));
        Deploy(App(kind, 2, Fails));
        lab.Started.Clear();
        Assert.Equal(DeployState.Failed, Deploy(App(kind, 2, Fails)));
        Assert.Equal(["migrate:2"], lab.Started.Distinct());
        lab.Started.Clear();
        Assert.Equal(DeployState.Done, Deploy(App(kind, 1)));
        Assert.Equal(["migrate:1"], lab.Started);
        Assert.Empty(lab.Finder.Report().Problems);
    }

    [Fact]
    public void A_rollback_of_the_job_to_its_failed_spec_does_not_let_the_next_deploy_skip_it()
    {
        Deploy(App("before-deploy", 1));
        Deploy(App("before-deploy", 2, Fails));
        var job = lab.Service("migrate");
        Assert.Null(lab.Apply(new UpdateService(job.Id, job.Version.Index, job.Spec, Rollback: true) { At = lab.Now, By = "bob" }).Refusal);
        Assert.Equal((DeployState.Failed, "1"), (Deploy(App("before-deploy", 2, Fails)), lab.Serving("web")));
    }

    [Fact]
    public void A_migration_that_has_never_succeeded_runs_with_every_deploy()
    {
        Deploy(App("before-deploy", 1, Fails));
        Deploy(App("before-deploy", 2, Fails));
        Assert.Equal(DeployState.Failed, Deploy(App("before-deploy", 2, Fails)));
        Assert.Equal(DeployState.Failed, Deploy(App("before-deploy", 1, Fails)));
        Assert.Equal(["migrate:1", "migrate:2", "migrate:2", "migrate:1"], lab.Started);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_rollback_neither_runs_nor_awaits_the_old_migration(string kind)
    {
        Deploy(App(kind, 1));
        Deploy(App(kind, 2));
        lab.Started.Clear();
        Assert.Null(lab.Apply(lab.Rollback(1)).Refusal);
        Assert.Equal(DeployState.RolledBack, lab.Finish());
        Assert.Equal(("web:1", "1"), (Assert.Single(lab.Started), VersionOf(lab.Service("migrate").Spec.TaskTemplate)));
        Assert.Equal(DeployState.Done, Deploy(App(kind, 2)));
        Assert.Equal(["web:1", "migrate:2", "web:2"], lab.Started);
    }

    [Fact]
    public void A_request_runs_the_version_of_the_migration_that_has_failed_once()
    {
        Deploy(App("before-deploy", 1));
        Deploy(App("before-deploy", 2, Fails));
        lab.Started.Clear();
        Assert.Null(lab.Apply(new RunJob(lab.Service("migrate").Id) { At = lab.Now }).Refusal);
        lab.Pass(20);
        Assert.Equal(["migrate:2"], lab.Started);
    }

    [Fact]
    public void For_an_older_client_a_task_waits_only_for_the_job_of_its_own_version()
    {
        Deploy(App("awaited job", 1));
        lab.Apply(lab.Request(new() { Services = App("awaited job", 2, Fails) }) with { HoldsDependents = false });
        Assert.Equal(DeployState.Failed, lab.Finish());
        lab.Report(lab.State.Tasks.OfService(lab.Service("web").Id).Single(), TaskState.Failed);
        lab.Pass(10);
        Assert.Equal("1", lab.Serving("web"));

        var job = lab.Service("migrate");
        var refusal = lab.Apply(new UpdateService(job.Id, job.Version.Index, job.Spec, Rollback: true) { At = lab.Now }).Refusal;
        Assert.StartsWith("the new version of app_web waits for this version of app_migrate", refusal!.Message, StringComparison.Ordinal);
        lab.Update("migrate", _ => Job("migrate", 3));
        lab.Pass(20);
        Assert.Equal("2", lab.Serving("web"));
    }

    [Fact]
    public void A_migration_gets_a_secret_s_new_data_while_the_name_leads_to_the_old_data()
    {
        Assert.Equal(DeployState.Done, DeployWithSecret(1, "work 3 0"));
        var old = lab.State.SecretNamed("app_key")!;
        Assert.Equal(DeployState.Failed, DeployWithSecret(2, Fails));
        Assert.Same(old, lab.State.SecretNamed("app_key"));
        Assert.Equal(DeployState.Done, DeployWithSecret(2, "work 3 0"));
        var present = lab.State.SecretNamed("app_key")!;
        Assert.Equal([2], present.Spec.Data);
        Assert.All(["web", "migrate"],
            name => Assert.Equal(present.Id, lab.Service(name).Spec.TaskTemplate.ContainerSpec!.Secrets[0].SecretId));
        Assert.Equal(["migrate:1", "web:1", "migrate:2", "migrate:2", "web:2"], lab.Started);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_changed_secret_or_config_alone_runs_the_migration(string kind)
    {
        Deploy(WithSecret(1, App(kind, 1)));
        Assert.Equal(DeployState.Done, Deploy(WithSecret(2, App(kind, 1))));
        Assert.Equal(["migrate:1", "web:1", "migrate:1", "web:1"], lab.Started);
    }

    [Fact]
    public void A_cancelled_migration_fails_its_deploy_and_frees_the_stack()
    {
        Deploy(App("before-deploy", 1));
        lab.Apply(lab.Request(new() { Services = App("before-deploy", 2, "work 500 0") }));
        lab.Pass(3);
        lab.Apply(new CancelRun(lab.Service("migrate").Id) { At = lab.Now, By = "bob" });
        Assert.Equal(DeployState.Failed, lab.Finish());
        Assert.Contains("cancelled by bob", lab.Status.Failure!.Message, StringComparison.Ordinal);
        Assert.Equal(DeployState.Done, Deploy(App("before-deploy", 3)));
    }

    [Fact]
    public void A_held_migration_that_gets_a_schedule_runs_by_it()
    {
        Deploy(Migration(1, Fails));
        Deploy(Job("migrate", 2) with { Orch = new() { Schedule = new() { Cron = "* * * * *" } } });
        lab.Pass(65);
        Assert.Equal(["migrate:1", "migrate:2"], lab.Started);
    }

    [Fact]
    public void A_job_that_needs_a_new_service_runs_after_the_migration_of_that_service()
    {
        ServiceSpec[] Chain(int version) =>
        [
            WebServer("front", version, "serve", Needs("seed", DependencyCondition.Completed)),
            Job("seed", version, "work 1 0", Needs("api")),
            WebServer("api", version, "serve", AfterMigration), Job("migrate", version),
        ];
        Deploy(Chain(1));
        lab.Started.Clear();
        Assert.Equal(DeployState.Done, Deploy(Chain(2)));
        Assert.Equal(["migrate:2", "api:2", "seed:2", "front:2"], lab.Started);
    }

    [Fact]
    public void A_problem_of_a_later_step_refuses_the_deploy_before_its_migration()
    {
        var refusal = lab.Apply(lab.Request(new() { Services = [Migration(1), WebServer("web", 1, "serve", Needs("nothing"))] })).Refusal;
        Assert.Equal("service app_web depends on app_nothing, which does not exist", Assert.Single(refusal!.Problems).Message);
        Assert.Equal((0, 0), (lab.State.Services.Count, lab.State.Deploys.Count));
    }

    [Fact]
    public void A_name_that_is_taken_during_the_migration_fails_the_deploy_with_the_reason()
    {
        lab.Apply(lab.Request(new() { Services = [Migration(1), WebServer("web", 1)] }));
        lab.Apply(new CreateService(new("other"), WebServer("web", 7) with { Labels = new Dictionary<string, string>() }) { At = lab.Now });
        Assert.Equal(DeployState.Failed, lab.Finish());
        Assert.Contains("service app_web exists and is not part of stack app", lab.Status.Failure!.Message, StringComparison.Ordinal);
    }

    private static ServiceSpec[] App(string kind, int version, string program = "work 3 0")
    {
        var job = Job("migrate", version, program);
        var nightly = Job("nightly", version) with { Orch = new() { Schedule = new() { Cron = "0 3 * * *" } } };
        return kind switch
        {
            "before-deploy" => [Migration(version, program), WebServer("web", version), nightly],
            "awaited job" => [job, WebServer("web", version, "serve", AfterMigration), nightly],
            _ => [job with { Mode = new() { Replicated = new() { Replicas = 1 } } }, WebServer("web", version, "serve", AfterMigration),
                nightly],
        };
    }

    private DeployState Deploy(params ServiceSpec[] services) => Deploy(new StackSpec { Services = services });

    private DeployState Deploy(StackSpec spec)
    {
        Assert.Null(lab.Apply(lab.Request(spec)).Refusal);
        return lab.Finish();
    }

    private DeployState DeployWithSecret(byte version, string program) =>
        Deploy(WithSecret(version, [Migration(version, program), WebServer("web", version)]));

    private static StackSpec WithSecret(byte data, ServiceSpec[] services) => new()
    {
        Secrets = [new() { Name = "app_key", Labels = WebServer("web", 1).Labels, Data = [data] }],
        Services =
        [
            .. services.Select(spec => spec with
            {
                TaskTemplate = spec.TaskTemplate with
                {
                    ContainerSpec = spec.TaskTemplate.ContainerSpec! with
                    {
                        Secrets = [new() { SecretName = "app_key", File = new() { Name = "key", Uid = "0", Gid = "0" } }],
                    },
                },
            }),
        ],
    };
}
