using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Membership;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Usage;

/// <summary>
/// <c>GET /orch/usage?step=SECONDS</c>: the usage of the last hour. The manager asks every node for its samples. With <c>task=ID</c> it
/// asks only that task's node, and the series of its service counts only that task. A deployer gets only its own services.
/// </summary>
internal sealed class UsageApi(NodeMembership membership, UsageSampler sampler, TimeProvider time)
{
    /// <summary>Managers call it on the other nodes.</summary>
    private const string NodeRoute = "/orch/usage/node";

    private static readonly TimeSpan DefaultStep = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    internal void Map(ApiRouter router)
    {
        router.Map("GET", NodeRoute, Permission.ReadCluster, request => request.ReplyAsync(ReportHere(ReadQuery(request))));
        router.Map("GET", "/orch/usage", Permission.ReadStack, GatherAsync);
    }

    internal static TimeSpan ParseStep(ulong? seconds)
    {
        var (min, max) = ((ulong)UsageSampler.Interval.TotalSeconds, (ulong)UsageSampler.Window.TotalSeconds);
        return seconds is not { } given ? DefaultStep
            : given >= min && given <= max && given % min == 0 ? TimeSpan.FromSeconds((long)given)
            : throw new ApiException(StatusCodes.Status400BadRequest, string.Create(
                CultureInfo.InvariantCulture, $"query parameter 'step': expected a multiple of {min} seconds up to {max}, not {given}"));
    }

    /// <summary>A node reports on no other node.</summary>
    internal static UsageReport Read(NodeId node, NodeResponse response) =>
        response.Read<UsageReport>() is { Nodes: [{ } own] } report && own.NodeId == node
            ? report
            : Missing(node, "its response is about another node");

    private async Task GatherAsync(ApiRequest request)
    {
        var query = ReadQuery(request);
        if (membership.Manager is not { } manager || membership.Engines is not { } client)
            throw Unavailable();
        var state = manager.Cluster.Current;
        var task = query.Task is { } id ? state.Tasks.Find(id) : null;
        if (query.Task is not null && (task is null || !IsVisible(task.ServiceId)))
            throw new ApiException(StatusCodes.Status404NotFound, $"task {query.Task} not found");
        var path = string.Create(CultureInfo.InvariantCulture, $"{NodeRoute}?step={query.Step.TotalSeconds:0}&task={query.Task}");
        var reports = await new NodeFanOut(Timeout, time).AskAsync(
            state.Nodes.Values.Where(node => task is null || node.Id == task.NodeId),
            async (node, stop) => node.Id == manager.Self
                ? ReportHere(query)
                : Read(node.Id, await client.AskAsync(state, node.Id, HttpMethod.Get, path, body: null, stop)),
            (node, problem) => Missing(node.Id, problem), request.Stop);
        var report = UsageReportPlan.ForCluster(reports, query.Step, IsVisible);
        await request.ReplyAsync(request.Deployer is null ? report : UsageReportPlan.WithoutHosts(report));

        bool IsVisible(ServiceId service) => state.Services.ContainsKey(service) && request.Deployer?.SeesService(service.Value) != false;
    }

    private static Query ReadQuery(ApiRequest request) =>
        new(ParseStep(request.OptionalNumber("step")), request.Query("task") is { Length: > 0 } task ? new TaskId(task) : null);

    private static UsageReport Missing(NodeId node, string problem) => new() { Nodes = [new() { NodeId = node, Problem = problem }] };

    private ApiException Unavailable() => new(StatusCodes.Status503ServiceUnavailable, membership.UnavailableReason);

    private UsageReport ReportHere(Query query) => membership.Node is { } member
        ? UsageReportPlan.ForNode(member.Identity.Current.NodeId, sampler.Samples, sampler.Now, query.Step, query.Task)
        : throw Unavailable();

    private sealed record Query(TimeSpan Step, TaskId? Task);
}
