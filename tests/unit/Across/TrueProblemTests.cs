using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>Tests events, acknowledgements and silences, and that no problem is reported or resolved falsely.</summary>
public sealed class TrueProblemTests
{
    private const string Lost = "{'Code':'VolumeWritesLost','Subject':'data'}";

    [Fact]
    public async Task Lost_writes_are_announced_once_hide_no_later_problem_and_stay_until_they_are_acknowledged()
    {
        var scene = FailOver(hasReceiver: true);
        Assert.Single(scene.Sent.SelectMany(sent => sent.Firing), alert => alert is { IsEvent: true, Code: "NodeFailedOver" });
        Assert.DoesNotContain(scene.Scene.State.Alerts.Values, alert => alert.Key.EndsWith("/data/data", StringComparison.Ordinal));

        scene.Lose(scene.Scene.State.Volumes["data"].Standbys.Single());
        scene.Obey(70);
        Assert.Contains(scene.Node.Problems.Report().Problems, problem => problem is { Code: "StandbyStale", CausedBy: not null });

        scene.Scene.Advance(30 * 86_400);
        scene.ChangeLeader();
        scene.Obey();
        Assert.Contains("VolumeWritesLost", AllCodes(scene));
        Assert.Equal(204, (await scene.SendAsync("POST", "/orch/problems/ack", Lost)).Status);
        scene.Obey();
        Assert.Empty(AllCodes(scene).Intersect(["VolumeWritesLost", "NodeFailedOver"]));
        Assert.Single(scene.Sent.SelectMany(sent => sent.Firing.Concat(sent.Resolved)), alert => alert.Code == "NodeFailedOver");
        Assert.Equal(["VolumeDiverged", "VolumeWritesLost"], scene.Scene.State.ProblemRecords.Values.Select(one => one.Problem!.Code));
    }

