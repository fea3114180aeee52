using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;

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
        await access.ProposeAsync(new SetMaintenance(StackApi.Name(request), isOn) { At = access.Now }, request);
        await request.ReplyAsync(204);
    }
}
