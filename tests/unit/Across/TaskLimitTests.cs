using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.State;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>The scene's manager has 1 GiB, so its services may ask for 122,880 tasks.</summary>
public sealed class TaskLimitTests
{
    private readonly Scene scene = new(nodes: 3);

    [Theory]
    [InlineData(8192, null, 1_540_096, 1_155_072)]
    [InlineData(7500, null, 1_407_232, 1_055_424)]
    [InlineData(8192, 300L, 44_032, 33_024)]
    [InlineData(128, null, 10_000, 7500)]
    public void The_limit_follows_the_memory_that_the_manager_may_use(long machine, long? heap, long stored, long wanted)
    {
        Describe(1, machine << 20, heap << 20);
        Assert.Equal((stored, wanted), (TaskLimit.For(scene.State), TaskLimit.Wanted(scene.State)));
    }

    [Fact]
    public void The_smallest_manager_decides_and_no_worker_does()
    {
        Describe(2, 400 << 20, null);
        Assert.Equal(122_880, TaskLimit.Wanted(scene.State));
        var node = scene.State.Nodes[new("node-2")];
        scene.Do(new UpdateNode(node.Id, node.Version.Index, node.Spec with { Role = NodeRole.Manager }) { At = scene.Now });
        Assert.Equal(33_024, TaskLimit.Wanted(scene.State));
    }

    [Fact]
    public void A_node_reports_its_heap_only_if_a_cgroup_limits_it()
    {
        Assert.Equal(300 << 20, NodeFacts.HeapLimit(300 << 20, 8L << 30));
        Assert.Null(NodeFacts.HeapLimit(8L << 30, 8L << 30));
    }

    [Fact]
    public void A_service_beyond_the_limit_is_refused_with_the_numbers()
    {
        scene.Create(Scene.Spec("a", 100_000));
        Assert.Null(Check(Create(Scene.Spec("b", 22_880))));
        Assert.Equal(
            "the services would ask for 122,881 tasks, 22,881 more than now, but the limit is 122,880 (manager host-1 may use 768 MiB): "
            + "scale down or remove other services, or give every manager more memory",
            Check(Create(Scene.Spec("b", 22_881))));
    }

    [Fact]
    public void A_global_service_counts_the_nodes_and_a_job_its_completions()
    {
        scene.Create(Scene.Spec("a") with { Mode = new() { Global = new() } });
        var job = scene.Create(
            Scene.Spec("b") with { Mode = new() { ReplicatedJob = new() { MaxConcurrent = 2, TotalCompletions = 50 } } });
        Assert.Equal(53, TaskAdmission.Asked(scene.State));
        scene.Do(new RemoveService(job) { At = scene.Now });
        Assert.Equal(3, TaskAdmission.Asked(scene.State));
    }

    [Fact]
    public void A_cluster_over_the_limit_says_so_and_can_shrink_but_not_grow()
    {
        var id = scene.Create(Scene.Spec("a", 100_000));
        Assert.Null(TaskAdmission.DescribeExcess(scene.State));
        scene.Create(Scene.Spec("b", 100_000));
        Assert.StartsWith("the services ask for 200,000 tasks, but", TaskAdmission.DescribeExcess(scene.State), StringComparison.Ordinal);
        Assert.Null(Check(Update(id, Scene.WithImage(Scene.Spec("a", 100_000), "web:2"))));
        Assert.Null(Check(Update(id, Scene.Spec("a", 90_000))));
        scene.Do(Update(id, Scene.Spec("a", 90_000)));
        Assert.NotNull(Check(Update(id, Scene.Spec("a", 90_001))));
        Assert.NotNull(Check(Update(id, Scene.Spec("a")) with { Rollback = true }));
    }

    [Fact]
    public void A_stack_counts_without_the_services_that_it_updates_or_prunes()
    {
        scene.Create(InStack("a"));
        Assert.Null(Check(Deploy(new() { Services = [InStack("a")] })));
        Assert.NotNull(Check(Deploy(new() { Services = [InStack("b")] })));
        Assert.Null(Check(Deploy(new() { Services = [InStack("b")], Prune = true })));

        static ServiceSpec InStack(string name) =>
            Scene.Spec(name, 100_000) with { Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = "shop" } };

        DeployStack Deploy(StackSpec spec) => new("shop", spec, [], [new("new")]) { At = scene.Now };
    }

    [Fact]
    public async Task Concurrent_requests_do_not_pass_the_limit_together()
    {
        var log = await RecordingLog.StartAsync(Scene.NodeOf(1, NodeRole.Manager));
        var committed = new TaskCompletionSource();
        log.BeforeAppend = () => committed.Task;
        var first = ProposeAsync("a", 100_000);
        Assert.NotNull((await ProposeAsync("b", 100_000)).Refusal);
        committed.SetResult();
        Assert.Null((await first).Refusal);
        Assert.Null((await ProposeAsync("c", 22_880)).Refusal);

        Task<Outcome> ProposeAsync(string name, ulong replicas) =>
            log.Cluster.ProposeAsync(Create(Scene.Spec(name, replicas)), TestContext.Current.CancellationToken);
    }

    [Fact]
    public void A_spec_above_its_limit_is_refused_but_a_stored_one_can_be_scaled_down()
    {
        var large = Scene.Spec("a", 12) with { Labels = new Dictionary<string, string> { ["a"] = new('x', 6 << 20) } };
        Assert.Contains("but the limit is 4 MiB", Check(Create(large)), StringComparison.Ordinal);
        Assert.NotNull(Check(Update(scene.Create(Scene.Spec("b")), large with { Name = "b" })));
        Assert.Null(Check(Update(scene.Create(large), large with { Mode = Scene.Spec("a", 0).Mode })));
    }

    private string? Check(Command command) => Preflight.Check(scene.State, command)?.Message;

    private CreateService Create(ServiceSpec spec) => new(new(spec.Name), spec) { At = scene.Now };

    private UpdateService Update(ServiceId id, ServiceSpec spec) =>
        new(id, scene.State.Services[id].Version.Index, spec) { At = scene.Now };

    private void Describe(int node, long memory, long? heap) => scene.Do(new RegisterNode(
        new($"node-{node}"),
        Scene.NodeOf(node).Description! with { Resources = new() { MemoryBytes = memory }, HeapLimitBytes = heap }, "", "")
    {
        At = scene.Now, Rules = ApplyRules.Newest,
    });
}
