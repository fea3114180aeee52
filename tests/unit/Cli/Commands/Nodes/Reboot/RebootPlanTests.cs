using Orchestrator.Cli.Commands.Nodes.Reboot;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using static Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot.RebootScene;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot;

public sealed class RebootPlanTests
{
    private static readonly Workload Idle = new([], [], []);
    private static readonly RestartState Three = StateOf(LeaderOf("a"), ManagerOf("b"), ManagerOf("c"));
    private static readonly Service Etcd = Replicated("etcd", 3, 3, "etcd-{{.Task.Slot}}");

    [Theory]
    [InlineData(null, "d e b c a")]
    [InlineData("elsewhere", "d e b c a")]
    [InlineData("d", "e b c a d")]
    public void Workers_come_first_then_followers_and_the_leader_and_the_command_s_own_host_last(string? client, string order)
    {
        var cluster = StateOf(LeaderOf("a"), ManagerOf("b"), ManagerOf("c"), WorkerOf("e"), WorkerOf("d"));

        var plan = RebootPlan.Create(cluster, Idle, Survey(cluster), client);

        Assert.Empty(plan.Problems);
        Assert.Equal(order.Split(' '), plan.Steps.Select(step => step.Target.Name));
        Assert.Equal(client == "d", plan.Steps[^1].EndsClient);
    }

    [Fact]
    public void All_problems_are_reported_at_once()
    {
        var cluster = StateOf(LeaderOf("a"), WorkerOf("b"), WorkerOf("c"), WorkerOf("d"), WorkerOf("e") with { Status = new() }) with
        {
            Operations = [new(OperationKind.Deploy, "shop")],
        };
        var nodes = cluster.Nodes;
        SurveyedNode[] chosen =
        [
            new(nodes[0], Facts: null), new(nodes[1], Healthy with { Active = false }), new(nodes[2], Healthy with { IsDisabled = true }),
            new(nodes[3] with { Description = new() { Hostname = "d" } }, Healthy), new(nodes[4], Healthy),
        ];

        var problems = RebootPlan.Create(cluster, Idle with { Services = [Replicated("web", 1, 2)] }, chosen, client: null).Problems;

        Assert.Matches("^b: .*\nc: .*\nd: .*\ne: .*\na: .*\n.* shop .*\n.*--ignore web$", string.Join('\n', problems));
    }

    [Theory]
    [InlineData(3, "a", false)]
    [InlineData(3, "w", true)]
    [InlineData(5, "a", true)]
    public void With_a_manager_away_another_reboots_only_if_a_majority_is_left(int managers, string chosen, bool isAllowed)
    {
        var away = WorkerOf("x") with { ManagerStatus = new() { Reachability = Reachability.Unreachable } };
        var cluster = StateOf([LeaderOf("a"), away, WorkerOf("w"), .. Enumerable.Range(0, managers - 2).Select(n => ManagerOf($"m{n}"))]);

        var plan = RebootPlan.Create(cluster, Idle, [.. Survey(cluster).Where(target => target.Name == chosen)], client: null);

        Assert.Equal(isAllowed, plan.Problems.Count == 0);
    }

    [Fact]
    public void No_node_reboots_while_another_one_shuts_down()
    {
        var leaving = WorkerOf("b") with { Status = new() { State = NodeState.Ready, ShutdownAt = DateTimeOffset.UnixEpoch } };
        Assert.Single(RebootPlan.Create(StateOf(LeaderOf("a"), leaving), Idle, [new(LeaderOf("a"), Healthy)], client: null).Problems);
    }

    [Theory]
    [InlineData("b", 1)]
    [InlineData("a", 0)]
    public void No_node_reboots_until_a_drained_one_is_empty(string runsOn, int problems)
    {
        var drained = WorkerOf("b") with { Spec = new() { Availability = NodeAvailability.Drain } };
        var web = Replicated("web", 1, 1);
        var work = new Workload([web], TasksOf(web, runsOn), []);
        Assert.Equal(problems, Plan(StateOf(LeaderOf("a"), drained), work).Problems.Count);
        Assert.Empty(Plan(StateOf(LeaderOf("a"), drained), work.Without(["web"])).Problems);
    }

    [Theory]
    [InlineData("swarm", 1)]
    [InlineData("compose", 0)]
    public void A_service_that_would_not_be_restarted_stops_the_reboot_before_it_begins(string dialect, int problems)
    {
        var web = Replicated("web", 1, 1);
        var template = web.Spec.TaskTemplate with { RestartPolicy = new() { Condition = RestartCondition.None } };
        var labels = new Dictionary<string, string> { ["orch.dialect"] = dialect };
        web = web with { Spec = web.Spec with { TaskTemplate = template, Labels = labels } };
        Assert.Equal(problems, Plan(Three, new([web], TasksOf(web, "b"), [])).Problems.Count);
    }

    [Fact]
    public void One_or_two_managers_reboot_although_the_quorum_is_lost_meanwhile()
    {
        Assert.Empty(Plan(StateOf(LeaderOf("a"), ManagerOf("b")), Idle).Problems);
        Assert.Empty(Plan(StateOf(LeaderOf("a")), WithData(Etcd, "a", "a", "a")).Problems);
    }

    [Fact]
    public void A_node_that_holds_the_majority_of_a_set_s_members_is_refused_unless_they_can_leave_or_are_ignored()
    {
        var crowded = WithData(Etcd, "a", "b", "b");

        Assert.Matches("^b: .*--ignore etcd$", Assert.Single(Plan(Three, crowded).Problems));
        Assert.Empty(Plan(Three, crowded.Without(["etcd"])).Problems);
        Assert.Empty(Plan(Three, crowded with { Volumes = [.. crowded.Tasks.Select(task => VolumeOf(task, "c"))] }).Problems);
        Assert.Empty(Plan(Three, crowded with { Volumes = [] }).Problems);
        Assert.Empty(Plan(Three, WithData(Etcd, "a", "b", "c")).Problems);
        Assert.Empty(Plan(Three, WithData(Replicated("web", 3, 3), "a", "b", "b")).Problems);
    }

    [Theory]
    [InlineData(NodeAvailability.Active, true, 0)]
    [InlineData(NodeAvailability.Active, false, 1)]
    [InlineData(NodeAvailability.Pause, true, 1)]
    public void A_service_whose_data_cannot_leave_is_announced_as_down(NodeAvailability standby, bool hasCopy, int outages)
    {
        var work = WithData(Replicated("db", 1, 1), "b");
        var cluster = StateOf(LeaderOf("a") with { Spec = new() { Availability = standby } }, WorkerOf("b"));

        var plan = Plan(cluster, hasCopy ? work with { Volumes = [VolumeOf(work.Tasks[0], "a")] } : work);

        Assert.Empty(plan.Problems);
        Assert.Equal([outages, 0], plan.Steps.Select(step => step.Outages.Count));
    }

    [Fact]
    public void A_name_is_quoted_in_the_advice() =>
        Assert.Matches("--ignore 'a b'$", Plan(Three, Idle with { Services = [Replicated("a b", 0, 1)] }).Problems[0]);

    private static Workload WithData(Service service, params string[] nodes) =>
        new([service], TasksOf(service, nodes), [.. TasksOf(service, nodes).Select(task => VolumeOf(task))]);

    private static RebootPlan Plan(RestartState cluster, Workload work) => RebootPlan.Create(cluster, work, Survey(cluster), client: null);

    private static SurveyedNode[] Survey(RestartState cluster) =>
        [.. cluster.Nodes.Select(node => new SurveyedNode(node, Healthy with { Identity = node.Id.Value }))];
}
