using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>Tables that nodes have built from differences equal those built from nothing, after any series of changes.</summary>
public sealed class DifferenceTests
{
    private static readonly string[] Networks = ["front", "back", "sealed"];
    private ulong random;

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, 12).Select(seed => (ulong)seed)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void In_a_small_cluster_they_equal_the_reference(ulong seed) => Run(seed, nodes: 4, maxReplicas: 6, steps: 120, (state, node) =>
    {
        var networks = state.Tasks.OnNode(node).Where(t => t.Status.State >= TaskState.Assigned).SelectMany(t => t.NetworksAttachments)
            .Select(a => a.NetworkId).Concat(state.Attachments.Values.Where(a => a.NodeId == node).Select(a => a.Container.NetworkId))
            .Distinct().Order().Select(id => state.Networks[id]).ToList();
        var endpoints = ReferenceEndpoints.Part(
            ReferenceEndpoints.BuildAll(state), 0, networks.Select(n => n.Id).ToHashSet());
        return Lines(endpoints, ReferenceOverlay.Part(ReferenceOverlay.BuildAll(state), node, networks));
    });

    /// <summary>Nodes join and leave around the size at which a cluster counts as large.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void In_a_large_cluster_they_equal_the_first_tables_of_a_new_leader(ulong seed)
    {
        (ClusterState State, DispatchScene Dispatch)? leader = null;
        Run(seed, nodes: 64, maxReplicas: 200, steps: 50, (state, node) =>
        {
            if (!ReferenceEquals(leader?.State, state))
                leader = (state, new(() => state));
            var session = leader.Value.Dispatch[node];
            session.Next();
            return Lines(session.Endpoints, session.Overlay);
        });
    }

    [Fact]
    public void A_new_leader_sends_only_the_buckets_that_differ()
    {
        var (scene, node) = (Deployed(), new NodeId("node-1"));
        var former = new DispatchScene(scene)[node];
        former.Next();
        scene.Update(scene.State.Services.Keys.Single(), spec => spec with { Mode = Scene.Spec("web", 601).Mode });
        scene.Settle();
        scene.Obey();

        var resumed = new DispatchScene(scene).Open(node, former.Tables);
        var fresh = new DispatchScene(scene)[node];
        resumed.Next();
        fresh.Next();

        Assert.Equal(Lines(fresh.Endpoints, fresh.Overlay), Lines(resumed.Endpoints, resumed.Overlay));
        Assert.InRange(resumed.Parts[^1].EndpointChanges!.Added.Names.Count, 1, fresh.Endpoints.Names.Count / 20);
        Assert.InRange(resumed.Parts[^1].OverlayChanges!.Added.Endpoints.Count, 1, fresh.Overlay.Endpoints.Count / 5);
    }

    [Fact]
    public void A_new_leader_sends_only_the_routes_of_published_ports_that_differ()
    {
        var (scene, spec) = (new Scene(200), Scene.Spec("web", 100));
        foreach (var number in Enumerable.Range(1, 200))
            DispatchScene.Register(scene, number);
        scene.Network("front", "10.1.0.0/16");
        scene.Create(spec with
        {
            TaskTemplate = spec.TaskTemplate with { Networks = [new() { Target = "front" }] },
            EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 8080 }] },
        });
        scene.Settle();
        scene.Obey();
        var node = scene.State.Nodes.Keys.Last(id => !scene.State.Tasks.OnNode(id).Any());
        var former = new DispatchScene(scene)[node];
        former.Next();
        scene.Update(scene.State.Services.Keys.Single(), old => old with { Mode = Scene.Spec("web", 99).Mode });
        scene.Settle();
        scene.Obey();
        scene.Settle();

        var resumed = new DispatchScene(scene).Open(node, former.Tables);
        var fresh = new DispatchScene(scene)[node];
        resumed.Next();
        fresh.Next();

        Assert.Equal(former.Overlay.Endpoints.Count * 99 / 100, fresh.Overlay.Endpoints.Count);
        Assert.Equal(Lines(fresh.Endpoints, fresh.Overlay), Lines(resumed.Endpoints, resumed.Overlay));
        Assert.InRange(resumed.Parts[^1].OverlayChanges!.Added.Endpoints.Count, 0, fresh.Overlay.Endpoints.Count / 4);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    [InlineData(24)]
    [InlineData(16 * TableDigest.MaxBuckets)]
    public void A_digest_with_a_null_and_a_wrong_number_of_buckets_gets_all_entries(int bytes)
    {
        var (scene, node) = (Deployed(), new NodeId("node-1"));
        var (dispatch, fresh) = (new DispatchScene(scene), new DispatchScene(scene)[node]);
        fresh.Next();
        var digest = fresh.Tables.Digest()!;
        digest = digest with { Networks = [null!, digest.Networks[0] with { Names = new byte[bytes], Routes = new byte[bytes] }] };
        var request = new SessionRequest { NodeId = node, Description = new(), Tables = digest };
        var session = new SceneSession(dispatch, dispatch.Dispatch.Open("s", request));

        session.Next();

        Assert.Equal(Lines(fresh.Endpoints, fresh.Overlay), Lines(session.Endpoints, session.Overlay));
    }

    /// <summary>600 tasks on 60 nodes.</summary>
    private static Scene Deployed()
    {
        var (scene, spec) = (new Scene(60), Scene.Spec("web", 600));
        foreach (var node in Enumerable.Range(1, 60))
            DispatchScene.Register(scene, node);
        scene.Network("front", "10.1.0.0/16");
        scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { Networks = [new() { Target = "front" }] } });
        scene.Settle();
        scene.Obey();
        return scene;
    }

    private static List<string> Lines(EndpointTable endpoints, OverlayTable overlay) =>
    [
        .. endpoints.Ports.Select(p => $"port {p.ServiceName} {p.PublishedPort} {p.TargetPort} {Sorted(p.Backends)}")
            .Concat(endpoints.Names.Select(n => $"name {n.NetworkId} {n.Name} {Sorted(n.Addresses)}"))
            .Concat(endpoints.VirtualAddresses.Select(v => $"virtual {v.NetworkId} {v.Address} {Sorted(v.Backends)}"))
            .Append($"own {overlay.Address} {overlay.Port}, peers {Sorted(overlay.Peers)}, probed {Sorted(overlay.Probed)}")
            .Concat(overlay.Keys.Concat<object>(overlay.Networks).Concat(overlay.Endpoints).Select(entry => entry.ToString()!))
            .Order(StringComparer.Ordinal),
    ];

    private static string Sorted(IEnumerable<string> addresses) => string.Join(',', addresses.Order(StringComparer.Ordinal));

    private void Run(ulong seed, int nodes, int maxReplicas, int steps, Func<ClusterState, NodeId, List<string>> expected)
    {
        random = seed;
        var scene = new Scene(nodes);
        var dispatch = new DispatchScene(scene);
        foreach (var node in Enumerable.Range(1, nodes))
            DispatchScene.Register(scene, node, key: "key");
        scene.Network("front", "10.1.0.0/16", attachable: true);
        scene.Network("back", "10.2.0.0/16");
        scene.Network("sealed", "10.3.0.0/16", options: new() { ["encrypted"] = "" });
        for (var step = 0; step < steps; step++)
        {
            Change(scene, nodes + step + 1, maxReplicas);
            scene.Advance(6);
            scene.Settle();
            if (Below(2) == 0)
                dispatch.Advance(); // else the changes reach the dispatcher with the next ones
            if (Below(3) > 0)
                continue;
            var resuming = Below(4); // 0: a new leader, 1: new sessions with the same leader
            var former = dispatch;
            dispatch = resuming == 0 ? new(scene) : dispatch;
            foreach (var node in resuming < 2 ? scene.State.Nodes.Keys : [])
                dispatch.Open(node, former[node].Tables);
            dispatch.Synchronize();
            foreach (var node in scene.State.Nodes.Keys)
            {
                Assert.Equal(expected(scene.State, node), Lines(dispatch[node].Endpoints, dispatch[node].Overlay));
                Assert.Equal(
                    scene.State.Tasks.OnNode(node).Where(t => t.Status.State >= TaskState.Assigned).Select(t => (t.Id, t.DesiredState)),
                    dispatch[node].DesiredStates.OrderBy(t => t.Key).Select(t => (t.Key, t.Value)));
            }
        }
    }

    /// <param name="number">Has not been used for a node, a service or a port.</param>
    private void Change(Scene scene, int number, int maxReplicas)
    {
        var (state, at) = (scene.State, scene.Now);
        var (node, service) = (Pick(state.Nodes.Keys), Pick(state.Services.Keys));
        var host = int.Parse(node.Value[5..], null);
        switch (state.Services.Count == 0 ? 0 : Below(18))
        {
            case 0 when state.Services.Count < 4: scene.Create(Spec($"s{number}", number, maxReplicas)); break;
            case 1: scene.Update(service, s => Spec(s.Name, number, maxReplicas)); break;
            case 2: scene.Update(service, s => s with { Mode = Spec(s.Name, number, maxReplicas).Mode }); break;
            case 3 when Below(3) == 0: scene.Do(new RemoveService(service) { At = at }); break;
            case 4: scene.Do(new SetNodeState(node, NodeState.Down, "silent") { At = at }); break;
            case 5: DispatchScene.Register(scene, host, Pick([null, $"192.0.2.{number}:2377", "127.0.0.1:2377"]), $"key {number}"); break;
            case 6: scene.Do(new RemoveNode(node, Force: true) { At = at }); break;
            case 7:
                scene.Do(new JoinNode(Scene.NodeOf(number)) { At = at });
                DispatchScene.Register(scene, number, key: "key");
                break;
            case 8 when Pick(state.Tasks.OfService(service)) is { } task:
                scene.Report(task, new() { State = Pick([TaskState.Running, TaskState.Failed]), Err = "unhealthy" }, rules: 7);
                break;
            case 9:
                var container = new AttachedContainer
                {
                    ContainerId = $"c{number}", Name = $"c{number}", Aliases = [$"c{number}", "shared"],
                    NetworkId = state.Networks.Values.Single(n => n.Name == "front").Id,
                };
                var request = new AttachRequest { NodeId = node, SessionId = "s", Containers = Below(4) == 0 ? [] : [container] };
                if (Orchestrator.Manager.Dispatch.AttachedPlan.Change(state, request, at) is { } attach)
                    scene.Do(attach);
                break;
            case 10: scene.Obey(node); break;
            case 11: scene.Do(new SetNodeState(node, NodeState.Down, "silent", at) { At = at, Rules = 7 }); break;
            case 12 or 13:
                foreach (var started in state.Tasks.OfService(service).Where(t => t.DesiredState == TaskState.Running))
                    scene.Report(started, new() { State = TaskState.Starting, AwaitsListener = Below(2) == 0 }, rules: 8);
                break;
            default: scene.Obey(); break;
        }
    }

    private ServiceSpec Spec(string name, int number, int maxReplicas)
    {
        var (spec, kind) = (Scene.Spec(name, (ulong)(maxReplicas - Below(maxReplicas))), Below(3));
        return spec with
        {
            TaskTemplate = spec.TaskTemplate with
            {
                ContainerSpec = new() { Image = "web:1", Hostname = Pick([null, name, "shared", "member-{{.Task.Slot}}"]) },
                Networks = [.. Networks.Where(_ => Below(3) == 0)
                    .Select(n => new NetworkAttachmentConfig { Target = n, Aliases = Below(2) == 0 ? [] : ["shared"] })],
            },
            EndpointSpec = new()
            {
                Mode = kind == 0 ? "dnsrr" : "vip",
                Ports = kind == 0 || Below(4) == 0 ? [] : [new() { TargetPort = 80, PublishedPort = number }],
            },
        };
    }

    private T? Pick<T>(IEnumerable<T> items) => items.ToList() is { Count: > 0 } all ? all[Below(all.Count)] : default;

    private int Below(int limit) => (int)(((random = (random * 6364136223846793005) + 1442695040888963407) >> 33) % (ulong)limit);
}
