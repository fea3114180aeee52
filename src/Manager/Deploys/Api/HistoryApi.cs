using System.Globalization;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>The histories of services and stacks, and rollbacks to their versions.</summary>
internal sealed class HistoryApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/services/{id}/history", Permission.ReadStack, r => r.ReplyAsync(History.Describe(ReadService(r))));
        router.Map("POST", "/orch/services/{id}/rollback", Permission.Deploy, async r =>
            await r.ReplyAsync(await PlanServiceRollback(r, r.Number("to")).ProposeServiceAsync()));
        router.Map("POST", "/orch/services/{id}/rollback/preview", Permission.Deploy, r =>
            DryRunAsync(r, PlanServiceRollback(r, r.OptionalNumber("to"))));
        router.Map("GET", "/orch/stacks/{name}/history", Permission.ReadStack, r => r.ReplyAsync(History.Describe(ReadStack(r))));
        router.Map("POST", "/orch/stacks/{name}/rollback", Permission.Deploy, RollBackStackAsync);
        router.Map("POST", "/orch/stacks/{name}/rollback/preview", Permission.Deploy, r =>
            DryRunAsync(r, new(access, r, PlanStackRollback(r).Command)));
    }

    private HistoryPlan History => new(access.State);

    private static async Task DryRunAsync(ApiRequest request, PlannedRequest planned)
    {
        await planned.DryRunAsync();
        await request.ReplyAsync(planned.Plan);
    }

    private ServiceHistory ReadService(ApiRequest request)
    {
        var state = access.StateFor(request);
        var service = ClusterLookup.Service(state, request.Argument("id"));
        request.Deployer?.NarrowTo(StackNames.FromLabels(service.Spec.Labels));
        return ServiceHistory.Read(state, service);
    }

    private StackHistory ReadStack(ApiRequest request)
    {
        var name = StackApi.Name(request);
        var (state, history) = (access.State, VersionVerdicts.Read(access.State, name));
        return history.Revisions.Count > 0 || state.Deploys.ContainsKey(name)
            ? history
            : throw new ApiException(404, $"stack {name} not found");
    }

    /// <param name="number">Null for the service's previous spec.</param>
    private PlannedRequest PlanServiceRollback(ApiRequest request, ulong? number)
    {
        var service = ClusterLookup.Service(access.StateFor(request), request.Argument("id"));
        return new(access, request, number is { } asked
            ? new RestoreService(service.Id, ToNumber(asked)) { At = access.Now, Constraints = ConstraintsOf(request) }
            : new UpdateService(service.Id, service.Version.Index, service.Spec, Rollback: true) { At = access.Now });
    }

    private async Task RollBackStackAsync(ApiRequest request)
    {
        var plan = PlanStackRollback(request);
        var reply = await new PlannedRequest(access, request, plan.Command).ProposeStackAsync();
        await request.ReplyAsync(reply with { RestoredVersion = plan.Command.Number, Warnings = [.. reply.Warnings, .. plan.Warnings] });
    }

    private StackRollbackPlan PlanStackRollback(ApiRequest request)
    {
        var (history, state) = (ReadStack(request), access.State);
        var plan = StackRollbackPlan.Create(
            state, history, request.OptionalNumber("to") is { } asked ? ToNumber(asked) : null, access.Now, ClusterAccess.NewId);
        var ids = history.ItemsAt(plan.Command.Number).Values.Where(m => m.Service is not null && state.ServiceIndex.Named(m.Name) is null)
            .ToDictionary(m => m.Name, _ => ClusterAccess.NewId(), StringComparer.Ordinal);
        return plan with { Command = plan.Command with { ServiceIds = ids, Constraints = ConstraintsOf(request) } };
    }

    /// <summary>A version may be older than the deployer's constraints.</summary>
    private static IReadOnlyList<string>? ConstraintsOf(ApiRequest request) => request.Deployer?.Spec.Constraints;

    private static int ToNumber(ulong number) => number <= int.MaxValue
        ? (int)number
        : throw new ApiException(400, string.Create(CultureInfo.InvariantCulture, $"query parameter 'to': {number} is not a version"));
}
