using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Gossip;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Daemon;

/// <summary>The access table of calls between nodes: a method that is added or opened wider shows here.</summary>
public sealed class AccessTableTests
{
    [Fact]
    public void Every_method_of_the_cluster_port_declares_its_allowed_callers()
    {
        var server = new RpcServer(TimeProvider.System, NullLogger.Instance);
        DispatcherRpc.Map(server, () => null);
        CertificatesRpc.Map(server, () => null);
        ControlRpc.Map(server, _ => null);
        RpcPeerNetwork.Map(server, () => null);
        GossipCalls.Map(server, () => null);
        TaskLogsRpc.Map(server, new NoLogs(), _ => null);
        ArchivedLogsRpc.Map(server, null!, _ => null);
        ServiceImagesRpc.Map(server, () => null);
        NodeImagesRpc.Map(server, null!, _ => null, () => null);
        new GrpcHealth().Map(server);

        var table = server.Methods.OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => $"{m.Key} {m.Value}");

        Assert.Equal(
            [
                "/grpc.health.v1.Health/Check Node",
                "/grpc.health.v1.Health/Watch Node",
                "/orch.ArchivedLogs/Describe Manager",
                "/orch.ArchivedLogs/Read Manager",
                "/orch.Certificates/Confirm Node",
                "/orch.Certificates/Issue Anyone",
                "/orch.Certificates/Renew Node",
                "/orch.Certificates/Root Anyone",
                "/orch.Control/Admit Manager",
                "/orch.Control/Leave Node",
                "/orch.Control/Propose Manager",
                "/orch.Dispatcher/Attach Node",
                "/orch.Dispatcher/AwaitElection Node",
                "/orch.Dispatcher/FindNetwork Node",
                "/orch.Dispatcher/Heartbeat Node",
                "/orch.Dispatcher/LockRepositories Node",
                "/orch.Dispatcher/Report Node",
                "/orch.Dispatcher/Session Node",
                "/orch.NodeImages/Check Manager",
                "/orch.NodeImages/Fetch Manager",
                "/orch.NodeImages/Locate Node",
                "/orch.ServiceImages/List Node",
                "/orch.TaskLogs/Read Manager",
                "/orch.presence.v1.Presence/Frames Manager",
                "/orch.raft.v1.Raft/Messages Manager",
            ],
            table);
    }

    [Fact]
    public void Every_route_that_a_node_serves_to_managers_on_its_cluster_port_is_named()
    {
        var table = ApiForwardingRoutes.Containers.Concat(ApiForwardingRoutes.Execs).Concat(ApiForwardingRoutes.Node)
            .Concat(ApiForwardingRoutes.Volumes)
            .Select(r => $"{r.Method} {r.Template}{(r.Hijacks ? " taken over" : "")}").Order(StringComparer.Ordinal);

        Assert.Equal(
            [
                "DELETE /volumes/{name}",
                "GET /containers/{id}/archive",
                "GET /containers/{id}/changes",
                "GET /containers/{id}/export",
                "GET /containers/{id}/json",
                "GET /containers/{id}/logs",
                "GET /containers/{id}/stats",
                "GET /containers/{id}/top",
                "GET /exec/{id}/json",
                "GET /orch/containers/{id}/files",
                "GET /orch/floating-address/node",
                "GET /orch/node/image",
                "GET /orch/proxy/logs",
                "GET /orch/proxy/traffic",
                "GET /orch/usage/history/node",
                "GET /orch/usage/node",
                "GET /orch/volumes/{name}/archive",
                "GET /orch/volumes/{name}/stat",
                "GET /system/df",
                "HEAD /containers/{id}/archive",
                "POST /build/prune",
                "POST /containers/prune",
                "POST /containers/{id}/attach taken over",
                "POST /containers/{id}/exec",
                "POST /containers/{id}/kill",
                "POST /containers/{id}/resize",
                "POST /containers/{id}/wait",
                "POST /exec/{id}/resize",
                "POST /exec/{id}/start taken over",
                "POST /orch/images/prune",
                "POST /orch/network/probe",
                "POST /orch/networks/prune",
                "POST /orch/node/command",
                "POST /orch/node/forward",
                "POST /orch/node/paths",
                "POST /orch/snapshots/list",
                "POST /orch/snapshots/read",
                "POST /orch/swarm/snapshots",
                "POST /volumes/prune",
                "PUT /containers/{id}/archive",
                "PUT /orch/volumes/{name}/archive",
            ],
            table);
    }

    private sealed class NoLogs : ITaskLogs
    {
        public IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, CancellationToken stop) =>
            AsyncEnumerable.Empty<LogRecord>();
    }
}
