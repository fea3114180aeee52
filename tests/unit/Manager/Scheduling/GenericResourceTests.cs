using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Manager.Scheduling;

public sealed class GenericResourceTests
{
    [Fact]
    public void Each_task_gets_its_own_unit_and_the_next_one_says_why_it_waits()
    {
        var scene = Offering(["gpu=a", "gpu=b"], []);
        scene.Create(Reserving("train", 3, "gpu=1"));
        Run(scene);
        Assert.Equal(["gpu=a", "gpu=b", ""], scene.Tasks.Select(Held));
        Assert.Equal(
            "no suitable node (insufficient resources on 2 nodes: 1 gpu wanted by each task, "
            + "but other tasks hold too many on 1 of them, and the rest do not have that)",
            scene.Tasks[2].Status.Err);
    }

    [Fact]
    public void A_waiting_task_gets_the_unit_of_one_that_has_ended_and_not_before()
    {
        var scene = Offering(["gpu=a"]);
        var first = scene.Create(Reserving("first", 1, "gpu=1"));
        Run(scene);
        var second = scene.Create(Reserving("second", 1, "gpu=1"));
        scene.Update(first, spec => spec with { Mode = new() { Replicated = new() { Replicas = 0 } } });
        scene.Settle();
        Assert.Equal(TaskState.Pending, scene.Tasks.Single(t => t.ServiceId == second).Status.State);
        Run(scene);
        Assert.Equal("gpu=a", Held(scene.Tasks.Single(t => t.ServiceId == second)));
    }

    [Fact]
    public void Units_without_names_are_counted_and_a_node_that_gets_more_takes_more_tasks()
    {
        var scene = Offering(["licence=5"]);
        scene.Create(Reserving("cad", 3, "licence=2"));
        Run(scene);
        Assert.Equal(["licence=2", "licence=2", ""], scene.Tasks.Select(Held));
        Offer(scene, 1, ["licence=6"]);
        Run(scene);
        Assert.All(scene.Tasks, task => Assert.Equal("licence=2", Held(task)));
    }

    [Fact]
    public void A_request_for_gpus_takes_the_devices_of_any_vendor()
    {
        var scene = Offering(["a.example/gpu=x|uuid-x"], ["b.example/gpu=y", "b.example/tpu=z"]);
        var spec = Scene.Spec("infer", 3);
        var own = new ContainerExtension { DeviceRequests = [new DeviceRequest { Count = 1, Capabilities = [["gpu"]] }] };
        scene.Create(spec with { TaskTemplate = new() { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Orch = own } } });
        Run(scene);
        Assert.Equal(["a.example/gpu=x", "b.example/gpu=y", ""], scene.Tasks.Select(Held));
    }

    [Theory]
    [InlineData("stop-first", 1, 4, 1)]
    [InlineData("stop-first", 0, 4, 1)]
    [InlineData("start-first", 1, 4, 1)]
    [InlineData("start-first", 2, 3, 1)]
    [InlineData("start-first", 0, 4, 1)]
    [InlineData("stop-first", 1, 2, 2)]
    [InlineData("start-first", 1, 2, 2)]
    public void An_update_never_lets_two_tasks_run_with_one_unit(string order, int parallelism, int replicas, int unitsAfter)
    {
        var scene = Offering(["gpu=a", "gpu=b"], ["gpu=c", "gpu=d"]);
        scene.Observe = _ =>
        {
            var used = scene.Tasks.Where(task => task.MayRun).SelectMany(task => task.AssignedGenericResources!).ToList();
            Assert.Equal(used.Distinct().Count(), used.Count);
        };
        var update = new UpdateConfig { Order = order, Parallelism = (ulong)parallelism };
        var id = scene.Create(Reserving("train", replicas, "gpu=1") with { UpdateConfig = update });
        Run(scene);
        scene.Update(id, _ => Scene.WithImage(Reserving("train", replicas, $"gpu={unitsAfter}"), "web:2") with { UpdateConfig = update });
        Run(scene);
        var running = scene.Tasks.Where(task => task.Status.State == TaskState.Running).ToList();
        Assert.Equal(replicas, running.Count);
        Assert.All(running, task => Assert.Equal(("web:2", unitsAfter), (task.Spec.ContainerSpec!.Image, task.AssignedGenericResources!.Count)));
    }

    private static Scene Offering(params string[][] nodes)
    {
        var scene = new Scene(nodes.Length);
        for (var i = 0; i < nodes.Length; i++)
            Offer(scene, i + 1, nodes[i]);
        return scene;
    }

    private static void Offer(Scene scene, int number, string[] resources)
    {
        var node = Scene.NodeOf(number);
        var amounts = node.Description!.Resources with
        {
            GenericResources = [.. resources.Select(text => GenericResourceText.Parse(text)!)],
        };
        scene.Do(new RegisterNode(node.Id, node.Description with { Resources = amounts }, "") { At = scene.Now });
    }

    private static ServiceSpec Reserving(string name, int replicas, string resource)
    {
        var spec = Scene.Spec(name, (ulong)replicas);
        var reserved = new ResourceAmounts { GenericResources = [GenericResourceText.Parse(resource)!] };
        return spec with { TaskTemplate = spec.TaskTemplate with { Resources = new() { Reservations = reserved } } };
    }

    private static void Run(Scene scene)
    {
        for (var round = 0; round < 30; round++)
        {
            scene.Settle();
            scene.Obey();
            scene.Advance(3);
        }
    }

    private static string Held(ServiceTask task) =>
        string.Join(' ', (task.AssignedGenericResources ?? []).Select(GenericResourceText.Format));
}
