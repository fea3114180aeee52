using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.Allocation;

/// <summary>Containers that are attached to the cluster's networks by hand, from their node's report to what other nodes know.</summary>
public sealed class AttachmentTests
{
    private readonly Scene scene = new(nodes: 3);
    private readonly NetworkId net;

    public AttachmentTests()
    {
        foreach (var i in Enumerable.Range(1, 3))
            scene.Do(new RegisterNode(new($"node-{i}"), scene.State.Nodes[new($"node-{i}")].Description!, $"192.0.2.{i}:2377")
            {
                At = scene.Now,
            });
        net = scene.Network("net", attachable: true);
        scene.Settle();
    }

    [Fact]
    public void Attached_containers_and_tasks_have_addresses_of_one_pool_in_turn()
    {
        Assert.Equal(["10.0.1.2", "10.0.1.3"], Report(1, Container("a"), Container("b")));
        scene.Create(Scene.On(Scene.Spec("web", 2), "net"));
        scene.Settle();
        Assert.Equal(["10.0.1.4/24", "10.0.1.5/24"], scene.Tasks.SelectMany(t => t.NetworksAttachments[0].Addresses).Order());
        Assert.Equal(["10.0.1.3", "10.0.1.7"], Report(1, Container("b"), Container("c")));
        Assert.Equal(["10.0.1.8"], Report(2, Container("d")));
    }

    [Fact]
    public void A_repeated_report_changes_nothing_and_a_new_name_keeps_the_address()
    {
        Report(1, Container("a"));
        Assert.Null(AttachedPlan.Change(scene.State, Word(1, Container("a"), Container("a", address: "10.0.1.2")), scene.Now));
        Assert.Equal(["10.0.1.2"], Report(1, Container("a") with { Name = "renamed" }));
        Assert.Equal("renamed", scene.State.Attachments.Values.Single().Container.Name);
    }

    [Fact]
    public void A_wanted_address_is_given_before_others_are_chosen_and_a_taken_one_is_refused_by_its_holder()
    {
        Assert.Equal(["10.0.1.3", "10.0.1.2"], Report(1, Container("any"), Container("wants", address: "10.0.1.2")));
        scene.Create(Scene.On(Scene.Spec("web"), "net"));
        scene.Settle();
        Assert.Equal(
            [
                "address 10.0.1.2 of network net is in use by container wants on node host-1",
                $"address 10.0.1.4 of network net is in use by task {scene.Tasks[0].Name}",
                "address 10.0.1.5 of network net is in use by service web",
                "address 10.0.1.1 of network net is in use by the network itself",
                "address 10.9.9.9 is not in 10.0.1.0/24, the subnet of network net",
            ],
            Report(2, Container("w", address: "10.0.1.2"), Container("x", address: "10.0.1.4"), Container("v", address: "10.0.1.5"),
                Container("y", address: "10.0.1.1"), Container("z", address: "10.9.9.9")));
        Assert.Equal(["10.0.1.6"], Report(2, Container("w"))); // and a refused container may ask again
    }

    [Fact]
    public void A_network_that_is_not_attachable_is_refused_with_what_to_do_and_ingress_always()
    {
        var closed = scene.Network("closed");
        scene.Settle();
        var ingress = scene.State.Networks.Values.Single(n => n.Ingress).Id;
        Assert.Equal(
            [
                "Could not attach to network closed: not manually attachable: create it with --attachable, or with \"attachable: true\" in the stack file",
                "Could not attach to network ingress: it carries the cluster's published ports, and only tasks can use it",
                "network gone not found",
            ],
            Report(1, Container("a", closed), Container("b", ingress), Container("c", new("gone"))));
        Assert.Contains("not manually attachable", AttachedPlan.Find(scene.State, default, "closed").Problem, StringComparison.Ordinal);
        Assert.Equal(net, AttachedPlan.Find(scene.State, default, "net").Network?.Id);
        Assert.Null(AttachedPlan.Find(scene.State, default, "nope").Network);
        Assert.Null(AttachedPlan.Find(scene.State, default, "").Network);
    }

    [Fact]
    public void Other_nodes_know_where_they_are_and_by_which_names_while_their_node_answers()
    {
        Report(1, Container("a"));
        Report(3, Container("b"));
        var message = Assignments(3);
        Assert.Equal([new RemoteEndpoint(net, "10.0.1.2", "192.0.2.1")], message!.Overlay!.Endpoints);
        Assert.Equal([net], message.Networks!.Select(n => n.Id));
        Assert.Equal(["a:10.0.1.2", "alias:10.0.1.2,10.0.1.3", "b:10.0.1.3"],
            message.Endpoints!.Names.Select(n => $"{n.Name}:{string.Join(',', n.Addresses)}"));
        Assert.Empty(Assignments(2)!.Networks!);

        scene.Do(new SetNodeState(new("node-1"), NodeState.Down, "silent") { At = scene.Now });
        message = Assignments(3);
        Assert.DoesNotContain("a", message!.Endpoints!.Names.Select(n => n.Name));
        Assert.Single(message.Overlay!.Endpoints); // it may be cut from the managers alone
    }

    [Fact]
    public void A_network_with_one_is_not_removed_until_it_or_its_node_is_gone()
    {
        Report(2, Container("a"));
        Assert.Equal("network net is in use by container a on node host-2", Remove()!.Message);
        scene.Do(new SetNodeState(new("node-2"), NodeState.Down, "silent") { At = scene.Now });
        Assert.NotNull(Remove());
        scene.Do(new RemoveNode(new("node-2"), Force: false) { At = scene.Now });
        Assert.Empty(scene.State.Attachments);
        Assert.Null(Remove());
    }

    [Fact]
    public void A_node_that_leaves_takes_them_along()
    {
        Report(2, Container("a"));
        scene.Do(new LeaveNode(new("node-2")) { At = scene.Now });
        Assert.Empty(scene.State.Attachments);
    }

    [Fact]
    public async Task They_survive_a_snapshot()
    {
        Report(1, Container("a"), Container("refused", address: "10.9.9.9"));
        scene.Do(AttachedPlan.Change(scene.State, Word(2, Container("waits")), scene.Now)!);
        using var stream = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(l => l)]);
        var restored = await StateSnapshot.ReadAsync(stream, TestContext.Current.CancellationToken);
        Assert.Equal(StateSnapshot.Digest(scene.State), StateSnapshot.Digest(restored));
        Assert.Equal("10.0.1.2", restored.Attachments.Values.First().Given.Address);
        Assert.True(restored.Attachments.Values.Last().IsWaiting);
    }

    private Refusal? Remove() => scene.Do(new RemoveNetwork(net) { At = scene.Now }).Outcome.Refusal;

    private Assignments? Assignments(int node) => new DispatchScene(scene)[node].Next();

    private AttachedContainer Container(string name, NetworkId? network = null, string address = "") =>
        new() { ContainerId = $"id-{name}", Name = name, NetworkId = network ?? net, Aliases = [name, "alias"], Address = address };

    private static AttachRequest Word(int node, params AttachedContainer[] all) =>
        new() { NodeId = new($"node-{node}"), SessionId = "s", Containers = all };

    /// <summary>Reports a node's attached containers; returns their addresses, or why they have none.</summary>
    private IEnumerable<string> Report(int node, params AttachedContainer[] all)
    {
        if (AttachedPlan.Change(scene.State, Word(node, all), scene.Now) is { } change)
            scene.Do(change);
        scene.Settle();
        return AttachedPlan.Addresses(scene.State, Word(node, all))!.Select(a => a.Problem ?? a.Address);
    }
}
