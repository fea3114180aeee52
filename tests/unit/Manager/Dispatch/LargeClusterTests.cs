using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class LargeClusterTests
{
    private const int Nodes = 128;
    private readonly Scene scene = new(Nodes);
    private readonly DispatchScene dispatch;

    public LargeClusterTests()
    {
        foreach (var node in Enumerable.Range(1, Nodes))
            DispatchScene.Register(scene, node);
        dispatch = new(scene);
    }

    private List<SceneSession> Sessions => [.. scene.State.Nodes.Keys.Select(node => dispatch[node])];

    [Fact]
    public void One_more_replica_marks_one_node_and_reads_the_same_beside_1000_and_100000_tasks()
    {
        var few = OneMoreReplica(1000);
        Assert.Equal(1, few.Marked);
        Assert.Equal(few, OneMoreReplica(100_000));
    }

    [Fact]
    public void A_node_s_own_report_marks_no_node()
    {
        scene.Create(Scene.Spec("web", 10));
        scene.Settle();
        dispatch.Synchronize();
        scene.Obey();
        Assert.Empty(dispatch.Synchronize());
    }

    [Fact]
    public void Without_networks_and_ports_a_node_has_four_peers_and_a_new_node_marks_these_alone()
    {
        dispatch.Synchronize();
        Assert.All(Sessions, session => Assert.Equal((4, 2), (session.Overlay.Peers.Count, session.Overlay.Probed.Count)));
        scene.Do(new JoinNode(Scene.NodeOf(Nodes + 1)) { At = scene.Now });
        DispatchScene.Register(scene, Nodes + 1);
        Assert.Equal(5, dispatch.Synchronize().Count);
    }

    [Fact]
    public void Changes_of_the_registry_s_nodes_are_gathered_and_sent_as_differences()
    {
        Assert.Null(scene.Do(new SetRegistry(new()) { At = scene.Now, Rules = 7 }).Outcome.Refusal);
        dispatch.Synchronize();
        scene.Do(new JoinNode(Scene.NodeOf(Nodes + 1)) { At = scene.Now });
        Assert.Single(dispatch.Synchronize());
        dispatch.Now = dispatch.Dispatch.Registry.WakeAt!.Value;
        dispatch.Synchronize();
        Assert.Single(dispatch[1].Parts[0].RegistryChanges!.Added.Nodes);
        Assert.All(Sessions, session => Assert.Equal(scene.State.Nodes.Keys, session.Registry!.Nodes.Select(node => node.Id)));
    }

    [Fact]
    public void Every_backend_is_in_one_subset_and_replies_find_their_way_back()
    {
        Publish(256);
        var subsets = Sessions.GroupBy(session => string.Join(',', session.Endpoints.Ports[0].Backends)).ToList();
        Assert.Equal(4, subsets.Count);
        Assert.All(subsets, nodes => Assert.InRange(nodes.Count(), 16, 48));
        var backends = subsets.SelectMany(nodes => nodes.First().Endpoints.Ports[0].Backends).ToList();
        Assert.Equal(scene.Tasks.Select(Address).Order(), backends.Order());
        var (byAddress, hosts) = (Sessions.ToDictionary(s => s.Overlay.Address), scene.Tasks.ToDictionary(Address, t => t.NodeId));
        foreach (var session in Sessions)
        {
            var remote = session.Endpoints.Ports[0].Backends.Where(backend => hosts[backend] != session.Feed.Node.Id);
            Assert.Equal(remote, session.Overlay.Endpoints.Select(route => route.Address));
            Assert.All(session.Overlay.Endpoints, route => Assert.Contains(route.Peer, session.Overlay.Peers));
            Assert.All(session.Overlay.Peers, peer => Assert.Contains(session.Overlay.Address, byAddress[peer].Overlay.Peers));
        }
    }

    [Fact]
    public void A_backend_that_stops_changes_one_subset_by_one_address_and_waits_for_its_nodes_alone()
    {
        var web = Publish(260);
        scene.Update(web, s => s with { Mode = new() { Replicated = new() { Replicas = 259 } } });
        scene.Settle();
        var task = scene.Tasks.Single(t => t.DesiredState > TaskState.Running);
        var clients = Sessions.FindAll(session => session.Endpoints.Ports[0].Backends.Contains(Address(task)));
        dispatch.Advance();
        Assert.Equal(clients, Sessions.Where(session => session.Feed.IsMarked));
        foreach (var client in clients.Where(client => client.Feed.Node.Id != task.NodeId))
        {
            Assert.True(dispatch.Dispatch.Stops.Holds(task.Id));
            client.Next();
            Assert.Equal([Address(task)], client.Parts[0].EndpointChanges!.Removed!.Ports.Single().Backends);
            client.Confirm();
        }

        Assert.False(dispatch.Dispatch.Stops.Holds(task.Id));
    }

    [Fact]
    public void A_virtual_address_has_a_subset_and_the_names_have_all_tasks()
    {
        scene.Network("front", "10.1.0.0/16");
        Publish(256, "front");
        Assert.All(Sessions, session =>
        {
            Assert.InRange(session.Endpoints.VirtualAddresses.Single().Backends.Count, 40, 90);
            Assert.Equal(256, session.Endpoints.Names.Single(name => name.Name == "tasks.web").Addresses.Count);
            Assert.Equal((256 + 2, 256 - 2), (session.Endpoints.Names.Count, session.Overlay.Endpoints.Count));
        });
    }

    [Theory]
    [InlineData(5000, 5000, 63, 0)]
    [InlineData(127, 127, 10_000, 0)]
    [InlineData(128, 100, 64, 1)]
    [InlineData(100_000, 47, 10_000, 0)]
    [InlineData(100_000, 100_000, 10_000, 8)]
    public void Backends_are_divided_only_if_each_subset_has_many_of_them_and_many_nodes(int slots, int serving, int nodes, int bits) =>
        Assert.Equal(bits, HashRange.BitsFor(slots, serving, nodes));

    [Fact]
    public void Beyond_the_rate_nodes_wait_and_an_urgent_one_goes_first()
    {
        dispatch.Synchronize();
        var (queue, feeds) = (dispatch.Dispatch.Queue, Sessions.ConvertAll(session => session.Feed));
        feeds.ForEach(feed => feed.SetReady());
        for (var sent = 0; sent < SendQueue.MessagesPerSecond; sent++)
        {
            feeds[0].Mark(FeedParts.Rows);
            Assert.Empty(queue.Take(TimeSpan.Zero)!.Take());
        }

        feeds.ForEach(feed => feed.Mark(FeedParts.Rows));
        feeds[^1].Mark(FeedParts.Urgent);
        Assert.Null(queue.Take(TimeSpan.Zero));
        Assert.Same(feeds[^1], queue.Take(queue.WakeAt!.Value));
    }

    [Fact]
    public void The_first_message_of_a_session_goes_ahead_of_urgent_updates()
    {
        dispatch.Synchronize();
        var feeds = Sessions.ConvertAll(session => session.Feed);
        feeds.ForEach(feed => feed.SetReady());
        feeds.ForEach(feed => feed.Mark(FeedParts.Rows | FeedParts.Urgent));
        var opened = dispatch.Open(feeds[^1].Node.Id).Feed;
        opened.SetReady();
        Assert.Same(opened, dispatch.Dispatch.Queue.Take(TimeSpan.Zero));
    }

    private static string Address(ServiceTask task) => task.NetworksAttachments[0].Addresses[0].Split('/')[0];

    private ServiceId Publish(ulong replicas, params string[] networks)
    {
        var port = new PortConfig { TargetPort = 80, PublishedPort = 8080 };
        var id = scene.Create(Scene.Publishing(Scene.On(Scene.Spec("web", replicas), networks), port));
        scene.Settle();
        scene.Obey();
        dispatch.Synchronize();
        return id;
    }

    private (int Marked, long Reads) OneMoreReplica(int tasks)
    {
        var (reads, spec) = (new Counter(), Scene.Spec("web").TaskTemplate);
        ClusterState state = scene.State with { Tasks = scene.State.Tasks.SetItems(Enumerable.Range(1, tasks).Select(Task)) };
        var leader = new DispatchScene(() => state);
        Assert.Equal(tasks / 2048, leader.Advance()); // a large difference is taken in steps
        foreach (var node in state.Nodes.Keys)
            leader[node].Feed.Take();
        state = state with { Tasks = state.Tasks.SetItems([Task(tasks + 1)]) with { Reads = reads } };
        leader.Advance();
        var marked = state.Nodes.Keys.Select(node => leader[node].Feed).Where(feed => feed.IsMarked).ToList();
        Assert.All(marked, feed => Assert.Single(Assert.Single(feed.Take()).Tasks));
        return (marked.Count, reads.Value);

        ServiceTask Task(int slot) => new()
        {
            Id = new($"task-{slot}"), ServiceId = new("web"), Slot = slot, NodeId = new($"node-{1 + (slot % Nodes)}"), Spec = spec,
            DesiredState = TaskState.Running, Status = new() { State = TaskState.Assigned },
        };
    }
}
