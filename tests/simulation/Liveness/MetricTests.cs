using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>Autoscaling by a metric and by a schedule, on real agents, dispatchers and control loops.</summary>
public sealed class MetricTests
{
    private static readonly TimeSpan Cooldown = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly AutoscaleMetric Queue = new() { Service = "redis", Command = "llen", Target = 100 };

    private readonly LivenessLab lab = new(seed: 1, managers: 3, nodes: 5);
    private readonly HashSet<TaskId> asked = [];
    private MetricOutput? output = new(0, "0\n", "");

    public MetricTests() => lab.Hosts.ForEach(host => host.Metric = task =>
    {
        asked.Add(task.Id);
        return output;
    });

    private AutoscaleStatus Status => lab.State.ServiceIndex.Named("worker")!.AutoscaleStatus!;

    [Fact]
    public void The_count_follows_the_number_exactly_from_zero_to_the_maximum_and_back_under_changing_leaders()
    {
        Start(new() { Min = 0, Max = 10, Metric = Queue });
        UntilServing(0, Long);
        foreach (var (jobs, replicas) in new[] { (1, 1), (101, 2), (900, 9), (901, 10), (5000, 10) })
        {
            output = new(0, $"{jobs}\n", "a warning");
            lab.Transfer(1 + (replicas % 3));
            UntilServing(replicas, Step);
        }

        output = new(0, "0", "");
        lab.RunFor(Cooldown - TimeSpan.FromSeconds(1));
        Assert.Equal(10UL, Status.Replicas);
        UntilServing(0, Step);
        Assert.Equal("redis", lab.State.Tasks[Assert.Single(asked)].ServiceName);
    }

    [Fact]
    public void A_command_that_fails_or_hangs_changes_nothing_and_its_problem_ends_by_itself()
    {
        output = new(0, "400", "");
        Start(new() { Min = 0, Max = 10, Metric = Queue });
        UntilServing(4, Step);
        (MetricOutput?, string)[] faults =
        [
            (new(1, "0", "refused"), "its command exited with 1: refused 0"), (null, "its command was killed after 20 s"),
            (new(0, "-900", ""), "its command must print one number from 0, but printed '-900'"),
        ];
        foreach (var (fault, problem) in faults)
        {
            output = fault;
            lab.RunFor(Long);
            Assert.Equal((4UL, $"the metric is not known: {problem}"), (Status.Replicas, Status.Problem));
        }

        output = new(0, "400", "");
        lab.Until(_ => Status.Problem is null, Long, "the problem has ended");
        Assert.Equal(4UL, Status.Replicas);
    }

    [Fact]
    public void Another_task_takes_the_command_over_and_without_any_the_count_stays()
    {
        output = new(0, "200", "");
        var redis = Start(new() { Max = 10, Metric = Queue });
        UntilServing(2, Step);
        lab.CutNode(int.Parse(lab.State.Tasks[asked.Single()].NodeId.Value[^1..], provider: null));
        output = new(0, "500", "");
        UntilServing(5, Long);
        Assert.Equal(2, asked.Count);

        Assert.Null(lab.Do(at => new RemoveService(redis) { At = at }).Refusal);
        lab.RunFor(Long);
        Assert.Equal((5UL, "the metric is not known: there is no service redis outside of stacks"), (Status.Replicas, Status.Problem));
    }

    [Fact]
    public void A_service_of_another_stack_never_runs_the_command_although_its_name_fits()
    {
        var source = lab.Create(InStack("shop", RandomOperator.Service("shop_eu_db", 1)));
        var config = new AutoscaleConfig { Max = 3, Metric = Queue with { Service = "eu_db" } };
        var web = lab.Create(InStack("shop", RandomOperator.Service("shop_web", 1)) with { Orch = new() { Autoscale = config } });
        lab.Until(_ => asked.Count == 1, Step, "the command runs");

        Assert.Null(lab.Do(at => new RemoveService(source) { At = at }).Refusal);
        lab.RunFor(Step);
        lab.Create(InStack("shop_eu", RandomOperator.Service("shop_eu_db", 1)));
        lab.RunFor(Long);
        Assert.Single(asked);
        Assert.EndsWith("stack shop has no service eu_db", lab.State.Services[web].AutoscaleStatus!.Problem, StringComparison.Ordinal);

        static ServiceSpec InStack(string stack, ServiceSpec spec) =>
            spec with { Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack } };
    }

    [Fact]
    public void A_window_that_opens_without_a_leader_counts_under_the_next_one_and_a_higher_metric_wins()
    {
        var (from, to) = (lab.Now.AddMinutes(3), lab.Now.AddMinutes(9));
        AutoscaleWindow window = new() { From = $"{from.Minute} * * * *", To = $"{to.Minute} * * * *", Min = 6 };
        Start(new() { Min = 0, Max = 10, Metric = Queue, Schedule = [window] });
        UntilServing(0, Long);
        lab.RunManagers([1]);
        lab.RunFor(from - lab.Now + Step);
        lab.RunManagers([2, 3]);
        UntilServing(6, Step);

        lab.Transfer(3);
        output = new(0, "800", "");
        UntilServing(8, Step);
        output = new(0, "0", "");
        UntilServing(6, Long);
        lab.RunFor(to.AddMinutes(-1) - lab.Now);
        Assert.Equal(6UL, Status.Replicas);
        UntilServing(0, Long);
    }

    private ServiceId Start(AutoscaleConfig config)
    {
        var spec = RandomOperator.Service("redis", 2);
        var template = spec.TaskTemplate with { Placement = new() { Constraints = ["node.role==worker"] } };
        var redis = lab.Create(spec with { TaskTemplate = template });
        lab.UntilSettled(Step);
        lab.Create(RandomOperator.Service("worker", 1) with { Orch = new() { Autoscale = config with { Cooldown = Cooldown } } });
        return redis;
    }

    private void UntilServing(int replicas, TimeSpan max) => lab.Until(
        state => Status.Replicas == (ulong)replicas && replicas == state.Tasks.Scan()
            .Count(task => task.ServiceName == "worker" && task.IsServing && !state.NodeIndex.Down.ContainsKey(task.NodeId)),
        max, $"{replicas} workers serve");
}
