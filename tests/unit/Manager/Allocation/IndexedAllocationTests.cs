using Orchestrator.Manager.Allocation;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Allocation;

/// <summary>The allocators work from the indexes: what they give out, and what that costs in tasks read and bytes allocated.</summary>
public sealed class IndexedAllocationTests
{
    [Fact]
    public void A_network_grows_to_two_hundred_thousand_tasks_and_one_more_reads_none_of_them()
    {
        var scene = new Scene();
        var network = scene.Network("front");
        var service = scene.Create(Scene.On(Scene.Spec("web", 0), "front"));
        scene.Settle();
        for (var first = 1; first < 200_000; first += 1_000)
            Attach(scene, CreateTasks(scene, service, first, 1_000));

        var addresses = scene.State.Tasks.Scan().Select(t => t.NetworksAttachments.Single().Addresses.Single()).ToHashSet();
        Assert.Equal(200_000, addresses.Count);
        Assert.Equal(10, scene.State.Networks[network].Ipam.Config.Count);

        var (reads, waiting) = (new Counter(), CreateTasks(scene, service, 200_001, 1));
        var state = scene.State with { Tasks = scene.State.Tasks with { Reads = reads } };
        Assert.InRange(Allocated(() => AddressPlan.Plan(state, waiting, scene.Now)), 1, 20_000);
        Assert.True(VirtualAddressPlan.IsSettled(state, state.Services[service]));
        Assert.Empty(NetworkPlan.Plan(state, scene.Now).Commands);
        Assert.Equal(0, reads.Value);
    }

    [Fact]
    public void The_first_task_of_a_network_costs_the_same_among_many_nodes_and_services()
    {
        Assert.InRange(Cost(500), 1, Cost(2) + 1_000);

        static long Cost(int size)
        {
            var scene = new Scene(size);
            scene.Network("front");
            var services = Enumerable.Range(0, size / 2).Select(i => scene.Create(Scene.On(Scene.Spec($"web{i}", 0), "front"))).ToList();
            scene.Settle();
            var waiting = CreateTasks(scene, services[0], 1, 1);
            return Allocated(() => AddressPlan.Plan(scene.State, waiting, scene.Now));
        }
    }

    [Fact]
    public void A_task_gets_the_first_free_address_after_the_latest_one() => Assert.All(Enumerable.Range(0, 10), seed =>
    {
        var (random, scene) = (new SeededRandom((ulong)seed), new Scene());
        scene.Network("front", "10.9.0.0/27");
        var service = scene.Create(Scene.On(Scene.Spec("web", 0), "front"));
        scene.Settle();
        var all = Enumerable.Range(3, 28).Select(i => $"10.9.0.{i}/27").ToList(); // after the gateway and the service's own
        for (var slot = 1; slot < 120; slot++)
        {
            var attached = scene.Tasks.Where(t => t.NetworksAttachments.Count > 0).ToList();
            var after = attached.Count == 0 ? 0 : all.IndexOf(AddressOf(attached[^1])!) + 1;
            var expected = all.Skip(after).Concat(all).Except(attached.Where(t => !t.IsGone).Select(AddressOf)).FirstOrDefault();
            var waiting = CreateTasks(scene, service, slot, 1);

            Attach(scene, waiting);

            Assert.Equal(expected, AddressOf(scene.State.Tasks[waiting[0].Id]));
            scene.Do(new SetDesiredStates([new(scene.Tasks[random.Below(slot)].Id, TaskState.Shutdown)]) { At = scene.Now });
        }
    });

    [Fact]
    public void A_service_on_a_full_network_is_not_settled_until_it_gets_an_address()
    {
        var scene = new Scene();
        scene.Network("tiny", "10.9.0.0/29");
        var first = scene.Create(Scene.On(Scene.Spec("first", 4), "tiny"));
        scene.Settle();
        var second = scene.Create(Scene.On(Scene.Spec("second", 0), "tiny"));
        scene.Settle();
        Assert.True(VirtualAddressPlan.IsSettled(scene.State, scene.State.Services[first]));
        Assert.False(VirtualAddressPlan.IsSettled(scene.State, scene.State.Services[second]));

        scene.Update(first, s => s with { Mode = new() { Replicated = new() { Replicas = 3 } } });
        scene.Settle();
        scene.Obey();
        scene.Settle();

        Assert.True(VirtualAddressPlan.IsSettled(scene.State, scene.State.Services[second]));
        Assert.Single(scene.State.Services[second].Endpoint.VirtualIps);
    }

    [Fact]
    public void A_service_is_not_settled_while_the_range_of_ports_is_used_up()
    {
        var scene = new Scene();
        var first = scene.Create(
            Scene.Publishing(Scene.Spec("first", 0), [.. Enumerable.Range(1, 2_768).Select(port => new PortConfig { TargetPort = port })]));
        scene.Settle();
        var second = scene.Create(Scene.Publishing(Scene.Spec("second", 0), new PortConfig { TargetPort = 80 }));
        scene.Settle();
        Assert.True(PortPlan.IsSettled(scene.State, scene.State.Services[first]));
        Assert.False(PortPlan.IsSettled(scene.State, scene.State.Services[second]));

        scene.Update(first, s => Scene.Publishing(s, [.. s.EndpointSpec!.Ports.Where(p => p.TargetPort != 101)]));
        scene.Settle();

        Assert.True(PortPlan.IsSettled(scene.State, scene.State.Services[second]));
        Assert.Equal(30_100, scene.State.Services[second].Endpoint.Ports.Single().PublishedPort);
    }

    private static string? AddressOf(ServiceTask task) => task.NetworksAttachments is [var only] ? only.Addresses[0] : null;

    private static List<ServiceTask> CreateTasks(Scene scene, ServiceId service, int firstSlot, int count)
    {
        scene.Advance(1);
        var version = scene.State.Services[service].SpecVersion.Index;
        var tasks = Enumerable.Range(firstSlot, count)
            .Select(slot => new NewTask(scene.Ids.NextTask(), service, version, slot, default, TaskState.Running)).ToList();
        scene.Do(new CreateTasks(tasks) { At = scene.Now });
        return tasks.ConvertAll(task => scene.State.Tasks[task.Id]);
    }

    private static void Attach(Scene scene, List<ServiceTask> waiting) =>
        scene.Do(new Turn(AddressPlan.Plan(scene.State, waiting, scene.Now).Commands) { At = scene.Now });

    private static long Allocated(Func<Decision> plan)
    {
        Assert.IsType<AttachTasks>(Assert.Single(plan().Commands)); // also fills static fields
        var before = GC.GetAllocatedBytesForCurrentThread();
        plan();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
