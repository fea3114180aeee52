using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Shared.Http;
using Orchestrator.Worker.Engine.Api;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>Walks every route of the Engine API's own description.</summary>
public sealed class SpecRoutesTests
{
    /// <summary>Statuses that are documented and cannot come, each with the reason.</summary>
    private static readonly Dictionary<string, string> Impossible = new()
    {
        ["POST /services/create 403"] =
            "a network that a service cannot use is one of the spec's problems, which are answered together with 400",
        ["POST /networks/create 404"] = "the host refuses it, if it has no plugin of the driver's name",
        ["GET /swarm 404"] = "Docker answers 503 on a node in no swarm",
        ["POST /networks/{id}/connect 400"] = "the host refuses it",
        ["POST /networks/{id}/connect 403"] = "the host refuses it",
        ["POST /networks/{id}/disconnect 403"] = "the host refuses it",
        ["POST /swarm/init 400"] = "the node refuses it",
        ["POST /swarm/init 503"] = "the node refuses it",
        ["POST /swarm/join 503"] = "the node refuses it",
        ["POST /swarm/unlock 503"] = "the node refuses it",
    };

    private static readonly Node Self = new()
    {
        Id = new("x1"), Spec = new() { Role = NodeRole.Manager, Availability = NodeAvailability.Drain },
    };

    /// <summary>A cluster that has one object of each kind, with the id x1.</summary>
    private static FakeNode Cluster(bool isManager = true, bool isBroken = false, RefusalKind? refusal = null)
    {
        var service = Manager.Api.Cluster.Service("x1", "web");
        var state = Manager.Api.Cluster.State(
            [service], [Manager.Api.Cluster.Task("x1", service, 1)], [new() { Id = new("x1"), Name = "lan" }]);
        var node = new FakeNode
        {
            IsManager = isManager,
            IsBroken = isBroken,
            Current = state with
            {
                Nodes = state.Nodes.SetItem(Self.Id, Self),
                Secrets = state.Secrets.SetItem("x1", new() { Id = "x1", Spec = new() { Name = "s" } }),
                Configs = state.Configs.SetItem("x1", new() { Id = "x1", Spec = new() { Name = "c" } }),
            },
        };
        node.HostNetworks.Add(new() { Id = new("b1"), Name = "bridge", Scope = "local", Driver = "bridge" });
        node.Logs[new("x1")] = [];
        if (refusal is { } kind)
            node.NextOutcome = new(7, new(kind, [new("", "refused")]));
        return node;
    }

    [Fact]
    public async Task Every_documented_route_is_answered()
    {
        var router = ApiCall.Router();
        // No part of the host is there: a handler that is reached fails on it, which is enough to know that it was reached.
        EngineApi.Map(router, new EngineDependencies
        {
            Containers = null!, Images = null!, Volumes = null!, Networks = null!, Plugins = null!, Events = null!, BuildRunner = null!,
            Builds = null!, Swarm = null!, Id = "", DataRoot = "", ExecRoot = "", Version = "",
        });
        ClusterApi.Map(
            router, Cluster(), new(Cluster(), (_, _, _) => Task.FromResult<ResolvedTag?>(null)), TimeProvider.System,
            NullLoggerFactory.Instance);
        var wrong = new List<string>();
        foreach (var route in ApiSpec.Routes.Where(r => r.Method != "HEAD"))
        {
            var call = await ApiCall.SendAsync(router, route.Method, Path(route, "x1"));
            if (call.Text.Contains("page not found", StringComparison.Ordinal) || call.Status == 501)
                wrong.Add($"{route}: {call.Status} {call.Text}");
        }

        Assert.Equal("", string.Join('\n', wrong));
    }

    [Fact]
    public async Task Every_documented_status_of_the_clusters_routes_can_come()
    {
        string[] ofCluster = ["nodes", "swarm", "services", "tasks", "secrets", "configs", "networks"];
        var never = new List<string>();
        foreach (var route in ApiSpec.Routes.Where(r => ofCluster.Contains(r.Path.Split('/')[1])))
        {
            var seen = new HashSet<int>();
            foreach (var node in new[]
            {
                Cluster(), Cluster(isManager: false), Cluster(isBroken: true), Cluster(refusal: RefusalKind.Invalid),
                Cluster(refusal: RefusalKind.Conflict),
                Cluster(refusal: RefusalKind.OutOfSequence),
            })
            {
                foreach (var id in new[] { "x1", "b1", "nothing" })
                {
                    foreach (var body in new[] { "{}", """{"Name":"new","Driver":"overlay"}""", """{"Name":"bridge"}""", """{"Name":5}""",
                        """{"UnlockKey":"SWMKEY-1-right"}""", "[" })
                    {
                        seen.Add((await node.SendAsync(route.Method, $"{Path(route, id)}?version=1&force=1&stdout=1", body)).Status);
                        seen.Add((await node.SendAsync(route.Method, Path(route, id), body)).Status);
                    }
                }
            }

            never.AddRange(route.Statuses.Where(s => !seen.Contains(s)).Select(s => $"{route} {s}").Where(s => !Impossible.ContainsKey(s)));
        }

        Assert.Equal("", string.Join('\n', never));
    }

    [Fact]
    public async Task A_change_of_one_thing_of_a_node_leaves_the_others()
    {
        var node = Cluster();
        Assert.Equal(200, (await node.SendAsync("POST", "/nodes/x1/update?version=1", """{"Availability":"active"}""")).Status);
        Assert.Equal((NodeRole.Manager, NodeAvailability.Active),
            node.Proposed is [UpdateNode { Spec: var spec }] ? (spec.Role, spec.Availability) : default);
    }

    private static string Path(SpecRoute route, string id) =>
        route.Path.Replace("{id}", id, StringComparison.Ordinal).Replace("{name}", id, StringComparison.Ordinal);
}
