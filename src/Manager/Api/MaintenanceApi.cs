using System.Security.Cryptography;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Routes.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The maintenance of a stack. It is no part of the stack's versions, so it lasts through deploys and rollbacks.</summary>
internal sealed class MaintenanceApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("POST", "/orch/stacks/{name}/maintenance", Permission.Deploy, request => SetAsync(request, isOn: true));
        router.Map("DELETE", "/orch/stacks/{name}/maintenance", Permission.Deploy, request => SetAsync(request, isOn: false));
    }

    private async Task SetAsync(ApiRequest request, bool isOn)
    {
        var stack = StackApi.Name(request);
        var key = isOn ? RandomNumberGenerator.GetHexString(32, lowercase: true) : null;
        await access.ProposeAsync(new SetMaintenance(stack, isOn) { At = access.Now, Key = key }, request);
        await access.FreshAsync(request.Stop);
        await (request.Flag("links") ? request.ReplyAsync(ListLinks(access.State, stack)) : request.ReplyAsync(204));
    }

    /// <summary>The links past the maintenance. A cookie holds for one host, so each host has one.</summary>
    private static IReadOnlyList<string> ListLinks(ClusterState state, string stack)
    {
        if (state.Maintenances.GetValueOrDefault(stack)?.Key is not { } key)
            return [];
        var routes = state.ServiceIndex.InStack(stack)
            .SelectMany(service => state.RouteIndex.ByService.GetValueOrDefault(service.Id)?.Routes ?? [])
            .Where(route => route.Redirect is null && !route.IsTcp())
            .OrderBy(route => route.Path?.Length ?? 0).DistinctBy(route => route.Host);
        var urls = routes.Select(route => RouteOverviews.Url(state.RouteIndex.Config, route)).Order(StringComparer.Ordinal);
        return [.. urls.Select(url => $"{url}?{StackMaintenance.KeyName}={key}")];
    }
}
