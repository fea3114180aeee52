using Orchestrator.Manager.Api;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Standbys.Problems;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>A failover is one problem, from the loss of its node to its acknowledgement.</summary>
public sealed class FailoverProblemTests
{
    private static readonly NodeId Lost = new("node-1");

    private readonly ProblemScene scene = new(nodes: 3);

    private IEnumerable<string> All => scene.Node.Problems.Report().Problems.Select(one => $"{one.SeverityWord} {one.Code}").Order();

    private IEnumerable<string> LinesOfNodes => scene.Lines.Where(line => line.Contains(": node ", StringComparison.Ordinal));

    private IEnumerable<string> AlertsOfVolumes => scene.Sent.SelectMany(sent => sent.Firing).Where(alert => alert.Kind == "volume")
        .Select(alert => $"{alert.Severity} {alert.Code}").Order();

    [Fact]
    public async Task Scripts_and_receivers_get_its_lost_writes_and_its_copy_once_and_a_person_reads_one_problem()
    {
        FailOver();
        await using var engine = await scene.ServeAsync();
        string[] script = ["problems", "--format", "{{.Severity}} {{.Code}}"];
        const string Effects = "critical VolumeWritesLost\nwarning VolumeDiverged\n";
        Assert.Equal($"warning NodeDown\n{Effects}", (await engine.RunAsync(script)).Out);

        ComeBack();
        scene.ChangeLeader();
        scene.Obey();
        Assert.Equal($"warning NodeFailedOver\n{Effects}", (await engine.RunAsync(script)).Out);
        Assert.DoesNotContain("VolumeWritesLost", (await engine.RunAsync("problems")).Out, StringComparison.Ordinal);
        Assert.Equal(["critical VolumeWritesLost", "warning VolumeDiverged"], AlertsOfVolumes);
    }

    [Theory]
    [InlineData("NodeFailedOver")]
    [InlineData("VolumeWritesLost")]
    public async Task A_silence_mutes_the_event_of_its_lost_writes(string code)
    {
        await scene.SendAsync("POST", "/orch/problems/silence", $"{{'Code':'{code}','For':3600000000000}}");
        FailOver();
        Assert.DoesNotContain("critical VolumeWritesLost", AlertsOfVolumes);
    }

    [Fact]
    public async Task Its_command_ends_it_with_its_lost_writes_and_leaves_the_former_copy_as_a_notice()
    {
        FailOver();
        ComeBack();
        Assert.Equal(["effect VolumeDiverged", "effect VolumeWritesLost", "notice DivergedCopiesKept", "warning NodeFailedOver"], All);
        await using var engine = await scene.ServeAsync();
        var listed = (await engine.RunAsync("problems")).Out;
        Assert.Contains("the failover has brought back web; the writes between ", listed, StringComparison.Ordinal);

        Assert.Equal(0, (await engine.RunAsync(listed.Split("$ orch ")[1].Split('\n')[0].Split(' '))).Code);
        scene.Scene.Advance(30 * 86_400);
        scene.ChangeLeader();
        scene.Obey();
        Assert.Equal(0, (await engine.RunAsync("problems")).Code);
        Assert.Equal(["notice DivergedCopiesKept", "notice VolumeDiverged"], All);
        Assert.Equal(3, scene.Sent.Count);

        Report(new() { Name = "", Id = "", Epoch = 0, FormerCopies = [] });
        scene.Obey(10);
        Assert.Equal(["VolumeWritesLost"], scene.Scene.State.ProblemRecords.Values.Select(record => record.Problem!.Code));

        var state = scene.Scene.State;
        var moved = VolumeEdits.BeginEpoch(state, state.Volumes["data"], Lost, new() { Kind = VolumeOriginKind.Move });
        scene.Evaluate(state with { Volumes = state.Volumes.SetItem("data", moved) });
        Assert.Empty(scene.Scene.State.ProblemRecords.Keys);
    }

    [Fact]
    public async Task An_acknowledgement_outlasts_a_clock_that_was_a_year_ahead()
    {
        FailOver();
        ComeBack();
        Assert.Equal(204, (await scene.SendAsync("POST", "/orch/problems/ack", "{'Code':'NodeFailedOver','Subject':'host-1'}")).Status);
        scene.Scene.Advance(365 * 86_400);
        scene.Evaluate();
        scene.Scene.Advance(-365 * 86_400);
        scene.ChangeLeader();
        scene.Evaluate();
        Assert.Equal(["notice DivergedCopiesKept", "notice VolumeDiverged"], All);
    }

    [Fact]
    public async Task An_acknowledgement_during_the_absence_holds_after_the_return()
    {
        FailOver();
        Assert.Equal(204, (await scene.SendAsync("POST", "/orch/problems/ack", "{'Code':'NodeFailedOver','Subject':'host-1'}")).Status);
        scene.Obey();
        Assert.Equal(["NodeDown"], scene.Codes);
        ComeBack();
        Assert.Empty(scene.Codes);
    }

