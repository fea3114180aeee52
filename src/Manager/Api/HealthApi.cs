using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>GET /orch/health</c>: whether this manager can serve requests, and how it sees the other managers. The status is 503 if it cannot. It
/// contacts no other node, so it responds at once whatever has failed.
/// </summary>
public sealed class HealthApi
{
    private readonly ISwarmNode node;
    private readonly ClusterAccess access;

    internal HealthApi(ISwarmNode node, ClusterAccess access) => (this.node, this.access) = (node, access);

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/health", Permission.Basic, request =>
    {
        var (state, now) = (access.State, access.Now);
        var nodes = NodeHealth.FromNodes(NodeLookup.WithConditions(state));
        var volumes = state.Volumes.Values.Select(v => new VolumeHealth { Name = v.Name, Problems = VolumeProblems.List(state, v, now) })
            .Where(volume => volume.Problems.Count > 0);
        var health = Build(access.Manager) with { Backups = node.Backups, Nodes = nodes, Volumes = [.. volumes] };
        return request.ReplyAsync(health, health.Problem.Length == 0 ? 200 : 503);
    });

    /// <summary>The health as this manager sees it.</summary>
    public static HealthReply Build(RunningManager manager)
    {
        var view = manager.Managers.View;
        var voters = view.Members.Where(m => m.Votes).ToList();
        var reachable = voters.Count(m => m.Reachable);
        return new()
        {
            Problem = view.Leader is null ? "this manager knows no leader"
                : reachable <= voters.Count / 2 ? $"only {reachable} of {voters.Count} managers can be reached, which is not a majority"
                : manager.JournalProblem() ?? "",
            Managers =
            [
                .. NodeLookup.Managers(manager.Cluster.Current)
                    .Select(n =>
                        new ManagerHealth
                        {
                            NodeId = n.Id.Value, Hostname = n.Description?.Hostname
                                ?? "", ManagerStatus = NodeApi.Shown(n, view).ManagerStatus!,
                        }),
            ],
        };
    }
}
