using Orchestrator.Manager.Alerts;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Manager.Alerts;

/// <summary>The problems that fire alerts, and those that do not.</summary>
public sealed class AlertTests
{
    private readonly ProblemScene alerts = new();

    private Scene Scene => alerts.Scene;

    [Fact]
    public void A_failing_service_fires_once_fires_again_when_it_is_down_and_is_resolved_only_when_it_runs()
    {
        var web = Scene.Create(Scene.Spec("web", 3));
        alerts.RunFor(200, alerts.Failing(task => task.Slot == 1));
        alerts.ChangeLeader();
        alerts.RunFor(200, alerts.Failing(_ => true));
        alerts.Update(web, spec => Scene.WithImage(spec, "web:2"));
        alerts.RunFor(200); // the new tasks are still pulling
        Assert.Equal(["warning: service web runs 2 of 3 tasks", "critical: service web is down"], alerts.Lines);
        Assert.Equal(alerts.Sent[0].Firing[0].Since, alerts.Sent[1].Firing[0].Since);
        Assert.Equal("task: non-zero exit (1)", alerts.Sent[0].Firing[0].Reason);

        alerts.RunFor(600, () => Scene.Obey());
        Assert.Equal(["resolved: service web is down"], alerts.Lines.Skip(2));
    }

    [Fact]
    public void A_slow_start_one_crash_an_update_and_an_operators_rollback_fire_nothing()
    {
        var web = Scene.Create(Scene.Spec("web", 2));
        alerts.RunFor(300);
        alerts.RunFor(60, () => Scene.Obey());
        alerts.RunFor(5, alerts.Failing(task => task.Slot == 1));
        alerts.RunFor(400, () => Scene.Obey());
        alerts.Update(web, spec => Scene.WithImage(spec, "web:2"));
        alerts.RunFor(120, () => Scene.Obey());
        alerts.Update(web, spec => spec, isRollback: true);
        alerts.RunFor(120, () => Scene.Obey());

        Assert.Equal(UpdateState.RollbackCompleted, Scene.State.Services[web].UpdateStatus?.State);
        Assert.Empty(alerts.Lines);
    }

    [Fact]
    public void An_update_that_was_rolled_back_fires_with_its_cause_until_an_update_succeeds()
    {
        var web = Scene.Create(Scene.Spec("web") with { UpdateConfig = new() { FailureAction = "rollback" } });
        alerts.RunFor(20, () => Scene.Obey());
        alerts.Update(web, spec => Scene.WithImage(spec, "web:2"));
        alerts.RunFor(120, alerts.Failing(task => task.Spec.ContainerSpec!.Image == "web:2", "no route to postgres://ann:hunter2@db/shop"));
        Scene.Advance(86_400);
        alerts.ChangeLeader();
        alerts.RunFor(120, () => Scene.Obey());
        Assert.Equal(["warning: the update of service web has failed"], alerts.Lines);
        Assert.Equal("it was rolled back: no route to postgres://(hidden)@db/shop", alerts.Sent[0].Firing[0].Reason);

        alerts.Update(web, spec => Scene.WithImage(spec, "web:3"));
        alerts.RunFor(120, () => Scene.Obey());
        Assert.Equal(["resolved: the update of service web has failed"], alerts.Lines.Skip(1));
    }

    [Fact]
    public void A_task_that_finds_no_node_fires_and_the_removal_of_its_service_resolves()
    {
        var spec = Scene.Spec("web");
        var nowhere = spec.TaskTemplate with { Placement = new() { Constraints = ["node.labels.a==b"] } };
        var web = Scene.Create(spec with { TaskTemplate = nowhere });
        alerts.RunFor(60);
        Assert.Contains("no suitable node", alerts.Sent[0].Firing[0].Reason, StringComparison.Ordinal);

        alerts.Do(new RemoveService(web) { At = Scene.Now });
        alerts.RunFor(60);
        Assert.Equal(["critical: service web is down", "resolved: service web is down"], alerts.Lines);
    }

