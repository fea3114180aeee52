using Orchestrator.Daemon.Membership;
using Orchestrator.Daemon.Registry;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Api;

/// <summary><c>GET /orch/registry/nodes</c>: the registry at every node of the cluster. Each one is asked.</summary>
internal sealed class RegistryNodesApi(NodeMembership membership, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/registry/nodes", Permission.ReadCluster, async request =>
    {
        var own = membership.Node?.Registry;
        var asked = (own?.Table?.Nodes ?? []).Select(n => AskAsync(own!, n, request.Stop)).ToList();
        await request.ReplyAsync<IReadOnlyList<RegistryNodeStatus>>(await Task.WhenAll(asked));
    });

    private async Task<RegistryNodeStatus> AskAsync(NodeRegistry own, RegistryNode node, CancellationToken stop)
    {
        using var deadline = new Deadline(Timeout, time, stop);
        var name = node.Hosts.Count > 0 ? node.Hosts[0] : node.Id.Value;
        try
        {
            return await own.StatusAsync(node, deadline.Token) with { Hostname = name };
        }
        catch (Exception silent) when (silent is IOException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return new()
            {
                NodeId = node.Id, Hostname = name, Problem = silent is IOException
                    ? $"not reached: {silent.Message}"
                    : $"it does not answer within {Timeout.TotalSeconds:0} seconds",
            };
        }
    }
}
