using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.WhatIf;

/// <summary>Three nodes, which are all managers. A service's first task is on host-1.</summary>
public sealed class WhatIfTests
{
    private static readonly ManagersView Managers =
        new(Id(1), Id(1), [.. Enumerable.Range(1, 3).Select(n => new ManagerMember(new((ulong)n), Id(n), Votes: true, Reachable: true))]);

    private static readonly WhatIfScenario LoseFirst = new() { Lost = [Id(1)] };

    private readonly PlacementScene scene = new(3);

    [Fact]
    public async Task The_tasks_of_a_lost_node_move_and_a_single_replica_is_down_until_then()
    {
        scene.Run(Scene.Spec("api") with { Orch = new() { Routes = [new() { Host = "api.test" }] } });
        scene.Run(Scene.Spec("web", 3), Scene.Spec("agent") with { Mode = new() { Global = new() } });
        var report = await PredictAsync(LoseFirst);
        Assert.Equal((WhatIfVerdict.Survives, new WhatIfQuorum(3, 2, true)), (report.Verdict, report.Quorum));
        Assert.Equal(["api Moves", "web Moves", "agent Stops"], report.Tasks.Select(task => $"{task.Service} {task.Outcome}"));
        Assert.Equal(["agent 3 2 2", "api 1 0 1", "web 3 2 3"], report.Services.Select(s => $"{s.Name} {s.Before} {s.Lowest} {s.After}"));
        AssertFinding(report, "api (api.test) would be down until the node has been silent for 4 seconds");
        AssertFinding(report, "api has run only on host-1");
    }

