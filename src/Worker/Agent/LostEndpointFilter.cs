using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// Chooses the lost tasks whose connections this node still has to reset. Each session repeats the recent losses, and by then a new task
/// may have the address.
/// </summary>
internal sealed class LostEndpointFilter
{
    private readonly HashSet<TaskId> handled = [];

    /// <param name="applied">The table that is in force before the message; null: that of an earlier daemon, which is unknown.</param>
    internal List<RemoteEndpoint> Take(Assignments message, OverlayTable? applied)
    {
        var fresh = message.LostEndpoints.Where(lost => !handled.Contains(lost.TaskId)).ToList();
        if (message.Complete)
            handled.Clear();
        handled.UnionWith(message.LostEndpoints.Select(lost => lost.TaskId));
        if (fresh.Count == 0)
            return [];
        var routes = applied?.Endpoints.Select(route => route with { Ipv4 = null }).ToHashSet();
        return [.. fresh.Where(lost => routes?.Contains(lost.Endpoint) ?? lost.IsListed).Select(lost => lost.Endpoint).Distinct()];
    }
}
