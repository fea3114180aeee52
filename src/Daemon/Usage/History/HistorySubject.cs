using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>A service, a route or a node whose history a client wants.</summary>
/// <param name="Ids">The services or the node whose marks belong to it.</param>
internal sealed record HistorySubject(string Kind, string Name, IReadOnlyList<SeriesKey> Keys, IReadOnlyList<string> Ids)
{
    internal const int MaxKeys = 200;

    /// <summary>A deployer finds only the services and routes of its stacks.</summary>
    /// <exception cref="ApiException">The request names an unknown subject, no subject, or too many subjects.</exception>
    internal static List<HistorySubject> Read(ApiRequest request, ClusterState state)
    {
        List<HistorySubject> subjects =
        [
            .. request.Queries("service").Select(ForService), .. request.Queries("route").Select(ForRoute),
            .. request.Queries("node").Select(ForNode),
        ];
        return subjects.Sum(subject => subject.Keys.Count) is > 0 and <= MaxKeys
            ? subjects
            : throw new ApiException(
                StatusCodes.Status400BadRequest, $"name 1 to {MaxKeys / 2} subjects with the query parameters 'service', 'route' and 'node'");

        bool IsVisible(ServiceId id) => request.Deployer?.SeesService(id.Value) != false;

        HistorySubject ForService(string name) => HistoryLookup.FindService(state, name) is { } service && IsVisible(service.Id)
            ? new(ProblemSubject.Service, name, [SeriesKey.ForUsage(service.Id), SeriesKey.ForRequests(service.Id)], [service.Id.Value])
            : throw NotFound($"service {name}");

        HistorySubject ForRoute(string name) => HistoryLookup.FindRoutes(state, name)
            .Where(route => IsVisible(route.Service)).Distinct().ToList() is [_, ..] routes
            ? new(
                ProblemSubject.Route, name, routes.ConvertAll(route => SeriesKey.ForRoute(route.Service, route.Host, route.Path)),
                routes.ConvertAll(route => route.Service.Value))
            : throw NotFound($"route {name}");

        HistorySubject ForNode(string id) => request.Deployer is null && state.Nodes.ContainsKey(new(id))
            ? new(ProblemSubject.Node, id, [SeriesKey.Host], [id])
            : throw NotFound($"node {id}");
    }

    /// <summary>Only a node itself has its host's series.</summary>
    internal bool IsOn(NodeId node) => Kind != ProblemSubject.Node || Name == node.Value;

    private static ApiException NotFound(string subject) => new(StatusCodes.Status404NotFound, $"{subject} not found");
}
