using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.Routes;

/// <summary>The two tasks of "web" run on node 1, without a network and without a published port.</summary>
public sealed class ProxyFeedTests
{
    private static readonly HttpRoute Site = new() { Host = "shop.test", Port = 8000 };

    private readonly Scene scene = new(nodes: 3);
    private readonly DispatchScene dispatch;
    private readonly ServiceId web;

    public ProxyFeedTests()
    {
        foreach (var node in Enumerable.Range(1, 3))
            DispatchScene.Register(scene, node);
        var spec = Scene.Spec("web", 2);
        web = scene.Create(spec with
        {
            Orch = new() { Routes = [Site] }, UpdateConfig = new() { Parallelism = 1, Order = "stop-first" },
            TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.id==node-1"] } },
        });
        dispatch = new(scene);
        Converge();
    }

    private IEnumerable<string> Addresses =>
        scene.Tasks.Where(t => t.IsServing).Select(t => t.NetworksAttachments[0].Addresses[0].Split('/')[0]).Order(StringComparer.Ordinal);

    [Fact]
    public void Every_node_gets_the_route_the_backends_and_the_way_to_them()
    {
        foreach (var node in Enumerable.Range(1, 3))
        {
            Assert.Equal(Site.Host, Assert.Single(Assert.Single(dispatch[node].Proxy.Routes).Routes).Host);
            Assert.Equal(Addresses.Select(address => $"{address}:8000"), Backends(node));
        }

        Assert.Equal(Addresses, dispatch[3].Overlay.Endpoints.Select(endpoint => endpoint.Address).Order(StringComparer.Ordinal));
        Assert.Empty(dispatch[3].Endpoints.Ports);
    }

    [Fact]
    public void The_last_route_ends_the_proxies_and_then_no_message_mentions_them()
    {
        scene.Update(web, spec => spec with { Orch = new() { Routes = [] } });
        Assert.Equal((true, 0), dispatch[2].Next()!.Proxy is { } last ? (last.Complete, last.Routes.Count) : default);
        Assert.Null(dispatch.Open(new("node-2")).Next()!.Proxy);
    }

    [Fact]
    public void Only_nodes_with_the_label_get_the_table()
    {
        var spec = scene.State.Swarm!.Spec with { Proxy = new() { NodeLabel = "edge=yes" } };
        scene.Do(new UpdateSwarm(scene.State.Swarm.Version.Index, spec) { At = scene.Now, Rules = ApplyRules.Newest });
        Label(2, "yes");
        Label(3, "no");
        Assert.Equal([0, 2, 0], Enumerable.Range(1, 3).Select(node => Backends(node).Count));
        Assert.Empty(dispatch[3].Proxy.Routes);
        Label(3, "yes");
        Assert.Equal(2, Backends(3).Count);
    }

    [Fact]
    public void A_node_that_leaves_DNS_fails_the_check_of_load_balancers_unless_all_nodes_do()
    {
        Impair(2);
        Assert.True(dispatch[2].Next()!.Proxy!.IsOut);
        Assert.Null(dispatch[3].Next()?.Proxy?.IsOut);
        Assert.True(dispatch.Open(new("node-2")).Next()!.Proxy is { Complete: true, IsOut: true });
        Impair(1);
        Assert.True(dispatch[1].Next()!.Proxy!.IsOut);
        Impair(3);
        Assert.False(dispatch[1].Next()!.Proxy!.IsOut);

        void Impair(int number)
        {
            var node = scene.State.Nodes[new($"node-{number}")];
            NodeCondition failing = new() { Type = ConditionTypes.ProxyFailing, Subject = ProxySubjects.Process, Message = "no" };
            scene.Do(new RegisterNode(node.Id, node.Description!, node.Status.Addr!)
            {
                At = scene.Now, Rules = ApplyRules.Newest, Conditions = [failing],
            });
        }
    }

