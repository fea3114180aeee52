using System.Globalization;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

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
            PreviewAsync(r, PlanServiceRollback(r, r.OptionalNumber("to"))));
        router.Map("GET", "/orch/stacks/{name}/history", Permission.ReadStack, r => r.ReplyAsync(History.Describe(ReadStack(r))));
        router.Map("POST", "/orch/stacks/{name}/rollback", Permission.Deploy, async r =>
            await r.ReplyAsync(await PlanStackRollback(r).ProposeStackAsync()));
        router.Map("POST", "/orch/stacks/{name}/rollback/preview", Permission.Deploy, r => PreviewAsync(r, PlanStackRollback(r)));
    }

    private HistoryPlan History => new(access.State);

    private static Task PreviewAsync(ApiRequest request, PlannedRequest planned)
    {
        planned.Preview();
        return request.ReplyAsync(planned.Plan);
    }

    private ServiceHistory ReadService(ApiRequest request)
    {
        var state = access.StateFor(request);
        return ServiceHistory.Read(state, ClusterLookup.Service(state, request.Argument("id")));
    }

    private StackHistory ReadStack(ApiRequest request)
    {
        var name = StackApi.Name(request);
        var (state, history) = (access.State, StackHistory.Read(access.State, name));
        return history.Revisions.Count > 0 || state.Deploys.ContainsKey(name)
            ? history
            : throw new ApiException(404, $"stack {name} not found");
    }

    /// <param name="number">Null for the service's previous spec.</param>
    private PlannedRequest PlanServiceRollback(ApiRequest request, ulong? number)
    {
        var service = ClusterLookup.Service(access.StateFor(request), request.Argument("id"));
        return new(access, request, number is { } asked
            ? new RestoreService(service.Id, ToNumber(asked)) { At = access.Now }
            : new UpdateService(service.Id, service.Version.Index, service.Spec, Rollback: true) { At = access.Now });
    }

    private PlannedRequest PlanStackRollback(ApiRequest request)
    {
        var (history, state) = (ReadStack(request), access.State);
        var number = request.OptionalNumber("to") is { } asked ? ToNumber(asked)
            : PreviousVersion(state, history) ?? throw new ApiException(400, $"stack {history.Name} does not have a previous version");
        var ids = history.ItemsAt(number).Values.Where(m => m.Service is not null && state.ServiceIndex.Named(m.Name) is null)
            .ToDictionary(m => m.Name, _ => ClusterAccess.NewId(), StringComparer.Ordinal);
        return new(access, request, new RestoreStack(history.Name, number) { At = access.Now, ServiceIds = ids });
    }

    /// <summary>
    /// A deploy that has made no version, or was rolled back, leaves the stack at the version before that deploy. A rollback stays there.
    /// </summary>
    private static int? PreviousVersion(ClusterState state, StackHistory history)
    {
        if (StoredDeploy.FindUnproven(state, history.Name)?.Status is { IsRollback: false, Step.State: not DeployState.Updating } failed)
            return failed.PreviousVersion;
        return history.Revisions is [.., var previous, _] ? previous.Stamp.Number : null;
    }

    private static int ToNumber(ulong number) => number <= int.MaxValue
        ? (int)number
        : throw new ApiException(400, string.Create(CultureInfo.InvariantCulture, $"query parameter 'to': {number} is not a version"));
}
