using Orchestrator.Manager.Api;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class ReplicaIdentityTests
{
    /// <summary>The SHA-256 of <c>shop_db.1</c> begins so. Data is named after it, so it must never change.</summary>
    private const string Derived = "337d0f8c49bd";

    private readonly Scene scene = new(nodes: 2);
    private int rules = ApplyRules.Newest;
    private int containers;

    private ServiceTask Live => scene.Tasks.Single(task => task.IsLive && task.ServiceName == "shop_db");

    [Theory]
    [InlineData(14, Derived)]
    [InlineData(13, "000000000001")]
    public void A_replica_keeps_its_first_host_name_through_crashes_an_update_and_a_time_without_tasks(int release, string name)
    {
        rules = ApplyRules.GetNumber(new(0, release, 0));
        var id = Start(Compose());
        rules = ApplyRules.Newest;
        Assert.Equal(name, TaskHostname.Find(scene.State, Live));
        for (var crash = 0; crash < 7; crash++)
        {
            Crash();
            Run();
        }

        Assert.Equal(name, Live.SlotHostname);
        Change(id, spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal(Live.Id, TaskContainers.TryFind(scene.State, name, TaskNaming.Any)?.Id);
        Change(id, _ => Compose(replicas: 0));
        Assert.Empty(scene.Tasks);
        Change(id, _ => Compose());
        Assert.Equal(name, TaskHostname.Find(scene.State, Live));
    }

    [Fact]
    public void Each_replica_and_each_node_of_a_global_service_has_its_own_host_name()
    {
        Start(Compose(replicas: 2));
        Start(Compose() with { Name = "shop_agent", Mode = new() { Global = new() } });
        Assert.Equal(4, scene.Tasks.Select(task => task.SlotHostname).OfType<string>().Distinct().Count());
    }

    [Fact]
    public void Swarm_services_and_containers_with_a_stated_name_or_that_of_the_node_get_no_host_name()
    {
        Start(Scene.Spec("swarm"));
        Start(Scene.On(Compose(), "host"));
        Start(Compose() with { Name = "a", TaskTemplate = new() { ContainerSpec = new() { Image = "x", Hostname = "mine" } } });
        var shared = new ContainerSpec { Image = "x", Orch = new() { UtsMode = "host" } };
        Start(Compose() with { Name = "b", TaskTemplate = new() { ContainerSpec = shared } });
        Assert.Equal([null, null, null, null], scene.Tasks.Select(task => task.SlotHostname));
    }

    [Fact]
    public void A_crashed_replica_returns_to_its_files_although_another_node_is_emptier()
    {
        var other = Start(Scene.Spec("other"));
        Start(Compose());
        Change(other, _ => Scene.Spec("other", 0));
        var crashed = Crash();
        Assert.Equal("node-2", Live.NodeId.Value);
        Assert.Equal([new(crashed.Id, FailedToStart: false)], FormerContainers.Describe(scene.State, Live));
        Assert.Empty(FormerContainers.List(scene.State, Live with { Spec = Live.Spec with { ForceUpdate = 1 } }));
    }

    [Fact]
    public void A_replica_that_has_run_elsewhere_gets_no_files_on_its_first_node()
    {
        var other = Start(Scene.Spec("other"));
        Start(Compose());
        var first = Live.NodeId;
        Change(other, _ => Scene.Spec("other", 0));
        for (var crash = 0; crash < 3; crash++)
        {
            Crash();
            Run();
        }

        Assert.NotEqual(first, Crash().NodeId);
        Assert.Empty(FormerContainers.List(scene.State, Live with { NodeId = first }));
    }

    [Fact]
    public void A_stopped_container_keeps_its_task_and_does_not_count_as_running()
    {
        var id = Start(Compose());
        var stopped = new ServiceTaskStatus { State = TaskState.Running, NotReady = true, Err = "stopped", Cause = "TaskStopped" };
        scene.Report(Live, stopped, rules);
        Run();
        Assert.True(Assert.Single(scene.Tasks).IsLive);
        Assert.Equal(0UL, new ServiceStatuses(scene.State).For(scene.State.Services[id]).RunningTasks);
    }

    [Theory]
    [InlineData("my-db", true)]
    [InlineData("shop_db", true)]
    [InlineData("bank", false)]
    [InlineData("bank.1", false)]
    [InlineData("0123456789ab", false)]
    public void A_container_name_counts_unless_it_means_another_container(string name, bool counts)
    {
        Start(Scene.Spec("bank"));
        Start(Compose() with { Labels = new Dictionary<string, string>(Compose().Labels) { ["orch.container_name"] = name } });
        Assert.Equal(counts ? $"shop-db-1 {name}" : "shop-db-1", string.Join(' ', ComposeContainerNames.List(scene.State, Live)));
    }

    private static ServiceSpec Compose(ulong replicas = 1) => Scene.Spec("shop_db", replicas) with
    {
        Labels = new Dictionary<string, string> { ["orch.dialect"] = "compose", [StackSpec.NamespaceLabel] = "shop" },
    };

    private ServiceId Start(ServiceSpec spec)
    {
        var id = scene.Create(spec);
        Run();
        return id;
    }

    private void Change(ServiceId id, Func<ServiceSpec, ServiceSpec> change)
    {
        Assert.Null(scene.Update(id, change).Refusal);
        Run();
    }

    private ServiceTask Crash()
    {
        var crashed = Live;
        scene.Report(crashed, TaskState.Failed);
        scene.Settle(rules);
        return crashed;
    }

    private void Run()
    {
        for (var round = 0; round < 6; round++)
        {
            scene.Advance(15);
            scene.Settle(rules);
            foreach (var task in scene.Tasks.Where(task => task.MayRun && task.Status.ContainerStatus is null))
            {
                var container = new TaskContainerStatus { ContainerId = $"{++containers:x12}".PadRight(64, 'f') };
                scene.Report(task, new ServiceTaskStatus { State = TaskState.Running, ContainerStatus = container }, rules);
            }

            scene.Obey();
        }
    }
}
