using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>
/// <c>POST /orch/networks/prune</c>: removes this host's own unused networks. Unlike Docker's route it leaves the cluster's networks alone
/// on a manager, so that all nodes can be pruned at the same time.
/// </summary>
internal sealed class HostNetworkPruneApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router) => router.Map("POST", "/orch/networks/prune", Permission.Admin, PruneAsync);

    private async Task PruneAsync(ApiRequest request)
    {
        var filters = request.Filters("label", "label!", "until");
        var until = filters["until"] is [var text]
            ? ApiTimes.Parse(text, parts.Time.GetUtcNow()) ?? throw new ApiException(400, $"invalid filter 'until={text}'")
            : (DateTimeOffset?)null;
        var removed = new List<string>();
        foreach (var network in await parts.Networks.ListAsync(request.Stop))
        {
            if (network.Name is "bridge" or "host" or "none" || network.Created > until || !filters.Labels("label", network.Labels)
                || filters["label!"].Any(label => ApiFilters.HasLabel(network.Labels, label))
                || (await parts.Networks.ContainersAsync(network.Id, request.Stop)).Count > 0)
                continue;
            await parts.Networks.RemoveAsync(network.Id, request.Stop);
            removed.Add(network.Name);
        }

        await request.ReplyAsync(new NetworkPruneReply { NetworksDeleted = removed });
    }
}