    [Fact]
    public void A_failover_after_the_alert_of_its_node_is_announced_once_by_any_leader()
    {
        FailOver(labels: ",orch.failover.after=5m", seconds: 400);
        scene.ChangeLeader();
        scene.Obey(120);
        Assert.Equal(["critical: node host-1 is down", "event: node host-1 has failed over, and its services run again"], LinesOfNodes);
    }

    [Fact]
    public void It_is_critical_only_while_one_of_its_services_is_down()
    {
        FailOver();
        ComeBack();
        scene.RunFor(100, scene.Failing(_ => true));
        var failover = scene.Problems.Single(problem => problem.Code == "NodeFailedOver").Rendered();
        Assert.Equal(ProblemSeverity.Critical, failover.Severity);
        Assert.StartsWith("no replica of web is serving; ", failover.Message, StringComparison.Ordinal);
        scene.Obey(400);
        Assert.Equal(ProblemSeverity.Warning, Assert.Single(scene.Problems).Severity);
    }

    [Fact]
    public void A_service_that_has_stayed_on_a_failed_disk_was_not_brought_back()
    {
        var spec = Scene.Spec("cache");
        scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.id==node-1"] } } });
        scene.Obey(5);
        scene.Register(1, new NodeCondition { Type = ConditionTypes.DiskFailed, Subject = DiskUses.DataRoot, Since = scene.Scene.Now });
        List<ClusterProblem> losses = [Loss("data", "shop", 0)];
        string? Describe() => FailoverProblems.AddTo(scene.Scene.State, losses, scene.Scene.Now)[^1].Rendered().Message;

        Assert.StartsWith("no replica of cache has left the failed disk; the writes", Describe(), StringComparison.Ordinal);
        scene.Register(1);
        Assert.StartsWith("the writes", Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_requests_that_failed_during_it_make_it_critical_only_if_they_go_on_failing()
    {
        var began = scene.Scene.Now;
        FailOver(seconds: 50);
        scene.Do(new SetFailingRequests(new("web"), new(began, 100, null)) { At = scene.Scene.Now });
        Assert.Equal(ProblemSeverity.Warning, Assert.Single(scene.Problems).Severity);
        scene.Obey(90);
        Assert.Contains(scene.Problems, problem => problem.Severity == ProblemSeverity.Critical);
    }

    [Fact]
    public void A_later_absence_of_the_node_is_another_problem_with_its_own_alert()
    {
        FailOver();
        ComeBack();
        scene.Lose(Lost);
        scene.Obey(120);
        Assert.Equal(["NodeDown", "NodeFailedOver"], scene.Codes.Order());
        Assert.Equal("warning: node host-1 is down", scene.Lines.Last());
    }

    [Fact]
    public async Task A_silence_of_the_node_hides_no_lost_writes()
    {
        await scene.SendAsync("POST", "/orch/problems/silence", "{'Code':'NodeDown','Subject':'host-1','For':3600000000000}");
        FailOver();
        Assert.Equal(["NodeFailedOver"], scene.Codes);
        Assert.StartsWith("event: node host-1 has failed over", Assert.Single(LinesOfNodes), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_former_primary_can_say_that_nothing_was_lost()
    {
        FailOver();
        ComeBack();
        Report(new() { Name = "", Id = "", Epoch = 0, HasEqualCopy = true }, scene.Scene.State.Volumes["data"].Standbys[0]);
        Assert.Equal(["NodeFailedOver"], scene.Codes);
        Report(new() { Name = "", Id = "", Epoch = 0, HasEqualCopy = true });
        Assert.Equal(["notice DivergedCopiesKept"], All); // until the node has deleted the copy
    }

    [Theory]
    [InlineData("data.diverged-1", false)]
    [InlineData("data.diverged-1.2", true)]
    [InlineData("data.diverged-0", true)]
    public void A_promotion_ends_it_only_when_the_copy_with_its_writes_is_in_use(string copy, bool stays)
    {
        FailOver();
        ComeBack();
        scene.Do(new PromoteVolume("data", "id", Lost, copy) { At = scene.Scene.Now });
        Assert.Contains("NodeFailedOver", scene.Codes);
        scene.Obey();

        Assert.True(scene.Scene.State.Volumes["data"] is { Epoch: 3, IsActive: true });
        Assert.Equal(stays, scene.Codes.Contains("NodeFailedOver"));
        Assert.Equal(stays, scene.Scene.State.ProblemRecords.Values.Any(record => record.Problem?.Code == "VolumeWritesLost"));
    }

    [Fact]
    public void A_second_one_has_its_own_period_and_services_and_names_the_earlier_period()
    {
        FailOver();
        ComeBack();
        var first = scene.Node.Problems.Report().Problems.Single(problem => problem.Code == "VolumeWritesLost");
        var second = Loss("other", "shop", 0);

        var message = FailoverProblems.AddTo(scene.Scene.State, [first, second], scene.Scene.Now)[^1].Rendered().Message;

        Assert.Equal(
            $"the writes between {second.Argument("from")} and {second.Argument("until")} are missing in volume other; earlier "
            + $"failovers of this node lost the writes of data between {first.Argument("from")} and {first.Argument("until")}",
            message);
    }

    [Theory]
    [InlineData("shop", "are missing in volumes shop_data, shop_log")]
    [InlineData("blog", null)]
    public void A_deployer_gets_one_problem_with_the_period_of_its_own_volumes(string stack, string? end)
    {
        List<ClusterProblem> losses = [Loss("shop_data", "shop", 0), Loss("shop_log", "shop", 5), Loss("hr_data", "hr", -20)];
        var (state, now) = (scene.Scene.State, scene.Scene.Now);
        var all = ProblemEffects.Link(state, FailoverProblems.AddTo(state, losses, now), now);

        var seen = ProblemEffects.Describe(ProblemApi.ListForDeployer(all, name => name == stack, isRedacted: _ => false));

        Assert.Equal(
            end is null ? [] : [$"the writes between {losses[0].Argument("from")} and {losses[1].Argument("until")} {end}"],
            seen.Where(problem => problem.NeedsPerson).Select(problem => problem.Rendered().Message));
        Assert.DoesNotContain(seen.SelectMany(one => one.Arguments.Values), value => value.Contains("hr_", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_deploy_is_told_that_a_volume_has_no_other_problem()
    {
        FailOver();
        ComeBack();
        Assert.True((await scene.SendAsync("GET", "/orch/volumes/data")).Json.GetProperty("HasOnlyFailover").GetBoolean());
    }

    [Fact]
    public void The_copies_that_a_restore_leaves_of_a_group_are_one_problem_and_each_has_its_turn()
    {
        Mount data = new() { Type = "volume", Source = "data", Target = "/data" };
        Mount[] mounts = [data, data with { Source = "log", Target = "/log" }];
        scene.Create(Scene.Spec("web") with { TaskTemplate = new() { ContainerSpec = new() { Image = "web:1", Mounts = mounts } } });
        scene.Obey(15);
        var state = scene.Scene.State;
        var restored = state.Volumes.Values
            .Select(volume => VolumeEdits.BeginEpoch(state, volume, volume.Primary, new() { Kind = VolumeOriginKind.Restore }));
        var copies = restored.SelectMany(volume => VolumeProblems.List(state, volume, scene.Scene.Now)).ToList();

        Assert.Equal(["data"], ListCauses(copies));
        Assert.Equal(["log"], ListCauses([copies[1]]));
        Assert.Equal(["log"], ListCauses([copies[0] with { Severity = ProblemSeverity.Notice }, copies[1]]));
        Assert.Equal(["data", "log"], ListCauses([Loss("data", "shop", 0), .. copies]));

        IEnumerable<string> ListCauses(List<ClusterProblem> problems) =>
            ProblemEffects.Link(state, problems, scene.Scene.Now).Where(problem => problem.NeedsPerson).Select(problem => problem.Subject);
    }

    private ClusterProblem Loss(string volume, string stack, int seconds)
    {
        var from = scene.Scene.Now.AddSeconds(seconds);
        return ProblemTypes.VolumeWritesLost.On(
            new(ProblemSubject.Volume, volume, volume), ("from", from), ("until", from.AddSeconds(40)), ("epoch", 1),
            ("former", Lost.Value), ("node", "host-1")) with { Stack = stack };
    }

    private void FailOver(string labels = "", int seconds = 120)
    {
        Faults.Deploy(scene, $"orch.copies=1{labels}");
        var (copiedAt, standby) = (scene.Scene.Now, scene.Scene.State.Volumes["data"].Standbys.Single());
        Faults.Report(scene, status => status with { Standbys = [new() { Node = standby, Epoch = 1, SnapshotTime = copiedAt }] });
        scene.Lose(Lost);
        scene.RunFor(seconds, () =>
        {
            scene.Scene.Obey();
            if (scene.Scene.State.Volumes["data"] is { Epoch: 2, IsActive: true, Status.DataFrom: null })
                Faults.Report(scene, status => status with { DataFrom = copiedAt });
        });
        Assert.Equal(standby, scene.Scene.State.Volumes["data"].Primary);
    }

    private void ComeBack()
    {
        scene.Register(1);
        var copy = scene.Scene.State.Volumes["data"].FormerCopies.Single();
        Report(new() { Name = "", Id = "", Epoch = 0, FormerCopies = [copy with { KeptAs = "data.diverged-1" }] });
        scene.Obey(120);
    }

    private void Report(VolumeReport report, NodeId? node = null)
    {
        var volume = scene.Scene.State.Volumes["data"];
        var addressed = report with { Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch };
        scene.Do(new ReportVolumes([new(node ?? Lost, addressed)]) { At = scene.Scene.Now });
    }
}