    [Fact]
    public void A_stop_waits_for_the_proxies_of_the_other_nodes()
    {
        var leaving = scene.Tasks.Single(t => t.Slot == 2).Id;
        scene.Update(web, spec => spec with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        scene.Settle();
        foreach (var node in (int[])[2, 3])
        {
            dispatch[1].Next();
            Assert.Equal(TaskState.Running, dispatch[1].DesiredStates[leaving]);
            Assert.True(dispatch[node].Next()!.NeedsConfirmation);
            Assert.Single(Backends(node));
            dispatch[node].Confirm();
        }

        dispatch[1].Next();
        Assert.True(dispatch[1].DesiredStates[leaving] > TaskState.Running);
    }

    [Fact]
    public void The_tasks_of_a_removed_service_stop_when_the_proxies_have_dropped_them()
    {
        scene.Do(new RemoveService(web) { At = scene.Now });
        scene.Settle();
        dispatch[1].Next();
        Assert.Equal([TaskState.Running, TaskState.Running], dispatch[1].DesiredStates.Values);
        dispatch.Synchronize();
        Assert.DoesNotContain(TaskState.Running, dispatch[1].DesiredStates.Values);
    }

    [Fact]
    public void An_update_of_image_and_port_leaves_the_old_tasks_their_port()
    {
        scene.Update(web, spec => Scene.WithImage(spec, "web:2") with { Orch = new() { Routes = [Site with { Port = 9000 }] } });
        var seen = new List<string>();
        for (var round = 0; round < 12; round++)
        {
            Step();
            seen.Add(string.Join(' ', Backends(2).Select(backend => backend.Split(':')[1]).Order(StringComparer.Ordinal)));
        }

        Assert.Contains("8000 9000", seen);
        Assert.Equal("9000 9000", seen[^1]);
    }

    [Fact]
    public void A_route_without_a_port_follows_the_port_that_a_task_reports()
    {
        scene.Update(web, spec => spec with { Orch = new() { Routes = [Site with { Port = null }] } });
        Assert.All(dispatch[1].Next()!.Tasks, task => Assert.True(task.RoutePorts!.HasUnnamed));
        foreach (var port in (int[])[3000, 4000])
        {
            foreach (var task in scene.Tasks)
                scene.Report(task, new() { State = TaskState.Running, Listens = [$"{port}/tcp"] }, ApplyRules.Newest);
            dispatch.Synchronize();
            Assert.Equal(Addresses.Select(address => $"{address}:{port}"), Backends(2));
        }
    }

    [Fact]
    public void A_task_on_its_hosts_network_has_its_nodes_address()
    {
        scene.Update(web, spec => Scene.On(spec, "host"));
        Converge();
        Assert.Equal(["198.18.0.2:8000"], Backends(2));
    }

    [Fact]
    public void A_change_among_ten_thousand_routes_sends_only_its_service_and_a_new_session_gets_all_in_parts()
    {
        var headers = new Dictionary<string, string> { ["Content-Security-Policy"] = new('x', 200) };
        for (var i = 0; i < 10; i++)
        {
            scene.Create(Sites.Service($"many{i}", Enumerable.Range(0, 1_000)
                .Select(n => new HttpRoute { Host = $"h{i}-{n}.test", Redirect = Site.Host, ResponseHeaders = headers })));
        }

        dispatch[2].Next();
        scene.Update(web, spec => spec with { Orch = new() { Routes = [Site with { Host = "next.test" }] } });
        Assert.Equal(web, Assert.Single(dispatch[2].Next()!.Proxy!.Routes).ServiceId);
        Assert.Empty(Assert.Single(dispatch[2].Parts).BackendChanges);

        var session = dispatch.Open(new("node-2"));
        Assert.True(session.Next()!.Proxy!.Complete);
        Assert.True(session.Parts.Count > 1);
        Assert.Equal((10_001, 2), (session.Proxy.Routes.Sum(service => service.Routes.Count), Backends(2).Count));
    }

    [Fact]
    public void A_wait_for_the_proxies_ends_with_the_nodes_that_have_not_confirmed()
    {
        IReadOnlyList<NodeId>? late = null;
        dispatch.Dispatch.AwaitProxies(nodes => late = nodes);
        foreach (var node in (int[])[1, 2])
        {
            Assert.True(dispatch[node].Next()!.NeedsConfirmation);
            dispatch[node].Confirm();
        }

        Assert.Null(late);
        dispatch.Now += DeferredStops.MaxWait;
        dispatch.Advance();
        Assert.Equal([new NodeId("node-3")], late!);
    }

    private List<string> Backends(int node) =>
        [.. dispatch[node].Proxy.Backends.SelectMany(service => service.Backends, (_, backend) => $"{backend.Address}:{backend.Port}")];

    private void Label(int number, string value)
    {
        var node = scene.State.Nodes[new($"node-{number}")];
        scene.Do(new UpdateNode(
            node.Id, node.Version.Index, node.Spec with { Labels = new Dictionary<string, string> { ["edge"] = value } }) { At = scene.Now });
        dispatch.Synchronize();
    }

    private void Converge()
    {
        for (var round = 0; round < 12; round++)
            Step();
    }

    private void Step()
    {
        scene.Settle(ApplyRules.Newest);
        scene.Obey();
        scene.Advance(3);
        dispatch.Synchronize();
    }
}
