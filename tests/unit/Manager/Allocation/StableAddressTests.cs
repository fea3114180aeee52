using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Tests.Unit.Manager.Dispatch;
using Orchestrator.Tests.Unit.Manager.Orchestration;

namespace Orchestrator.Tests.Unit.Manager.Allocation;

public sealed class StableAddressTests
{
    [Fact]
    public void A_slot_keeps_its_address_through_an_update_a_drain_and_a_power_cut_and_never_runs_twice()
    {
        var set = new MemberScene(Stable);
        var addresses = Addresses(set);
        set.Deploy("db:2", 50);
        Assert.Equal(addresses, Addresses(set));
        var node = set.Member(1).NodeId;
        set.Drain(node);
        set.Pass(20);
        Assert.NotEqual(node, set.Member(1).NodeId);
        Assert.Equal(addresses, Addresses(set));
        set.Serving.ForEach(task => set.Report(task, new() { State = TaskState.Failed, Err = "task: the exit code is unknown" }));
        set.Pass(15);
        Assert.Equal(addresses, Addresses(set));
        Assert.Equal((3, 1), (addresses.Distinct().Count(), set.MaxRunningInSlot));
    }

    [Fact]
    public void The_label_makes_the_present_addresses_stable_and_replaces_no_task()
    {
        var set = new MemberScene();
        var addresses = Addresses(set);
        set.Send(spec => spec with { Labels = new Dictionary<string, string> { [KeptAddresses.Label] = "stable" } });
        set.Pass(10);
        Assert.Equal(3, set.Tasks.Count);
        Assert.Equal(addresses, set.Service.SlotAddresses!.Select(a => PlacedTask.Plain(a.Addr)));
        set.Deploy("db:2", 50);
        Assert.Equal(addresses, Addresses(set));
    }

    [Fact]
    public void An_address_stays_reserved_while_no_task_has_it_and_is_released_by_scaling_down_and_by_removal()
    {
        // The subnet has five addresses: three for the members, one for the service, and one that is free.
        var once = new RestartPolicy { Condition = RestartCondition.None };
        var set = new MemberScene(
            spec => Stable(spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = once } }), "10.9.0.0/29");
        set.Report(set.Member(1), new() { State = TaskState.Failed, Err = "task: non-zero exit (1)" });
        var other = set.Scene.Create(Scene.On(Scene.Spec("other", 5), "back") with { EndpointSpec = new() { Mode = "dnsrr" } });
        Assert.Equal(1, Addressed());
        set.Send(spec => spec with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        Assert.Equal(3, Addressed());
        set.Do(new RemoveService(set.Service.Id) { At = set.Scene.Now });
        set.Scene.Settle();
        set.Scene.Obey();
        set.Scene.Settle();
        Assert.Equal(5, set.Scene.Tasks.Count(t => t.ServiceId == other && t.NetworksAttachments.Count > 0));

        int Addressed()
        {
            set.Pass(3);
            return set.Scene.Tasks.Count(t => t.ServiceId == other && t.NetworksAttachments.Count > 0);
        }
    }

    [Fact]
    public void The_tables_lead_to_the_old_task_until_it_has_ended_and_then_to_the_new_one()
    {
        var set = new MemberScene(Stable);
        var (old, dispatch) = (set.Member(1), Connect(set));
        set.Drain(old.NodeId);
        set.Pass(0);
        Assert.Equal([Addresses(old)], set.Tasks.Where(t => t.Slot == 1).Select(Addresses).Distinct());
        Assert.Equal(PeerOf(old), Locate(set, dispatch, old));
        set.Pass(1);
        Assert.False(set.Scene.State.Tasks[old.Id].IsLive);
        Assert.Equal(PeerOf(old), Locate(set, dispatch, old));
        set.Pass(1);
        Assert.Equal(PeerOf(set.Member(1)), Locate(set, dispatch, old));
    }

    [Fact]
    public void A_lost_task_is_given_up_before_its_address_moves_and_is_killed_at_once_when_its_node_is_back()
    {
        var set = new MemberScene(Stable);
        var (lost, dispatch) = (set.Member(1), Connect(set));
        set.Cut(lost.NodeId);
        set.Pass(25);
        Assert.Equal(lost.Id, set.Member(1).Id);
        set.Pass(20);
        var next = set.Member(1);
        Assert.Equal((true, Addresses(lost)), (next.IsServing, Addresses(next)));
        Assert.Equal(PeerOf(next), Locate(set, dispatch, lost));

        DispatchScene.Register(set.Scene, Number(lost));
        set.Scene.Settle();
        var stop = dispatch.Open(lost.NodeId).Next()!.Tasks.Single(t => t.Task.Id == lost.Id);
        Assert.Equal((TaskState.Shutdown, TimeSpan.Zero), (stop.Task.DesiredState, stop.StopGracePeriod));
        Assert.Equal(PeerOf(next), Locate(set, dispatch, lost));
    }

    [Fact]
    public void A_node_that_is_back_before_the_replacement_is_prepared_keeps_its_task()
    {
        var set = new MemberScene(Stable);
        var lost = set.Member(1);
        set.Cut(lost.NodeId);
        set.Scene.Advance(60);
        set.Pass(0);
        Assert.Equal(2, set.Tasks.Count(t => t is { Slot: 1, IsLive: true }));
        set.Heal(lost.NodeId);
        set.Pass(5);
        Assert.Equal(lost.Id, Assert.Single(set.Tasks, t => t is { Slot: 1, IsLive: true }).Id);
    }

    [Fact]
    public void A_global_service_keeps_an_address_for_each_node()
    {
        var scene = new Scene(nodes: 2);
        scene.Network("back");
        var id = scene.Create(Stable(Scene.On(Scene.Spec("db"), "back")) with { Mode = new() { Global = new() } });
        scene.Settle();
        var before = scene.Tasks.ToDictionary(t => t.NodeId, Addresses);
        foreach (var task in scene.Tasks)
            scene.Report(task, TaskState.Failed);
        scene.Settle();
        Assert.Equal(before, scene.Tasks.Where(t => t.IsLive).ToDictionary(t => t.NodeId, Addresses));
        Assert.Equal(2, scene.State.Services[id].SlotAddresses!.Count);
    }

    /// <summary>Without its mount, only the addresses keep the slot's tasks apart.</summary>
    private static ServiceSpec Stable(ServiceSpec spec) => spec with
    {
        Orch = new() { StableAddresses = true },
        TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Mounts = [] } },
    };

    private static string Addresses(ServiceTask task) => PlacedTask.Plain(task.NetworksAttachments.Single().Addresses.Single());

    private static List<string> Addresses(MemberScene set) => set.Serving.ConvertAll(Addresses);

    private static int Number(ServiceTask task) => task.NodeId.Value[^1] - '0';

    private static string PeerOf(ServiceTask task) => $"198.18.0.{Number(task) + 1}";

    private static DispatchScene Connect(MemberScene set)
    {
        foreach (var node in Enumerable.Range(1, 5))
            DispatchScene.Register(set.Scene, node);
        var dispatch = new DispatchScene(set.Scene);
        dispatch.Synchronize();
        return dispatch;
    }

    /// <summary>The node to which the third member's node sends the packets for the task's address.</summary>
    private static string Locate(MemberScene set, DispatchScene dispatch, ServiceTask task)
    {
        dispatch.Synchronize();
        return dispatch[set.Member(3).NodeId].Overlay.Endpoints.Single(e => e.Address == Addresses(task)).Peer;
    }
}
