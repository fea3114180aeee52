using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Problems;

/// <summary>Problems begin at outcomes, and one event is one problem.</summary>
public sealed class CauseTests
{
    [Fact]
    public void A_database_stands_for_the_services_that_name_it_and_is_announced_alone()
    {
        var scene = CrashWithDatabase("DATABASE_URL=postgres://app@db:5432/app");

        var problem = Assert.Single(scene.Problems);
        Assert.Equal("shop_db", problem.Subject);
        Assert.Contains("shop_api", Assert.Single(problem.Effects!), StringComparison.Ordinal);
        scene.Obey(400);
        Assert.Equal(["critical: service shop_db is down", "resolved: service shop_db is down"], scene.Lines);
    }

    [Fact]
    public void A_leak_on_several_nodes_is_one_problem_of_its_service()
    {
        var scene = new ProblemScene();
        var condition = new NodeCondition { Type = ConditionTypes.MemoryPressure, Message = "the node ran out of memory" };
        scene.Register(1, condition);
        scene.Register(2, condition);
        scene.Create(Scene.Spec("leak") with { Mode = new() { Global = new() } });
        scene.RunFor(200, scene.Failing(_ => true, "killed", ProblemTypes.TaskNodeOutOfMemory));

        var problem = Assert.Single(scene.Problems);
        Assert.Equal((nameof(ProblemTypes.TaskNodeOutOfMemory), "leak"), (problem.Code, problem.Subject));
        Assert.Equal(["node host-1 is low on memory", "node host-2 is low on memory"], problem.Effects);
    }

    [Fact]
    public void A_service_whose_name_is_only_a_part_of_a_word_is_no_cause() =>
        Assert.Equal(["shop_api", "shop_db"], CrashWithDatabase("DEBUG=pdb").Problems.Select(problem => problem.Subject));

    [Fact]
    public void A_service_that_still_fails_after_its_cause_has_ended_gets_its_own_problem()
    {
        var scene = CrashWithDatabase("DB_HOST=db");
        scene.RunFor(400, scene.Failing(task => task.ServiceId.Value == "shop_api"));
        Assert.Equal("shop_api", Assert.Single(scene.Problems).Subject);
    }

    [Fact]
    public void Services_that_name_each_other_have_one_problem()
    {
        var scene = new ProblemScene();
        scene.Create(InStack("a", "PEER=b"));
        scene.Create(InStack("b", "PEER=a"));
        scene.RunFor(200, scene.Failing(_ => true));
        Assert.Equal("shop_a", Assert.Single(scene.Problems).Subject);
    }

    [Fact]
    public void A_lost_node_is_as_severe_as_the_worst_that_it_brings_down()
    {
        var scene = new ProblemScene(nodes: 3);
        Faults.Deploy(scene, "orch.copies=0");
        scene.Lose(new("node-1"));
        scene.RunFor(300);

        var problem = Assert.Single(scene.Problems);
        Assert.Equal(("NodeDown", ProblemSeverity.Critical, 2), (problem.Code, problem.Severity, problem.Effects!.Count));
    }

    [Fact]
    public void A_task_that_never_starts_is_a_problem_although_it_has_no_error()
    {
        var scene = new ProblemScene();
        var web = scene.Create(Scene.Spec("web"));
        scene.Obey();
        scene.Update(web, spec => Scene.WithImage(spec, "web:2"));
        var hanging = scene.Reporting(task => task.Spec.ContainerSpec!.Image == "web:2", new() { State = TaskState.Starting });

        scene.RunFor(40, hanging);
        Assert.Empty(scene.Codes);
        scene.RunFor(60, hanging);
        Assert.Equal(("TaskNotStarted", ProblemSeverity.Critical), scene.Problems.Select(one => (one.Code, one.Severity)).Single());
    }

    [Fact]
    public void A_crash_every_twenty_minutes_is_a_problem_from_the_third_on_until_two_have_not_come()
    {
        var scene = new ProblemScene();
        scene.Create(Scene.Spec("web"));
        for (var crash = 0; crash < 3; crash++)
        {
            scene.Obey(1200);
            Assert.Empty(scene.Codes);
            scene.RunFor(5, scene.Failing(task => task.Status.State == TaskState.Running));
        }

        scene.Obey(2000);
        Assert.Equal(["TaskExited"], scene.Codes);
        scene.Obey(500);
        Assert.Empty(scene.Codes);
    }

