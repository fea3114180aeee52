using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>Stops and starts a stack, or those of its services that the query parameter <c>service</c> names.</summary>
internal sealed class StackStopApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("POST", "/orch/stacks/{name}/stop", Permission.Deploy, request => SetAsync(request, isStopped: true));
        router.Map("POST", "/orch/stacks/{name}/start", Permission.Deploy, request => SetAsync(request, isStopped: false));
    }

    private async Task SetAsync(ApiRequest request, bool isStopped)
    {
        var command = new SetStackStopped(StackApi.Name(request), isStopped) { At = access.Now, Services = request.Queries("service") };
        await request.ReplyAsync((await access.ProposeAsync(command, request)).Stack ?? new StackReply());
    }
}
