using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Membership;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Api;

/// <summary><c>GET /orch/registry/nodes</c>: the registry at every node of the cluster. Each one is asked.</summary>
internal sealed class RegistryNodesApi(NodeMembership membership, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/registry/nodes", Permission.ReadCluster, async request =>
    {
        var own = membership.Node?.Registry;
        await request.ReplyAsync(await new NodeFanOut(Timeout, time).AskEvenDownAsync(
            own?.Table?.Nodes ?? [], async (node, stop) => await own!.StatusAsync(node, stop) with { Hostname = NameOf(node) },
            (node, problem) => new() { NodeId = node.Id, Hostname = NameOf(node), Problem = problem }, request.Stop));
    });

    private static string NameOf(RegistryNode node) => node.Hosts.Count > 0 ? node.Hosts[0] : node.Id.Value;
}
