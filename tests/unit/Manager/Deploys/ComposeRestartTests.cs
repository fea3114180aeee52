using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class ComposeRestartTests
{
    private readonly StackLab lab = new(nodes: 2);

    [Theory]
    [InlineData("compose", "drain", "1")]
    [InlineData("compose", "shutdown", "1")]
    [InlineData("compose", "power cut", "1")]
    [InlineData("compose", "crash", "")]
    [InlineData("swarm", "drain", "")]
    [InlineData("swarm", "power cut", "")]
    public void Restart_no_governs_only_the_exit_of_the_program(string dialect, string incident, string serving)
    {
        Deploy(WithLabel(Spec("web", RestartCondition.None), Dialect.Label, dialect));
        if (incident == "drain")
            lab.SetAvailability(Newest("web").NodeId, NodeAvailability.Drain);
        else if (incident == "shutdown")
            lab.Report(Newest("web"), TaskState.Shutdown);
        else
            Fail("web", cause: incident == "crash" ? ProblemTypes.TaskExited : ProblemTypes.TaskFailed);
        lab.Pass(20);
        Assert.Equal(serving, lab.Serving("web"));
    }

    [Theory]
    [InlineData("compose", 2)]
    [InlineData("swarm", 0)]
    public void With_restart_no_an_evicted_program_gets_one_more_try_for_each_node(string dialect, int restarts)
    {
        Deploy(WithLabel(Spec("web", RestartCondition.None), Dialect.Label, dialect));
        for (var eviction = 0; eviction <= restarts; eviction++)
        {
            Assert.Equal("1", lab.Serving("web"));
            Fail("web", cause: ProblemTypes.TaskNodeOutOfMemory);
            lab.Pass(20);
        }

        Assert.Equal("", lab.Serving("web"));
    }

    [Fact]
    public void A_deploy_starts_a_service_that_asks_for_it_but_no_job_or_migration_and_makes_no_version()
    {
        ServiceSpec[] file =
        [
            EveryDeploy("seed", "work 1 0"), OneShot("once", "work 1 0"),
            OneShot("schema", "work 1 0"), WithLabel(Job("job", 1), Dialect.Label, "compose"),
            WithLabel(Spec("old", RestartCondition.None, "work 1 0"), Dialect.Label, "swarm"),
            OneShot("web", "serve", Needs("schema", DependencyCondition.Completed)),
        ];
        Deploy([.. file, OneShot("skipped", "work 1 0")]);
        lab.Started.Clear();
        var request = Request(file);
        var plan = new DifferencePlan(lab.State, CommandApplier.DryRun(lab.State, request), request).Build();
        Assert.Equal([("app_seed", true)], plan.Changes.Select(change => (change.Name, change.StartsAgain)));

        Assert.Equal(DeployState.Done, Deploy(file));
        lab.Pass(20);
        Assert.Equal(["seed:1"], lab.Started);
        Assert.Equal(1, lab.State.StackHistories[Stack].NewestNumber);
    }

    [Theory]
    [InlineData(null, false, "run: every-deploy")]
    [InlineData(false, false, null)]
    [InlineData(true, true, null)]
    public void A_completed_service_runs_again_only_by_its_key(bool? key, bool reruns, string? advice)
    {
        var seed = Labelled(OneShot("seed", "work 1 0")) with { Orch = new() { RunsAtEveryDeploy = key } };
        Deploy(seed, WebServer("web", 1));
        lab.Started.Clear();
        var request = Request(seed, WebServer("web", 2));
        var notices = new DifferencePlan(lab.State, CommandApplier.DryRun(lab.State, request), request).Build().Notices;
        Assert.Equal(advice is null ? 0 : 1, notices.Count);
        Assert.All(notices, notice => Assert.Contains($"give it \"x-orch: {{{advice}}}\"", notice, StringComparison.Ordinal));

        Assert.Equal(DeployState.Done, Deploy(seed, WebServer("web", 2)));
        lab.Pass(20);
        Assert.Equal(reruns, lab.Started.Contains("seed:1"));
    }

    [Fact]
    public void A_server_that_has_exited_with_zero_is_started_by_the_next_deploy()
    {
        var server = Labelled(OneShot("server", "work 1 0")) with
        {
            EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 8080 }] },
        };
        Deploy(server);
        lab.Pass(20);
        lab.Started.Clear();
        Deploy(server);
        Assert.Contains("server:1", lab.Started);
    }

    [Fact]
    public void A_completed_service_of_a_new_stack_runs_again_when_it_changes()
    {
        Deploy(Labelled(OneShot("seed", "work 1 0")));
        Deploy(Labelled(OneShot("seed", "work 2 0")));
        Assert.Equal(["seed:1", "seed:1"], lab.Started);
    }

    [Theory]
    [InlineData(11, true, true)]
    [InlineData(12, false, true)]
    [InlineData(12, true, false)]
    [InlineData(13, false, false)]
    public void A_replayed_deploy_runs_a_completed_service_again_if_its_release_did(int rules, bool isLabelled, bool runsAgain)
    {
        var seed = isLabelled ? Labelled(OneShot("seed", "work 1 0")) : OneShot("seed", "work 1 0");
        Deploy(seed);
        var applied = CommandApplier.Run(lab.State, lab.State.Index + 1, Request(seed) with { Rules = rules });
        Assert.Equal(runsAgain, !applied.State.Tasks.OfService(lab.Service("seed").Id).Any());
    }

    [Theory]
    [InlineData(12, false)]
    [InlineData(13, true)]
    public void A_replayed_deploy_starts_a_failed_script_whose_former_version_was_stopped_if_its_release_did(int rules, bool starts)
    {
        Deploy(OneShot("import"));
        var import = OneShot("import", "serve 2");
        Deploy(import);
        Fail("import");
        lab.Pass(20);
        var applied = CommandApplier.Run(lab.State, lab.State.Index + 1, Request(import) with { Rules = rules });
        Assert.Equal(starts, !applied.State.Tasks.OfService(lab.Service("import").Id).Any());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_worker_that_crashes_after_its_deploy_is_restarted_only_by_the_next_one(bool hasDialect)
    {
        var worker = hasDialect ? Labelled(OneShot("worker")) : WithoutDialect(OneShot("worker"));
        Deploy(worker);
        Fail("worker");
        lab.Pass(30);
        Assert.Equal("", lab.Serving("worker"));
        Deploy(worker);
        lab.Pass(5);
        Assert.Equal("1", lab.Serving("worker"));
    }

    [Fact]
    public void A_deploy_names_the_service_that_it_leaves_stopped()
    {
        Deploy(OneShot("db"));
        Report("db", new() { State = TaskState.Running, NotReady = true, Cause = "TaskStopped", Err = "stopped", ContainerStatus = new() });
        var request = Request(OneShot("db"));
        var notice = Assert.Single(new DifferencePlan(lab.State, CommandApplier.DryRun(lab.State, request), request).Build().Notices);
        Assert.Contains("orch service restart app_db", notice, StringComparison.Ordinal);
    }

    [Fact]
    public void The_label_of_the_release_alone_is_no_change_and_comes_with_the_next_one()
    {
        var web = WithLabel(WebServer("web", 1), Dialect.Label, "compose");
        Deploy(web);
        Assert.Same(lab.Service("web").Spec, CommandApplier.DryRun(lab.State, Admit(web)).State.ServiceIndex.Named("app_web")!.Spec);
        var changed = Admit(WithLabel(WebServer("web", 2), Dialect.Label, "compose"));
        Assert.Equal(ReleaseLabel.Value, changed.Spec.Services[0].Labels[ReleaseLabel.Name]);
    }

    [Fact]
    public void The_seed_of_a_stack_of_0_14_does_not_run_again()
    {
        var seed = OneShot("seed", "work 1 0");
        Deploy(seed);
        lab.Started.Clear();
        Deploy([.. Admit(seed).Spec.Services]);
        lab.Pass(20);
        Assert.Empty(lab.Started);
    }

    [Fact]
    public void A_setup_service_that_a_migration_needs_runs_once_in_a_deploy()
    {
        Deploy(EveryDeploy("setup", "work 1 0"), Migration(1, "work 3 0", Needs("setup")));
        lab.Started.Clear();
        Assert.Equal(DeployState.Done, Deploy(EveryDeploy("setup", "work 1 0"), Migration(2, "work 3 0", Needs("setup"))));
        lab.Pass(10);
        Assert.Equal(["setup:1", "migrate:2"], lab.Started);
    }

    [Fact]
    public void A_seed_that_refuses_a_second_run_neither_fails_the_release_nor_repeats()
    {
        Deploy(EveryDeploy("seed", "work 4 0"), WebServer("web", 1));
        lab.Apply(Request(EveryDeploy("seed", "work 4 0"), WebServer("web", 2)));
        lab.Pass(2);
        Fail("seed");
        Assert.Equal(DeployState.Done, lab.Finish());
        Assert.Equal(TaskState.Failed, Newest("seed").Status.State);
    }

    [Theory]
    [InlineData(TaskState.Complete)]
    [InlineData(TaskState.Failed)]
    public void A_dependency_that_has_ended_holds_no_restart(TaskState end)
    {
        Deploy(Spec("setup", RestartCondition.None), Spec("web", RestartCondition.Any, "serve", Needs("setup")));
        lab.Report(Newest("setup"), end);
        Fail("web");
        lab.Pass(10);
        Assert.Equal("1", lab.Serving("web"));
    }

    [Fact]
    public void A_dependency_that_does_not_come_back_holds_a_restart_for_a_minute()
    {
        var db = Spec("db", RestartCondition.Any);
        db = db with { TaskTemplate = db.TaskTemplate with { RestartPolicy = new() { Delay = TimeSpan.FromHours(1) } } };
        Deploy(db, Spec("web", RestartCondition.Any, "serve", Needs("db")));
        Fail("db");
        Fail("web");
        lab.Pass(10);
        Assert.Equal("", lab.Serving("web"));
        lab.Pass(60);
        Assert.Equal("1", lab.Serving("web"));
    }

    [Fact]
    public void A_first_start_waits_for_its_dependency_without_that_limit()
    {
        lab.Apply(Request(OneShot("db", "hang"), OneShot("web", "serve", Needs("db"))));
        lab.Pass(100);
        Assert.Empty(lab.Started);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_import_stays_down_until_its_advice_is_followed(bool addsPolicy)
    {
        Deploy(OneShot("db"));
        Listen("db");
        Deploy(OneShot("db"), OneShot("import", "serve", Needs("db")));
        Fail("import");
        Fail("db");
        await lab.ChangeLeaderAsync();
        lab.Pass(30);
        Assert.Equal(("1", ""), (lab.Serving("db"), lab.Serving("import")));
        Assert.Contains("restart: on-failure", Assert.Single(lab.Finder.Report().Problems).Argument("givenUp"), StringComparison.Ordinal);

        Deploy(addsPolicy ? Spec("import", RestartCondition.OnFailure, "serve", Needs("db")) : OneShot("import", "serve", Needs("db")));
        lab.Pass(5);
        Assert.Equal("1", lab.Serving("import"));
    }

    [Theory]
    [InlineData("serve", 0, 139)]
    [InlineData("serve", 301, 1)]
    [InlineData("serve db:5432", 0, 1)]
    public void A_signal_a_long_run_or_an_unready_peer_restarts_a_service_without_a_policy(string program, int seconds, int code)
    {
        Deploy(OneShot("db"), OneShot("worker", program));
        lab.Pass(seconds);
        for (var crashes = 0; crashes < 8; crashes++)
        {
            Fail("worker", crashes == 0 ? code : 1);
            lab.Pass(8);
            Assert.Equal("1", lab.Serving("worker"));
        }
    }

    [Theory]
    [InlineData(false, 5, DeployState.Done)]
    [InlineData(false, 15, DeployState.Failed)]
    [InlineData(true, 3, DeployState.Failed)]
    public void Crashes_do_not_fail_a_deploy_while_a_peer_may_be_starting(bool isPeerReady, int crashes, DeployState result)
    {
        Deploy(OneShot("db"));
        if (isPeerReady)
            Listen("db");
        lab.Apply(Request(OneShot("web", "serve", Needs("db"))));
        lab.Pass(1);
        for (var i = 0; i < crashes; i++)
        {
            Fail("web");
            lab.Pass(7);
        }

        Assert.Equal(result, lab.Finish());
    }

    [Theory]
    [InlineData("work 2 0", DeployState.Done)]
    [InlineData("serve", DeployState.Failed)]
    public void A_loop_is_deployed_and_updated_but_replaces_no_program_that_kept_running(string former, DeployState result)
    {
        Assert.Equal(DeployState.Done, Deploy(Spec("loop", RestartCondition.Any, former)));
        lab.Pass(60);
        Assert.Empty(lab.Finder.Report().Problems);
        Assert.Equal(result, Deploy(Spec("loop", RestartCondition.Any, "work 1 0")));
    }

    [Theory]
    [InlineData(true, DeployState.Done)]
    [InlineData(false, DeployState.Failed)]
    public void An_unused_port_passes_only_in_a_service_that_others_depend_on(bool hasDependent, DeployState result)
    {
        lab.Apply(Request(OneShot("api"), OneShot("web", "serve", hasDependent ? [Needs("api")] : [])));
        lab.Pass(1);
        var mismatch = new PortMismatch { Closed = ["9229/tcp"], Open = ["80/tcp"], IsTotal = true };
        Report("api", new() { State = TaskState.Running, PortMismatch = mismatch });
        Assert.Equal(result, lab.Finish());
    }

    [Fact]
    public void A_removal_first_stops_the_services_whose_dependencies_run()
    {
        Deploy(
            OneShot("db"), OneShot("api", "serve", Needs("db")), OneShot("web", "serve", Needs("api")), OneShot("setup", "work 1 0"),
            OneShot("search", "serve", Needs("setup")), WebServer("swarm", 1, "serve", Needs("db")));
        Assert.Equal(["app_web", "app_api"], DependentStops.ListWaves(lab.State, Stack).Select(wave => string.Join(' ', wave)));
    }

    [Fact]
    public void A_detached_removal_waits_for_a_service_that_states_a_grace_period()
    {
        static ServiceSpec With(ContainerSpec container) => OneShot("web") with { TaskTemplate = new() { ContainerSpec = container } };
        Assert.False(DependentStops.AsksForTime(With(new() { Image = "web:1" })));
        Assert.True(DependentStops.AsksForTime(With(new() { Image = "web:1", StopGracePeriod = TimeSpan.FromSeconds(30) })));
    }

    private static ServiceSpec WithLabel(ServiceSpec spec, string name, string value) =>
        spec with { Labels = new Dictionary<string, string>(spec.Labels) { [name] = value } };

    private static ServiceSpec EveryDeploy(string name, string program) =>
        OneShot(name, program) with { Orch = new() { RunsAtEveryDeploy = true } };

    private static ServiceSpec Labelled(ServiceSpec spec) => WithLabel(spec, ReleaseLabel.Name, ReleaseLabel.Value);

    /// <summary>As release 0.13.0 has stored it.</summary>
    private static ServiceSpec WithoutDialect(ServiceSpec spec) =>
        spec with { Labels = spec.Labels.Where(label => label.Key != Dialect.Label).ToDictionary() };

    /// <summary>The command for the request of a client, which always sends the label.</summary>
    private DeployStack Admit(ServiceSpec spec) =>
        ReleaseLabelPlan.AddToChanged(lab.State, Request(ReleaseLabelPlan.KeepStored(lab.State, Labelled(spec))));

    private static ServiceSpec Spec(string name, RestartCondition restart, string program = "serve", params ServiceDependency[] needs)
    {
        var spec = WithLabel(WebServer(name, 1, program, needs), Dialect.Label, "compose");
        var template = spec.TaskTemplate with { RestartPolicy = new() { Condition = restart }, Networks = [new() { Target = "app_net" }] };
        return spec with { TaskTemplate = template };
    }

    private static ServiceSpec OneShot(string name, string program = "serve", params ServiceDependency[] needs) =>
        WithLabel(Spec(name, RestartCondition.OnFailure, program, needs), ComposeRules.Label, ComposeRules.OneShot);

    private DeployStack Request(params ServiceSpec[] services)
    {
        var network = new NetworkCreateRequest { Name = "app_net", Driver = "overlay", Labels = WebServer("any", 1).Labels };
        return lab.Request(new() { Services = services, Networks = [network] }) with { NetworkIds = [new(lab.Ids.Next())] };
    }

    private DeployState Deploy(params ServiceSpec[] services)
    {
        Assert.Null(lab.Apply(Request(services)).Refusal);
        return lab.Finish();
    }

    private ServiceTask Newest(string name) => lab.State.Tasks.OfService(lab.Service(name).Id).Last();

    private void Listen(string name) => Report(name, new() { State = TaskState.Running, Listens = ["5432/tcp"] });

    private void Fail(string name, int code = 1, ProblemType? cause = null) => Report(name, new()
    {
        State = TaskState.Failed, Err = "it failed", Cause = (cause ?? ProblemTypes.TaskExited).Code,
        ContainerStatus = new() { ExitCode = code },
    });

    private void Report(string name, ServiceTaskStatus status)
    {
        var (task, now) = (Newest(name), lab.Now);
        lab.Apply(new ReportTasks([new(task.NodeId, [new() { TaskId = task.Id, Status = status with { Timestamp = now } }])]) { At = now });
        lab.Pass(0);
    }
}
