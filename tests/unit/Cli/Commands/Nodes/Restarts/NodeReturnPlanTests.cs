using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Restarts;

public sealed class NodeReturnPlanTests
{
    private static readonly NodeObservation Back = new(
        new() { LocalNodeState = LocalNodeState.Active, ControlAvailable = true, Encryption = "off" },
        new()
        {
            Id = new("node"), Status = new() { State = NodeState.Ready },
            Description = new() { Engine = new() { EngineVersion = "0.16.0" } },
            ManagerStatus = new() { Reachability = Reachability.Reachable },
        },
        [Task("web", TaskState.Running)], HasProxy: true);

    [Fact]
    public void A_node_that_does_what_it_did_is_back() => Assert.Null(NodeReturnPlan.FindMissing(Back, Back, "0.16.0"));

    [Fact]
    public void The_state_ready_is_no_proof_of_a_new_session()
    {
        Assert.Equal("it has not reported to the leader", NodeReturnPlan.FindMissing(Back, Back, "0.17.0"));
        Assert.Equal("it has not reported to the leader", FindMissing(Back with { Own = Back.Own with { Encryption = null } }));
    }

    [Fact]
    public void Its_manager_its_proxy_and_its_tasks_have_to_work()
    {
        Assert.Equal("its manager is not reachable", FindMissing(Back with { Node = Back.Node with { ManagerStatus = new() } }));
        Assert.Equal("its proxy does not respond", FindMissing(Back with { HasProxy = false }));
        Assert.Equal("its task web.1 is not running", FindMissing(Back with { Tasks = [Task("web", TaskState.Starting)] }));
        Assert.Equal("TunnelDown: why", FindMissing(With(ConditionTypes.TunnelDown)));
    }

    [Fact]
    public void Faults_from_before_the_restart_and_faults_that_stop_no_traffic_do_not_count()
    {
        var faulty = With(ConditionTypes.TunnelDown) with { HasProxy = false, Tasks = [Task("web", TaskState.Starting)] };
        Assert.Null(NodeReturnPlan.FindMissing(faulty, faulty, "0.16.0"));
        Assert.Null(FindMissing(With(ConditionTypes.DiskPressure)));
    }

    private static string? FindMissing(NodeObservation now) => NodeReturnPlan.FindMissing(Back, now, "0.16.0");

    private static NodeObservation With(string condition) => Back with
    {
        Problems = [ProblemTypes.FindCondition(condition).On(ProblemSubject.For(Back.Node), ("error", "why"))],
    };

    private static ServiceTask Task(string service, TaskState state) =>
        new() { Id = new($"{service}.1"), ServiceId = new(service), Slot = 1, Spec = new(), Status = new() { State = state } };
}
