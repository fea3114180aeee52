using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manager.Problems;

/// <summary>Node 1 has the only copy of a volume, and node 2 leads.</summary>
public sealed class SilenceCauseTests
{
    private const string Cpu = ConditionTypes.CpuPressure, Clock = ConditionTypes.CertificateTimeInvalid;
    private const string GivingUp = "abandon|promote|force-new-cluster|remove";

    private readonly ProblemScene scene = new(nodes: 3);

    public SilenceCauseTests()
    {
        scene.Node.View = scene.Node.View with { Self = new("node-2"), Leader = new("node-2") };
        Faults.Deploy(scene, "orch.copies=0");
    }

    private string Advice => string.Join('\n', scene.Node.Problems.Report().Problems.Select(problem => problem.Rendered())
        .SelectMany(problem => problem.Remedies.Concat(problem.Effects ?? []).Append(problem.Advice)));

    [Theory]
    [InlineData(Cpu)]
    [InlineData(Clock)]
    public void The_error_of_a_task_that_waits_for_a_slow_node_gives_no_data_up(string type)
    {
        Raise(1, type);
        scene.Lose(new("node-1"));
        scene.RunFor(120);
        var waiting = Assert.Single(scene.Scene.Tasks, task => task.Status.Cause == "TaskVolumeUnavailable");
        Assert.DoesNotMatch(GivingUp, waiting.Status.Err);
    }

    [Theory]
    [InlineData(Cpu, 1, "node host-1 is short of CPU")]
    [InlineData(Cpu, 2, "node host-2 is short of CPU")]
    [InlineData(Clock, 1, "node host-1 has a wrong clock")]
    public void A_node_that_may_only_be_slow_names_the_cause_and_no_advice_gives_its_data_up(string type, int node, string cause)
    {
        Raise(node, type);
        scene.Lose(new("node-1"));
        scene.RunFor(120);

        var down = scene.Problems.Single(problem => problem.Code == "NodeDown").Rendered();
        Assert.Contains(cause, down.Message, StringComparison.Ordinal);
        Assert.Contains("volume data is not available", down.Effects!);
        Assert.DoesNotMatch(GivingUp, Advice);
    }

    [Fact]
    public void A_node_that_was_short_of_cpu_and_stays_away_gets_the_advice_for_a_dead_one()
    {
        Raise(1, Cpu);
        scene.Lose(new("node-1"));
        scene.RunFor(620);
        Assert.Contains("orch volume abandon data", Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void The_load_of_a_third_node_explains_nothing()
    {
        Raise(3, Cpu);
        scene.Lose(new("node-1"));
        scene.RunFor(120);
        Assert.Contains("orch volume abandon data", Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Cpu)]
    [InlineData(Clock)]
    public void A_manager_with_such_a_cause_and_without_a_leader_advises_no_new_cluster(string type)
    {
        scene.Node.View = scene.Node.View with { Leader = null };
        Assert.Contains("--force-new-cluster", Advice, StringComparison.Ordinal);
        Raise(2, type);
        Assert.Equal(["NoLeader", type], scene.Codes);
        Assert.DoesNotMatch(GivingUp, Advice);
    }

    [Fact]
    public void A_manager_that_reaches_a_majority_advises_no_new_cluster()
    {
        NodeId[] managers = [new("node-1"), new("node-2"), new("node-3")];
        scene.Node.View = new(managers[1], null, [.. managers.Select(id => new ManagerMember(default, id, Votes: true, Reachable: true))])
        {
            Statuses = [.. managers.Select(id => new MemberStatus(id, MemberState.Reachable, default, ""))],
        };
        Assert.Contains("advertised address", Advice, StringComparison.Ordinal);
        Assert.DoesNotMatch(GivingUp, Advice);
    }

    [Fact]
    public void A_wrong_clock_that_no_session_can_report_is_one_critical_problem_with_an_alert()
    {
        Raise(2, Clock, ConditionTypes.ManagerUnreachable, ConditionTypes.CertificateStale);
        scene.RunFor(120);
        Assert.Equal((Clock, ProblemSeverity.Critical), scene.Problems.Select(problem => (problem.Code, problem.Severity)).Single());
        Assert.Equal(["critical: node host-2 has a wrong clock or an expired certificate"], scene.Lines);
    }

    /// <summary>The conditions of node 2 are not stored.</summary>
    private void Raise(int node, params string[] types)
    {
        var conditions = Array.ConvertAll(types, type => new NodeCondition { Type = type, Message = "fault", Since = scene.Scene.Now });
        if (node == 2)
            scene.Node.View = scene.Node.View with { OwnConditions = conditions };
        else
            scene.Register(node, conditions);
    }
}
