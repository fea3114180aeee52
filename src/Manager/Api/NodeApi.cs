using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary><c>/nodes</c>: the hosts of the cluster.</summary>
internal sealed class NodeApi(ClusterAccess access)
{
    internal static readonly string[] KnownFilters = ["id", "label", "membership", "name", "node.label", "role"];

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/nodes", Permission.Basic, ListAsync);
        router.Map("GET", "/nodes/{id}", Permission.Basic, InspectAsync);
        router.Map("POST", "/nodes/{id}/update", Permission.Admin, UpdateAsync);
        router.Map("DELETE", "/nodes/{id}", Permission.Admin, RemoveAsync);
    }

    /// <exception cref="ApiException">A filter has an unknown value.</exception>
    internal static IEnumerable<Node> Filter(IEnumerable<Node> nodes, ApiFilters filters)
    {
        filters.Check("membership", "accepted", "pending");
        filters.Check("role", "worker", "manager");
        return nodes.Where(n => Matches(n, filters));
    }

    internal static bool Matches(Node node, ApiFilters filters) =>
        filters.Prefix("id", node.Id.Value)
        && filters.Prefix("name", node.Description?.Hostname ?? "")
        && filters.Labels("label", node.Description?.Engine.Labels ?? node.Spec.Labels)
        && filters.Labels("node.label", node.Spec.Labels)
        && filters.Any("role", role => role == (node.Spec.Role == NodeRole.Manager ? "manager" : "worker"))
        && filters.Any("membership", membership => membership == "accepted"); // nodes join with a token, so none is ever pending

    /// <summary>The node as clients see it. The names of its volumes may be of any stack.</summary>
    internal static Node Shown(Node node, ManagersView view) => WithManagerStatus(
        node.Description is { Volumes: not null } known ? node with { Description = known with { Volumes = null } } : node, view);

    /// <summary>Adds a manager's present condition, which Raft and the managers know and the replicated state does not hold.</summary>
    private static Node WithManagerStatus(Node node, ManagersView view) => node.ManagerStatus is not { } status
        ? node
        : node with
        {
            ManagerStatus = status with
            {
                Member = null, // only Raft uses it
                Leader = view.Leader == node.Id,
                Reachability = view.ReachabilityOf(node.Id),
                GossipStatus = view.StatusOf(node.Id)?.Shown,
            },
        };

    /// <summary>Adds what the node's operator has to do. Docker's clients know no conditions, but they show the message.</summary>
    private static Node WithAdvice(ClusterState state, Node node)
    {
        var message = string.Join(
            "; ", node.Status.Conditions.Select(c => c.Message).Prepend(HostRanges.DescribeConflicts(state, node)).OfType<string>());
        return message.Length == 0 ? node : node with { Status = node.Status with { Message = node.Status.Message ?? message } };
    }

    private Task ListAsync(ApiRequest request)
    {
        var (state, view) = (access.State, access.Manager.Managers.View);
        var found = Filter(state.Nodes.Values, request.Filters(KnownFilters));
        return request.ReplyListAsync(found.Select(n => Shown(WithAdvice(state, n), view)));
    }

    private Task InspectAsync(ApiRequest request)
    {
        var state = access.State;
        var node = ClusterLookup.Node(state, request.Argument("id"));
        return request.ReplyAsync(Shown(WithAdvice(state, node), access.Manager.Managers.View));
    }

    private async Task UpdateAsync(ApiRequest request)
    {
        var version = request.Number("version");
        var wanted = await request.BodyAsync<NodeUpdateRequest>();
        var node = ClusterLookup.Node(access.State, request.Argument("id"));
        var spec = new NodeSpec
        {
            Name = wanted.Name,
            Labels = wanted.Labels,
            Role = wanted.Role ?? node.Spec.Role,
            Availability = wanted.Availability ?? node.Spec.Availability,
        };
        await access.ProposeAsync(new UpdateNode(node.Id, version, spec) { At = access.Now }, request);
        await request.ReplyAsync(200);
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        var node = ClusterLookup.Node(access.State, request.Argument("id"));
        if (node.Status.State == NodeState.Down && !request.Flag("force"))
            RequireOtherCopies(node);
        await access.ProposeAsync(new RemoveNode(node.Id, request.Flag("force")) { At = access.Now }, request);
        await request.ReplyAsync(200);
    }

    private void RequireOtherCopies(Node node)
    {
        const string Remedy = "Bring the node back, or use \"--force\" to continue without that data";
        if (OnlyCopyText.DescribeLoss(OnlyCopies.DroppedBy(access.State, node.Id, new(DataAct.Remove))) is { } loss)
            throw ApiException.NeedsForce(409, loss, Remedy);
    }
}