    [Fact]
    public void A_fast_crash_loop_ends_within_a_minute_of_its_cause()
    {
        var scene = new ProblemScene();
        scene.Create(Scene.Spec("web"));
        scene.RunFor(40, scene.Failing(_ => true));
        Assert.Equal(["TaskExited"], scene.Codes);
        scene.Obey(70);
        Assert.Empty(scene.Codes);
    }

    [Fact]
    public void Failing_requests_are_the_effect_of_a_problem_of_the_tasks()
    {
        var scene = new ProblemScene();
        var web = scene.Create(Scene.Spec("web"));
        scene.RunFor(100, scene.Failing(_ => true, "killed", ProblemTypes.TaskOutOfMemory));
        scene.Do(new SetFailingRequests(web, new(scene.Scene.Now, 100, null)) { At = scene.Scene.Now });
        Assert.Equal(["TaskOutOfMemory"], scene.Codes);
    }

    [Fact]
    public void Failing_requests_name_a_dependency_that_runs_no_task()
    {
        var scene = new ProblemScene();
        scene.Create(InStack("redis") with { Mode = Scene.Spec("", 0).Mode });
        var web = scene.Create(InStack("web", "CACHE=redis://redis:6379"));
        scene.Obey();
        scene.Do(new SetFailingRequests(web, new(scene.Scene.Now, 100, null)) { At = scene.Scene.Now });
        Assert.Contains("refers to service shop_redis, which runs no task", Assert.Single(scene.Problems).Line, StringComparison.Ordinal);
    }

    [Fact]
    public void Clocks_that_agree_with_each_other_blame_the_leaders()
    {
        var scene = new ProblemScene(nodes: 3);
        var skew = new NodeCondition { Type = ConditionTypes.ClockSkew, Message = "the clock is 90 s behind the leader's" };
        scene.Node.View = scene.Node.View with { Leader = new("node-1") };
        scene.Register(2, skew);
        scene.RunFor(100);
        Assert.Equal(("ClockSkew", "host-2"), scene.Problems.Select(problem => (problem.Code, problem.Subject)).Single());
        scene.Register(3, skew);
        scene.RunFor(100);
        Assert.Equal(("LeaderClockSkew", "host-1"), scene.Problems.Select(problem => (problem.Code, problem.Subject)).Single());
    }

    [Theory]
    [InlineData("1>2 1>3 2>1 2>3 3>1 3>2", "host-1")]
    [InlineData("1>3 2>3 3>1 3>2", "host-3")]
    public void One_closed_port_is_one_problem_of_the_node_that_reaches_the_fewest(string paths, string subject)
    {
        var scene = CloseTunnels(paths);
        Assert.Equal(("TunnelDown", subject), scene.Problems.Select(problem => (problem.Code, problem.Subject)).Single());
        Assert.Equal(paths.Split(' ').Length, scene.Node.Problems.Report().Problems.Count);
        Assert.Single(scene.Lines);
    }

    [Fact]
    public void A_hosts_firewall_is_the_cause_of_the_tunnels_that_it_drops()
    {
        var scene = CloseTunnels("1>3 2>3");
        scene.Register(3, new NodeCondition { Type = ConditionTypes.FirewallBlocks, Subject = "4789/udp", Message = "open it" });
        Assert.Equal(["FirewallBlocks"], scene.Codes);
    }

    [Fact]
    public void No_tunnel_is_blamed_for_a_node_that_is_down()
    {
        var scene = CloseTunnels("1>3 2>3 1>2");
        scene.Do(new RegisterNode(new("node-3"), Scene.NodeOf(3).Description!, "10.0.0.3") { At = scene.Scene.Now });
        scene.Lose(new("node-3"));
        scene.RunFor(100);

        Assert.Equal(
            [("NodeDown", null), ("TunnelDown", "10.0.0.2")],
            scene.Node.Problems.Report().Problems.Select(problem => (problem.Code, problem.Argument("part"))).Order());
    }

    [Fact]
    public void A_fault_of_one_hosts_own_tunnels_stands_alone()
    {
        var scene = CloseTunnels("1>2 2>1");
        scene.Register(3, new NodeCondition { Type = ConditionTypes.TunnelDown, Subject = "ipv6", Message = "no IPv6" });
        Assert.Equal(["host-1", "host-3"], scene.Problems.Select(problem => problem.Subject));
    }

