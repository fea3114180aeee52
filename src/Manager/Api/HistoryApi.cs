using System.Globalization;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The histories of services and stacks, and rollbacks to their versions.</summary>
internal sealed class HistoryApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/services/{id}/history", Permission.ReadStack, r => r.ReplyAsync(HistoryPlan.Describe(ReadService(r))));
        router.Map("POST", "/orch/services/{id}/rollback", Permission.Deploy, RollBackServiceAsync);
        router.Map("GET", "/orch/stacks/{name}/history", Permission.ReadStack, r => r.ReplyAsync(HistoryPlan.Describe(ReadStack(r))));
        router.Map("POST", "/orch/stacks/{name}/rollback", Permission.Deploy, RollBackStackAsync);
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

    private async Task RollBackServiceAsync(ApiRequest request)
    {
        var service = ClusterLookup.Service(access.StateFor(request), request.Argument("id"));
        await access.ProposeAsync(new RestoreService(service.Id, ToNumber(request.Number("to"))) { At = access.Now }, request);
        await request.ReplyAsync(new ServiceUpdateReply());
    }

    private async Task RollBackStackAsync(ApiRequest request)
    {
        var (history, state) = (ReadStack(request), access.State);
        var number = request.OptionalNumber("to") is { } asked ? ToNumber(asked)
            : PreviousVersion(state, history) ?? throw new ApiException(400, $"stack {history.Name} does not have a previous version");
        var ids = history.ItemsAt(number).Values.Where(m => m.Service is not null && state.ServiceIndex.Named(m.Name) is null)
            .ToDictionary(m => m.Name, _ => ClusterAccess.NewId(), StringComparer.Ordinal);
        var outcome = await access.ProposeAsync(new RestoreStack(history.Name, number) { At = access.Now, ServiceIds = ids }, request);
        await request.ReplyAsync(outcome.Stack ?? new StackReply());
    }

    /// <summary>
    /// A deploy that has made no version, or was rolled back, leaves the stack at the version before that deploy. A rollback stays there.
    /// </summary>
    private static int? PreviousVersion(ClusterState state, StackHistory history) =>
        state.Deploys.GetValueOrDefault(history.Name) is { Status: { IsRollback: false, Step.State: not DeployState.Updating } } deploy
            && deploy.IsUnproven(state) ? deploy.Status.PreviousVersion
        : history.Revisions is [.., var previous, _] ? previous.Stamp.Number
        : null;

    private static int ToNumber(ulong number) => number <= int.MaxValue
        ? (int)number
        : throw new ApiException(400, string.Create(CultureInfo.InvariantCulture, $"query parameter 'to': {number} is not a version"));
}
