using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Api;

/// <summary><c>/orch/rebalance</c>. A POST responds as soon as its moves are stored; the leader carries them out.</summary>
internal sealed class RebalanceApi(ClusterAccess access, PlanGate gate)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/rebalance", Permission.ReadCluster, InspectAsync);
        router.Map("GET", "/orch/rebalance/preview", Permission.ReadCluster, DryRunAsync);
        router.Map("POST", "/orch/rebalance", Permission.Admin, BeginAsync);
        router.Map("DELETE", "/orch/rebalance", Permission.Admin, async request =>
        {
            await access.ProposeAsync(new CancelRebalance { At = access.Now }, request);
            await InspectAsync(request);
        });
    }

    /// <summary>A move has all volumes of its task, also those that lists omit.</summary>
    internal static List<RebalanceMove> Show(ClusterState state, IEnumerable<RebalanceMove> moves) =>
    [
        .. from move in moves
           let listed = move.Volumes.Where(name => state.Volumes.GetValueOrDefault(name) is null or { IsListed: true })
           select move with { Volumes = [.. listed] },
    ];

    private Task InspectAsync(ApiRequest request)
    {
        var state = access.State;
        return request.ReplyAsync(state.Rebalance is { } run ? run with { Moves = Show(state, run.Moves) } : new RebalanceRun());
    }

    private async Task DryRunAsync(ApiRequest request)
    {
        var dryRun = await PlanAsync(new() { Services = request.Queries("service"), WithData = request.Flag("with-data") }, request.Stop);
        await request.ReplyAsync(dryRun with { Moves = Show(access.State, dryRun.Moves) });
    }

    private async Task BeginAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<RebalanceRequest>();
        var dryRun = await PlanAsync(wanted, request.Stop);
        if (wanted.Digest is { Length: > 0 } && wanted.Digest != dryRun.Digest)
            throw new ApiException(409, "the cluster has changed since the dry run, and other tasks would move: nothing was moved");
        if (dryRun.Moves.Count == 0)
        {
            await request.ReplyAsync(new RebalanceRun());
            return;
        }

        var command = new BeginRebalance(ClusterAccess.NewId(), dryRun.Moves, IsAutomatic: false) { At = access.Now };
        await access.ProposeAsync(command, request);
        await InspectAsync(request);
    }

    private Task<RebalanceDryRun> PlanAsync(RebalanceRequest wanted, CancellationToken stop) => gate.RunAsync(() =>
    {
        var state = access.State;
        var lookups = new LookupProblems();
        var services = wanted.Services.Select(name => lookups.Find("Services", () => ClusterLookup.Service(state, name ?? "")))
            .OfType<Service>().ToList();
        lookups.ThrowIfAny();
        return state.Rebalance is { IsActive: true }
            ? throw new ApiException(409, RebalanceSteps.InProgress)
            : Task.FromResult(
                RebalancePlan.Plan(state, new() { Services = services, WithData = wanted.WithData }, access.Now, IdSource.FromSystem));
    }, stop);
}