    [Fact]
    public void A_scheduled_job_fires_once_for_all_failed_runs_until_one_succeeds()
    {
        var spec = Scene.Spec("report") with
        {
            Mode = new() { ReplicatedJob = new() }, Orch = new() { Schedule = new() { Cron = "*/2 * * * *" } },
        };
        var once = spec.TaskTemplate with { RestartPolicy = new() { Condition = RestartCondition.None } };
        alerts.Do(new CreateService(new("report"), spec with { TaskTemplate = once }) { At = Scene.Now });
        alerts.RunFor(600, alerts.Failing(_ => true, "task: non-zero exit (3)"));
        Assert.Equal(["warning: job report fails"], alerts.Lines);
        Assert.Equal("run 1 failed: task: non-zero exit (3)", alerts.Sent[0].Firing[0].Reason);

        alerts.RunFor(200, () =>
        {
            foreach (var task in Scene.Tasks.Where(task => task.Status.State == TaskState.Assigned))
                Scene.Report(task, TaskState.Complete);
        });
        Assert.Equal(["resolved: job report fails"], alerts.Lines.Skip(1));
    }

    [Fact]
    public void A_condition_is_not_resolved_because_its_node_goes_down()
    {
        var node = Scene.State.Nodes[new("node-2")];
        var full = node.Status with { Conditions = [new() { Type = ConditionTypes.DiskPressure, Subject = "/data", Message = "full" }] };
        foreach (var status in new[] { full, full with { State = NodeState.Down, SilentSince = Scene.Now }, node.Status })
        {
            for (var i = 0; i < 20; i++, Scene.Advance(5))
                alerts.Evaluate(Scene.State with { Nodes = Scene.State.Nodes.SetItem(node.Id, node with { Status = status }) });
        }

        Assert.Equal(
            [
                "warning: node host-2 is running out of disk space", "warning: node host-2 is down", "resolved: node host-2 is down",
                "resolved: node host-2 is running out of disk space",
            ],
            alerts.Lines);
    }

    [Fact]
    public void A_public_name_without_an_authority_fires_among_more_routes_than_one_evaluation_reads()
    {
        foreach (var i in Enumerable.Range(0, 450))
        {
            var route = new HttpRoute { Host = $"h{i}.example", Redirect = "shop.example" };
            var spec = Scene.Spec($"web{i}", 0) with
            {
                Orch = new() { Routes = [i % 200 == 7 ? route : route with { Schemes = RouteSchemes.Http }] },
            };
            alerts.Do(new CreateService(new($"service-{i:000}"), spec) { At = Scene.Now });
        }

        for (var i = 0; i < 60; i++, Scene.Advance(5))
        {
            if (i == 30)
                alerts.ChangeLeader();
            alerts.Evaluate();
        }

        Assert.Equal(
            ["h207.example has no certificate", "h407.example has no certificate", "h7.example has no certificate"],
            alerts.Sent.SelectMany(sent => sent.Firing.Concat(sent.Resolved)).Select(alert => alert.Summary));
    }

    [Fact]
    public void Thousands_of_problems_at_once_are_one_notification_and_a_bounded_state()
    {
        var problems = Enumerable.Range(0, 3000)
            .Select(i => ProblemTypes.TaskFailed.On(new("service", $"{i}", $"web{i}"), ("error", new string('x', 5000)))).ToList();
        var timers = AlertTimers.None;
        for (var second = 0; second < 600; second += 5)
        {
            var report = new ProblemReport(
                Scene.State, Scene.Now, [.. problems.Take(second < 300 ? (second + 5) * 200 : 0)], [], new HashSet<string>());
            (var command, timers) = AlertPlan.Plan(report, timers, TimeSpan.FromSeconds(second));
            if (command is not null)
                alerts.Do(command);
            Assert.InRange(Scene.State.Alerts.Count, 0, AlertPlan.MaxAlerts + 1);
        }

        Assert.Equal(
            [(Notification.MaxListed, 951, 0), (0, 0, 951)], alerts.Sent.Select(n => (n.Firing.Count, n.MoreFiring, n.MoreResolved)));
        Assert.Equal("critical: the cluster has 3000 problems", alerts.Lines.First());
        Assert.All(alerts.Sent[0].Firing, alert => Assert.InRange(alert.Reason.Length, 1, 400));
    }

    [Fact]
    public void An_evaluation_reads_no_task_of_a_healthy_service_and_few_of_a_failing_one()
    {
        Scene.Create(Scene.Spec("good", 300));
        Scene.Create(Scene.Spec("bad", 300));
        alerts.RunFor(5, alerts.Failing(task => task.ServiceName == "bad"));
        var reads = new Counter();
        alerts.Evaluate(Scene.State with { Tasks = Scene.State.Tasks with { Reads = reads } });

        Assert.InRange(reads.Value, 1, 3 * ServiceProblemPlan.MaxSlots);
    }
}
