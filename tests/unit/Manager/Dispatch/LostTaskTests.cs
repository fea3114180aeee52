using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>The database runs on node 1, its client on node 2, and nothing on node 4.</summary>
public sealed class LostTaskTests
{
    private static readonly NodeId First = new("node-1");

    private readonly Scene scene = new(nodes: 4);
    private readonly DispatchScene dispatch;
    private ServiceTask database = null!;

    public LostTaskTests()
    {
        dispatch = new(scene);
        Register(boot: "first");
        foreach (var node in Enumerable.Range(2, 3))
            DispatchScene.Register(scene, node);
        scene.Network("back");
    }

    [Fact]
    public void A_task_is_lost_when_it_is_replaced_and_only_the_nodes_of_its_networks_learn_it()
    {
        Deploy();
        FallSilent();
        Assert.Empty(Pass(29));
        Assert.Empty(Pass(2)); // its replacement does not run yet
        scene.Obey(new("node-3"));

        var lost = Assert.Single(Pass(0));

        Assert.Equal((database.Id, true), (lost.TaskId, lost.IsListed));
        Assert.Contains(lost.Endpoint, dispatch[2].Overlay.Endpoints);
        Assert.Empty(Read(4));
        Assert.Empty(Pass(60));
    }

    [Fact]
    public void All_nodes_learn_of_a_task_behind_a_published_port()
    {
        Deploy(spec => Scene.Publishing(spec, new PortConfig { TargetPort = 80, PublishedPort = 80 }));
        Replace();
        Assert.Contains(Read(4), lost => dispatch[4].Overlay.Endpoints.Contains(lost.Endpoint));
    }

    [Fact]
    public void A_slow_node_and_a_graceful_stop_lose_nothing()
    {
        Deploy();
        FallSilent();
        Assert.Empty(Pass(20));
        Register(boot: "first");
        Assert.Empty(Pass(60));
        scene.Do(new RemoveService(database.ServiceId) { At = scene.Now });
        Assert.Empty(Pass(0));
        scene.Obey();
        Assert.Empty(Pass(0));
    }

    [Fact]
    public void A_task_that_is_stopping_is_lost_only_when_its_node_is()
    {
        Deploy();
        scene.Do(new RemoveService(database.ServiceId) { At = scene.Now });
        Assert.Empty(Pass(0));
        FallSilent();
        Assert.Empty(Pass(29));
        Assert.Single(Pass(1));
    }

    [Fact]
    public void The_tasks_of_a_node_that_has_booted_or_was_removed_are_lost_at_once()
    {
        Deploy();
        Register(boot: "second");
        Assert.False(Assert.Single(Pass(0)).IsListed);

        scene.Do(new RemoveNode(new("node-2"), Force: true) { At = scene.Now });
        Assert.Equal("198.18.0.3", Assert.Single(Read(1)).Endpoint.Peer);
    }

    [Fact]
    public void A_stable_address_is_reported_no_later_than_it_moves_and_a_new_session_learns_that_it_has_moved()
    {
        Deploy(spec => spec with { Orch = new() { StableAddresses = true } });
        var address = PlacedTask.Plain(database.NetworksAttachments[0].Addresses[0]);

        Assert.Equal((address, "198.18.0.2"), Replace().Select(lost => (lost.Endpoint.Address, lost.Endpoint.Peer)).Single());

        Assert.Equal("198.18.0.4", dispatch[2].Overlay.Endpoints.Single(route => route.Address == address).Peer);
        Assert.False(Assert.Single(dispatch.Open(new("node-2")).Next()!.LostEndpoints).IsListed);
        dispatch.Now += 2 * LostTasks.Retention;
        Assert.Empty(dispatch.Open(new("node-2")).Next()!.LostEndpoints);
    }

    private static ServiceSpec Placed(string name, params string[] constraints)
    {
        var spec = Scene.On(Scene.Spec(name), "back");
        return spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = constraints } } };
    }

    private void Deploy(Func<ServiceSpec, ServiceSpec>? change = null)
    {
        var spec = Placed("db", "node.id!=node-2", "node.id!=node-4");
        var id = scene.Create(change?.Invoke(spec) ?? spec);
        scene.Create(Placed("web", "node.id==node-2"));
        scene.Settle();
        scene.Obey();
        database = scene.Tasks.Single(task => task.ServiceId == id);
        Assert.Equal((First, TaskState.Running), (database.NodeId, database.Status.State));
        dispatch.Synchronize();
    }

    private void Register(string boot) => scene.Do(
        new RegisterNode(First, Scene.NodeOf(1).Description! with { Boot = new() { Id = boot } }, "198.18.0.2:2377")
        {
            At = scene.Now, Rules = Orchestrator.Manager.State.Apply.ApplyRules.Newest,
        });

    private void FallSilent()
    {
        scene.Do(new SetNodeState(First, NodeState.Down, "silent", scene.Now) { At = scene.Now, Rules = 8 });
        dispatch.Advance();
    }

    private IReadOnlyList<LostEndpoint> Replace()
    {
        FallSilent();
        var early = Pass(31);
        scene.Obey(new("node-3"));
        return [.. early, .. Pass(0)];
    }

    /// <summary>Returns what the client's node learns.</summary>
    private IReadOnlyList<LostEndpoint> Pass(int seconds)
    {
        scene.Advance(seconds);
        dispatch.Now += TimeSpan.FromSeconds(seconds);
        scene.Settle();
        return Read(2);
    }

    private IReadOnlyList<LostEndpoint> Read(int node) => dispatch[node].Next()?.LostEndpoints ?? [];
}