    [Fact]
    public async Task A_task_that_finds_no_node_has_the_schedulers_reason()
    {
        scene.Run(Reserving(Scene.Spec("large", 3), 600));
        var report = await PredictAsync(LoseFirst);
        Assert.Equal(WhatIfVerdict.Degraded, report.Verdict);
        Assert.Contains("insufficient resources on 2 nodes", Assert.Single(report.Tasks).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_replicas_that_give_way_to_a_last_replica_are_listed()
    {
        scene.Run(Reserving(Scene.Spec("api"), 600));
        scene.Run(Reserving(Scene.Spec("web", 2), 600));
        var report = await PredictAsync(LoseFirst);
        Assert.Equal(WhatIfVerdict.Degraded, report.Verdict);
        Assert.Equal(["api 1 0 1", "web 2 1 1"], report.Services.Select(s => $"{s.Name} {s.Before} {s.Lowest} {s.After}"));
        Assert.Contains("api.1", report.Tasks.Single(task => task.Outcome == WhatIfTaskOutcome.Waits).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_only_the_lost_node_may_run_is_down()
    {
        scene.Run(Placed(Scene.Spec("pinned"), new() { Constraints = ["node.hostname==host-1"] }));
        var report = await PredictAsync(LoseFirst);
        Assert.Equal(WhatIfVerdict.Fails, report.Verdict);
        AssertFinding(report, "pinned would be down: no other node is ready, and satisfies its constraints: node.hostname==host-1");
    }

    [Fact]
    public async Task Without_a_quorum_nothing_moves()
    {
        scene.Run(Scene.Spec("web", 3));
        var report = await PredictAsync(new() { Lost = [Id(1), Id(2)], Drained = [Id(3)] });
        Assert.Equal((WhatIfVerdict.Fails, false), (report.Verdict, report.Quorum.Holds));
        Assert.Equal(["the managers have no quorum", "the managers have no quorum"], report.Tasks.Select(task => task.Reason));
    }

    [Fact]
    public async Task A_task_freezes_on_its_healthy_node_if_the_quorum_and_its_standby_are_lost()
    {
        scene.Run(Mounting(Scene.Spec("db"), "data", "volume", (VolumeLabels.Copies, "1")));
        var report = await PredictAsync(new() { Lost = [Id(2), Id(3)] });
        Assert.Equal(["db 1 0 0"], report.Services.Select(s => $"{s.Name} {s.Before} {s.Lowest} {s.After}"));
        AssertFinding(report, "db would freeze on host-1");
        Assert.Empty((await PredictAsync(new() { Lost = scene.State.Volumes["data"].Standbys })).Services);
    }

    [Theory]
    [InlineData(VolumeLabels.Data, "follow", WhatIfVolumeOutcome.Away, WhatIfVerdict.Fails, "no standby copy could take over from host-1")]
    [InlineData(VolumeLabels.Copies, "1", WhatIfVolumeOutcome.Failover, WhatIfVerdict.Survives, "later writes would be lost")]
    [InlineData(VolumeLabels.Data, "local", WhatIfVolumeOutcome.Left, WhatIfVerdict.Survives, "without the data")]
    public async Task The_data_of_a_lost_node_follows_its_setting(
        string label, string value, WhatIfVolumeOutcome outcome, WhatIfVerdict verdict, string finding)
    {
        scene.Run(Mounting(Scene.Spec("db"), "data", "volume", (label, value)));
        var report = await PredictAsync(LoseFirst);
        Assert.Equal((outcome, verdict), (Assert.Single(report.Volumes).Outcome, report.Verdict));
        AssertFinding(report, finding);
        Assert.DoesNotContain(report.Findings, found => found.Message.Contains("abandon", StringComparison.Ordinal));

        scene.Cut(1);
        scene.Pass(45);
        var real = scene.Scene.Tasks.SingleOrDefault(task => task.IsServing && task.NodeId != Id(1));
        Assert.Equal(real is null ? null : VolumeReasons.Hostname(scene.State, real.NodeId), Assert.Single(report.Tasks).To);
    }

    [Fact]
    public async Task The_downtime_of_a_database_is_the_failover_time_of_its_volume()
    {
        scene.Run(Mounting(Scene.Spec("db"), "data", "volume", (VolumeLabels.Copies, "1"), (VolumeLabels.FailoverAfter, "10s")));
        AssertFinding(await PredictAsync(LoseFirst), "until a standby takes over (10 seconds) and a new task has started");
    }

    [Fact]
    public async Task A_set_outlasts_the_data_of_one_member_but_not_of_two_and_a_drain_takes_the_data_along()
    {
        scene.Join(4, 5);
        scene.Run(Mounting(Scene.Spec("etcd", 3), "data-{{.Task.Slot}}"));
        Assert.Equal(WhatIfVerdict.Degraded, (await PredictAsync(LoseFirst)).Verdict);
        var alone = new ManagersView(Id(5), Id(5), [new(new(5), Id(5), Votes: true, Reachable: true)]);
        AssertFinding(await PredictAsync(new() { Lost = [Id(1), Id(2)] }, alone), "etcd would lose its quorum, with 1 of its 3 members");

        var drained = await PredictAsync(new() { Drained = [Id(1), Id(2)] });
        Assert.Equal((WhatIfVerdict.Survives, 2, 3), (drained.Verdict, drained.Services[0].Lowest, drained.Services[0].After));
        Assert.Equal([WhatIfVolumeOutcome.Moves, WhatIfVolumeOutcome.Moves], drained.Volumes.Select(volume => volume.Outcome));
    }

    [Fact]
    public async Task Replicas_that_are_spread_leave_their_own_volumes_behind()
    {
        scene.Run(Placed(Mounting(Scene.Spec("cache", 2), "files"), new() { MaxReplicas = 1 }));
        var report = await PredictAsync(LoseFirst);
        Assert.Equal((WhatIfVolumeOutcome.Left, WhatIfVerdict.Degraded), (Assert.Single(report.Volumes).Outcome, report.Verdict));
    }

    [Theory]
    [InlineData(8UL, "Waits Waits Starts Starts Starts")]
    [InlineData(3UL, "")]
    [InlineData(1UL, "Stops Stops")]
    public async Task A_scaling_starts_and_stops_tasks_as_far_as_they_fit(ulong replicas, string outcomes)
    {
        scene.Run(Reserving(Scene.Spec("web", 3), 500));
        var report = await PredictAsync(new() { Scaled = [(scene.Named("web").Id, replicas)] });
        Assert.Equal(outcomes, string.Join(' ', report.Tasks.Select(task => task.Outcome)));
    }

    [Fact]
    public async Task A_survey_has_the_findings_of_single_predictions_and_reports_the_nodes_that_its_time_leaves_out()
    {
        scene.Run(Mounting(Scene.Spec("db"), "data"), Reserving(Scene.Spec("large", 3), 600), Scene.Spec("web", 5));
        var survey = await NodeSurvey.RunAsync(Copy(), Managers, TestContext.Current.CancellationToken);
        Assert.Equal([WhatIfVerdict.Fails, WhatIfVerdict.Degraded, WhatIfVerdict.Degraded], survey.Nodes.Select(node => node.Verdict));
        foreach (var node in survey.Nodes)
            Assert.Equal((await PredictAsync(new() { Lost = [node.Id] })).Findings, node.Findings);
        Assert.Equal(3, (await NodeSurvey.RunAsync(Copy(), Managers, new(canceled: true))).Unchecked);
    }

    [Fact]
    public async Task An_autoscaled_service_gets_the_assumed_number_and_a_scheduled_job_no_run()
    {
        var everyMinute = new ServiceExtension { Schedule = new() { Cron = "* * * * *" } };
        var job = Scene.Spec("job") with { Mode = new() { ReplicatedJob = new() }, Orch = everyMinute };
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["orch.autoscale.max"] = "2" };
        scene.Run(Scene.Spec("web") with { Labels = labels }, job);
        var (cluster, scenario) = (Copy(), new WhatIfScenario { Scaled = [(scene.Named("web").Id, 5)] });
        var scaled = VirtualCluster.Apply(cluster.Start, scenario.Requests(cluster.Start, cluster.Now));
        var after = await cluster.RunAsync(scaled, _ => false, TestContext.Current.CancellationToken);
        Assert.Equal(Enumerable.Repeat("web", 5), after.Tasks.Scan().Select(task => task.ServiceName));
    }

    [Fact]
    public async Task A_survey_reads_as_many_tasks_for_each_node_in_a_large_cluster_as_in_a_small_one()
    {
        Assert.InRange(await ReadsPerNodeAsync(30), 1, await ReadsPerNodeAsync(6) * 1.3);

        static async Task<double> ReadsPerNodeAsync(int nodes)
        {
            var (large, reads) = (new PlacementScene(nodes), new Counter());
            large.Run([.. Enumerable.Range(1, nodes).Select(i => Scene.Spec($"s{i}", 3))]);
            var state = large.State with { Tasks = large.State.Tasks with { Reads = reads } };
            await NodeSurvey.RunAsync(new(state, large.Scene.Now, large.Scene.Ids), Managers, TestContext.Current.CancellationToken);
            return (double)reads.Value / nodes;
        }
    }

    private static void AssertFinding(WhatIfReport report, string text) =>
        Assert.Contains(text, string.Join('\n', report.Findings.Select(finding => finding.Message)), StringComparison.Ordinal);

    private VirtualCluster Copy() => new(scene.State, scene.Scene.Now, scene.Scene.Ids);

    private Task<WhatIfReport> PredictAsync(WhatIfScenario scenario, ManagersView? managers = null) =>
        WhatIfRun.PredictAsync(Copy(), scenario, managers ?? Managers, TestContext.Current.CancellationToken);
}
