using Orchestrator.Manager.Problems;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;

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
        var nodes = NodeHealth.FromNodes(NodeLookup.WithConditions(access.State));
        var volumes = ProblemApi.OfVolumes(access.Manager, request).Where(own => !own.First().IsOfPreview)
            .Select(own => new VolumeHealth { Name = own.Key, Problems = [.. own.Select(problem => problem.Line)] })
            .OrderBy(volume => volume.Name, StringComparer.Ordinal);
        var health = Build(access.Manager) with { Backups = node.Backups, Nodes = nodes, Volumes = [.. volumes] };
        return request.ReplyAsync(health, health.Problem.Length == 0 ? 200 : 503);
    });

    /// <summary>The health as this manager sees it.</summary>
    public static HealthReply Build(RunningManager manager)
    {
        var view = manager.Managers.View;
        return new()
        {
            Problem = DescribeOutage(NodeProblems.FindQuorum(manager.Cluster.Current, view)) ?? manager.JournalProblem() ?? "",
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

    /// <summary>Null if the manager can serve requests despite the problem.</summary>
    private static string? DescribeOutage(ClusterProblem? quorum) => quorum switch
    {
        { Code: nameof(ProblemTypes.NoLeader) } => "this manager knows no leader",
        not null when quorum.Argument("lost") is not null =>
            $"only {quorum.Argument("reachable")} of {quorum.Argument("managers")} managers can be reached, which is not a majority",
        _ => null,
    };
}
