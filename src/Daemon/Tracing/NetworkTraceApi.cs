using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.Membership;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Tracing;

/// <summary>
/// <c>POST /orch/network/trace?from=&amp;to=</c> and <c>POST /orch/network/check?node=</c>, and the probes that they run on nodes.
/// </summary>
/// <remarks>
/// All are for admins. A trace connects from any container or host to any address, and shows the receiver's sockets and the hosts'
/// firewalls, whichever stack they belong to. A check makes every node send.
/// </remarks>
internal sealed class NetworkTraceApi(NodeMembership membership, NetworkProbeRunner local, TimeProvider time)
{
    internal void Map(ApiRouter router)
    {
        router.MapCancellable("POST", NetworkProbe.Route, Permission.Admin, ProbeAsync);
        router.MapCancellable("POST", "/orch/network/trace", Permission.Admin, TraceAsync);
        router.MapCancellable("POST", "/orch/network/check", Permission.Admin, CheckAsync);
    }

    private static void Refuse(List<Problem> problems)
    {
        if (problems.Count > 0)
            throw new ApiException(StatusCodes.Status400BadRequest, string.Join("; ", problems), problems);
    }

    /// <summary>Uses this manager's own state, so that a trace also works while a fault of the network has cost the quorum.</summary>
    private ProbedCluster? FindCluster() => membership is { Manager: { } manager, Engines: { } client }
        ? new(manager.Cluster.Current, manager.Self, client)
        : null;

    private async Task ProbeAsync(ApiRequest request)
    {
        var probe = await request.BodyAsync<NetworkProbe>();
        Refuse([.. probe.Problems()]);
        await request.ReplyAsync(await local.RunAsync(probe, request.Stop));
    }

    private async Task TraceAsync(ApiRequest request)
    {
        var from = request.Query("from") ?? "";
        List<Problem> problems = from.Length == 0 ? [new("from", "expected a container, a task, a service or a node")] : [];
        var target = TraceTarget.Parse(request.Query("to") ?? "", problems);
        Refuse(problems);
        await request.ReplyAsync(
            TracePlan.Judge(await new NetworkTracer(local, FindCluster(), time).CollectAsync(from, target, request.Stop)));
    }

    private async Task CheckAsync(ApiRequest request)
    {
        var cluster = FindCluster() ?? throw new ApiException(StatusCodes.Status503ServiceUnavailable, membership.UnavailableReason);
        await request.ReplyAsync(
            await new NetworkChecker(new(local, cluster, time), cluster).RunAsync(request.Queries("node"), request.Stop));
    }
}