    [Theory]
    [InlineData("wrong password", 1)]
    [InlineData("the dump has failed", 2)]
    public void Backups_that_fail_with_one_error_in_one_repository_are_one_problem(string second, int count)
    {
        var scene = new ProblemScene();
        Faults.Deploy(scene, "orch.backup.to=/backups,orch.backup.password=password");
        var (state, first) = (scene.Scene.State, scene.Scene.State.Volumes["data"]);
        OwnedVolume Failing(string name, string error) =>
            first with { Name = name, Status = first.Status with { Backup = new() { Error = $"back up {name}: {error}" } } };
        scene.Node.Current = state with
        {
            Volumes = state.Volumes.SetItem("data", Failing("data", "wrong password")).SetItem("files", Failing("files", second)),
        };
        Assert.Equal(count, scene.Codes.Count(code => code == "BackupFailed"));
    }

    [Theory]
    [InlineData("", "ManagerDegraded")]
    [InlineData("gossip", "NodeDown")]
    public void A_manager_that_goes_on_as_a_worker_is_one_problem_and_the_cause_of_the_quorum_at_risk(string part, string cause)
    {
        var scene = new ProblemScene();
        scene.Do(new JoinNode(Scene.NodeOf(3, NodeRole.Manager) with { ManagerStatus = new() }) { At = scene.Scene.Now });
        scene.Register(3, new NodeCondition { Type = ConditionTypes.ManagerDegraded, Subject = part, Message = "the journal is damaged" });
        var state = scene.Scene.State;
        var view = scene.Node.View with
        {
            Members = [.. new ulong[] { 1, 2, 3 }.Select(n => new ManagerMember(new(n), new($"node-{n}"), Votes: true, Reachable: n < 3))],
        };

        var found = ProblemEffects.Link(state, NodeProblems.List(state, view, scene.Scene.Now, new HashSet<string>()), scene.Scene.Now);

        Assert.Equal(cause == "NodeDown", found.Exists(problem => problem.Code == "NodeDown"));
        Assert.Equal(found.Single(problem => problem.Code == cause).Key, found.Single(problem => problem.Code == "QuorumAtRisk").CausedBy);
    }

    [Fact]
    public void Vanished_data_is_the_cause_of_the_tasks_that_cannot_mount_it()
    {
        var scene = new ProblemScene();
        Faults.Deploy(scene, "orch.copies=0");
        Faults.Report(scene, status => status with { ActiveEpoch = 0, Error = "its data has vanished" });
        scene.RunFor(100, () => scene.Scene.Tasks.Where(task => task.IsServing).ToList().ForEach(
            task => scene.Scene.Report(task, new() { State = TaskState.Failed, Err = "mount: it is missing" }, ApplyRules.Newest)));
        Assert.Equal(["VolumeNotInPlace"], scene.Codes);
    }

    [Fact]
    public void A_blocked_failover_keeps_its_warning_below_its_node()
    {
        var scene = new ProblemScene(nodes: 3);
        Faults.Deploy(scene, "orch.copies=1");
        var standby = scene.Scene.State.Volumes["data"].Standbys.Single();
        Faults.Report(scene, status => status with { Standbys = [new() { Node = standby, Epoch = 1, SnapshotTime = scene.Scene.Now }] });
        scene.Lose(new("node-1"));
        var (state, node) = (scene.Scene.State, scene.Scene.State.Nodes[new("node-1")]);
        var suspended = node with { Status = node.Status with { Stop = new() { FailoverSuspendedAt = scene.Scene.Now } } };
        scene.Node.Current = state with { Nodes = state.Nodes.SetItem(node.Id, suspended) };

        var line = Assert.Single(Assert.Single(scene.Problems).Effects!, effect => effect.Contains("promote", StringComparison.Ordinal));
        Assert.Matches("switch that host off before a promotion.*bring the node back, or .*orch volume promote data", line);
    }

    /// <param name="paths">As <c>1>2</c>: node 1 gets no reply from node 2.</param>
    private static ProblemScene CloseTunnels(string paths)
    {
        var scene = new ProblemScene(nodes: 3);
        foreach (var from in paths.Split(' ').GroupBy(path => path[0] - '0'))
        {
            scene.Register(
                from.Key, [.. from.Select(path => new NodeCondition { Type = ConditionTypes.TunnelDown, Subject = $"10.0.0.{path[2]}" })]);
        }

        scene.RunFor(100);
        return scene;
    }

    private static ProblemScene CrashWithDatabase(string variable)
    {
        var scene = new ProblemScene();
        scene.Create(InStack("db"));
        scene.Create(InStack("api", variable));
        scene.Obey();
        scene.RunFor(200, scene.Failing(_ => true));
        return scene;
    }

    private static ServiceSpec InStack(string name, params string[] variables) => Scene.Spec($"shop_{name}") with
    {
        Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["com.docker.stack.namespace"] = "shop" },
        TaskTemplate = new() { ContainerSpec = new() { Image = name, Env = variables } },
    };
}