    [Fact]
    public async Task An_event_is_found_without_a_receiver_and_does_not_come_back_after_its_acknowledgement()
    {
        var scene = FailOver(hasReceiver: false);
        await using var engine = await scene.ServeAsync();
        var listed = await engine.RunAsync("problems", "--all");
        Assert.Contains("$ orch problems ack VolumeWritesLost data\n", listed.Out, StringComparison.Ordinal);
        Assert.Equal(0, (await engine.RunAsync("problems", "ack", "VolumeWritesLost", "data")).Code);
        scene.ChangeLeader();
        scene.Obey();
        Assert.DoesNotContain("VolumeWritesLost", AllCodes(scene));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Scaling_to_zero_resolves_nothing_until_a_task_has_served(bool changesLeader)
    {
        var scene = new ProblemScene();
        var web = scene.Create(Scene.Spec("web"));
        scene.RunFor(100, scene.Failing(_ => true));
        scene.Update(web, _ => Scene.Spec("web", 0));
        scene.Obey(20);
        if (changesLeader)
            scene.ChangeLeader();
        scene.Obey(600);
        Assert.Equal(["critical: service web is down"], scene.Lines);
        Assert.Equal(("TaskExited", ProblemSeverity.Notice), scene.Node.Problems.Report().Problems.Select(p => (p.Code, p.Severity))
            .Single());

        scene.Update(web, _ => Scene.Spec("web"));
        scene.Obey(100);
        Assert.Equal(["critical: service web is down", "resolved: service web is down"], scene.Lines);
        Assert.Empty(scene.Scene.State.ProblemRecords.Keys);
    }

    [Fact]
    public void A_new_cause_is_announced_under_the_same_key()
    {
        var scene = new ProblemScene();
        scene.Create(Scene.Spec("web"));
        scene.RunFor(100, scene.Failing(_ => true));
        scene.RunFor(100, scene.Failing(_ => true, "killed", ProblemTypes.TaskOutOfMemory));
        Assert.Equal(
            [("service/web/tasks", "TaskExited"), ("service/web/tasks", "TaskOutOfMemory")],
            scene.Sent.SelectMany(sent => sent.Firing.Concat(sent.Resolved)).Select(alert => (alert.Key, alert.Code!)));
    }

    [Fact]
    public void A_pause_and_a_rollback_that_a_person_asked_for_need_nobody()
    {
        var scene = new ProblemScene();
        var web = scene.Create(Scene.Spec("web", 2));
        scene.Obey();
        scene.Do(new ControlUpdate(web, UpdateAction.Pause) { At = scene.Scene.Now });
        scene.Update(web, spec => Scene.WithImage(spec, "web:2"));
        scene.Obey();
        Assert.Equal(("UpdatesPaused", false), scene.Node.Problems.Report().Problems.Select(p => (p.Code, p.NeedsPerson)).Single());
        scene.Do(new ControlUpdate(web, UpdateAction.Resume) { At = scene.Scene.Now });
        scene.Obey();
        scene.Update(web, spec => spec, isRollback: true);
        scene.Obey();
        Assert.Equal(UpdateState.RollbackCompleted, scene.Scene.State.Services[web].UpdateStatus?.State);
        Assert.Empty(scene.Node.Problems.Report().Problems);
    }

    [Fact]
    public async Task A_silence_can_precede_its_problem_holds_back_the_alert_and_ends_by_itself()
    {
        var scene = new ProblemScene();
        await using var engine = await scene.ServeAsync();
        Assert.Equal(0, (await engine.RunAsync("problems", "silence", "NodeDown", "host-2", "--for", "10m")).Code);
        scene.Lose(new("node-2"));
        scene.RunFor(590);
        Assert.Empty(scene.Lines);
        Assert.Equal(0, (await engine.RunAsync("problems")).Code);
        Assert.StartsWith("silenced: ", (await engine.RunAsync("problems", "--all")).Out, StringComparison.Ordinal);

        scene.RunFor(60);
        Assert.Single(scene.Lines);
        Assert.Equal((1, 0), ((await engine.RunAsync("problems")).Code, scene.Scene.State.ProblemRecords.Count));
    }

    [Theory]
    [InlineData("ack", "{'Code':'NodeDown','Subject':'host-2'}", 409, "silence it instead")]
    [InlineData("ack", Lost, 404, "has no problem VolumeWritesLost")]
    [InlineData("silence", "{'Code':'NodeDown','Subject':'host-9','For':1}", 404, "host-9")]
    [InlineData("silence", "{'Code':'NodeDwon','For':-1000}", 400, "did you mean NodeDown?")]
    [InlineData("silence", "{'Code':'NodeDwon','For':-1000}", 400, "from 0 to 365 days")]
    public async Task A_wrong_request_is_refused_with_its_reason(string action, string body, int status, string reason)
    {
        var scene = new ProblemScene();
        scene.Lose(new("node-2"));
        var call = await scene.SendAsync("POST", $"/orch/problems/{action}", body);
        Assert.Contains(reason, call.Text, StringComparison.Ordinal);
        Assert.Equal((status, 0), (call.Status, scene.Scene.State.ProblemRecords.Count));
    }

    [Fact]
    public void A_standby_that_the_leader_is_about_to_add_is_not_blamed_on_the_nodes()
    {
        var scene = new ProblemScene(nodes: 3);
        Faults.Deploy(scene, "orch.copies=1");
        var (state, volume) = (scene.Scene.State, scene.Scene.State.Volumes["data"]);
        scene.Node.Current = state with { Volumes = state.Volumes.SetItem("data", volume with { Standbys = [] }) };
        Assert.Empty(scene.Codes);
        scene.Scene.Advance(60);
        Assert.Equal(["StandbyMissing"], scene.Codes);
    }

    [Fact]
    public void A_port_whose_holder_is_a_task_that_is_being_stopped_delays_a_deploy_and_does_not_fail_it()
    {
        var scene = new ProblemScene(nodes: 1);
        var port = new PortConfig { TargetPort = 80, PublishedPort = 8080, PublishMode = "host", Protocol = "tcp" };
        var old = scene.Create(Scene.Publishing(Scene.Spec("old"), port));
        scene.Obey(10);
        scene.Do(new RemoveService(old) { At = scene.Scene.Now });
        var web = scene.Create(Scene.Publishing(Scene.Spec("web"), port with { PublishMode = "ingress" }));
        scene.Register(1, new NodeCondition { Type = ConditionTypes.PortConflict, Subject = "8080/tcp", Message = "held" });
        scene.Scene.Settle(ApplyRules.Newest);
        scene.Scene.Report(scene.Scene.Tasks.Single(task => task.ServiceId == web), TaskState.Running);
        scene.RunFor(100);
        Assert.Empty(scene.Codes);
        Assert.Equal(VerdictState.Progressing, scene.Node.Problems.Judge([web], null)[web].State);
        scene.Obey(20);
        Assert.Equal(VerdictState.Failed, scene.Node.Problems.Judge([web], null)[web].State);
    }

    [Fact]
    public void Failures_from_before_a_deploy_do_not_count_against_it()
    {
        var scene = new ProblemScene();
        var web = scene.Create(Scene.Spec("web"));
        scene.RunFor(100, scene.Failing(_ => true));
        scene.Scene.Settle(ApplyRules.Newest);
        var scope = new ChangeScope(scene.Scene.State.Index, scene.Scene.Now);
        scene.RunFor(10, scene.Failing(_ => true));
        Assert.Equal(VerdictState.Progressing, scene.Node.Problems.Judge([web], scope)[web].State);
        scene.RunFor(100, scene.Failing(_ => true));
        Assert.Equal(VerdictState.Failed, scene.Node.Problems.Judge([web], scope)[web].State);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_without_a_leader_responds_with_what_it_knows_and_says_so(bool isManager)
    {
        var scene = new ProblemScene();
        (scene.Node.IsManager, scene.Node.HasLeader, scene.Node.View) = (isManager, false, scene.Node.View with { Leader = null });
        scene.Node.Conditions = [new() { Type = ConditionTypes.DiskPressure, Message = "full" }];
        var list = ModelJson.Read<ProblemOverview>((await scene.SendAsync("GET", "/orch/problems")).Bytes);
        Assert.Equal(isManager ? ["NoLeader", "DiskPressure"] : ["DiskPressure"], list.Problems.Select(problem => problem.Code));
        Assert.NotNull(list.Incomplete);
    }

    [Fact]
    public void The_index_gives_the_same_progress_as_the_tasks_at_each_step_of_an_update()
    {
        var scene = new ProblemScene(nodes: 3);
        var web = scene.Create(Scene.Spec("web", 4));
        foreach (var step in Enumerable.Range(0, 30))
        {
            if (step == 3)
                scene.Update(web, spec => Scene.WithImage(spec, "web:2"));
            scene.RunFor(5, scene.Failing(task => step % 7 == task.Slot));
            var counts = new ProgressCounts(scene.Scene.State, scene.Scene.State.Services[web]);
            Assert.Equal(counts.CountTasks(), counts.Count());
        }
    }

    [Theory]
    [InlineData(7, 7)]
    [InlineData(-7, 0)]
    public void Writes_are_missing_until_the_standby_took_over_and_at_least_until_the_leaders_decision(int takenOver, int until)
    {
        var scene = FailOver(hasReceiver: false);
        var decided = scene.Scene.State.Volumes["data"].Origin.FencedAt!.Value;
        Faults.Report(scene, status => status with { TakenOverAt = decided.AddSeconds(takenOver) });
        Assert.Contains(
            VolumeProblems.List(scene.Scene.State, scene.Scene.State.Volumes["data"], scene.Scene.Now),
            problem => problem.Line.Contains($"{ProblemType.Time(decided.AddSeconds(until))} are missing", StringComparison.Ordinal));
    }

    private static IEnumerable<string> AllCodes(ProblemScene scene) => scene.Node.Problems.Report().Problems.Select(one => one.Code);

    /// <summary>The volume goes on from its standby copy, and has a new standby.</summary>
    private static ProblemScene FailOver(bool hasReceiver)
    {
        var scene = new ProblemScene(nodes: 3, hasReceiver);
        Faults.Deploy(scene, "orch.copies=1");
        var (copiedAt, standby) = (scene.Scene.Now, scene.Scene.State.Volumes["data"].Standbys.Single());
        Faults.Report(scene, status => status with { Standbys = [new() { Node = standby, Epoch = 1, SnapshotTime = copiedAt }] });
        scene.Lose(new("node-1"));
        scene.Obey(120);
        Assert.Equal(standby, scene.Scene.State.Volumes["data"].Primary);
        Faults.Report(scene, status => status with { DataFrom = copiedAt });
        scene.Obey(120);
        return scene;
    }
}
