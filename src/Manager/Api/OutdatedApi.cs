using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>GET /orch/outdated</c>: the services whose tag has moved, of all stacks or of <c>stack</c>. With <c>cached=1</c> it uses the lookups
/// of the last hour again.
/// </summary>
internal sealed class OutdatedApi(ClusterAccess access, OutdatedFinder finder)
{
    internal void Map(ClusterRoutes router) => router.Map("GET", "/orch/outdated", Permission.ReadStack, ListAsync);

    private async Task ListAsync(ApiRequest request)
    {
        var (visible, stack) = (access.StateFor(request), request.Query("stack"));
        List<Service> services = [.. stack is null ? visible.Services.Values : visible.ServiceIndex.InStack(stack)];
        if (stack is not null && services.Count == 0)
            throw new ApiException(404, $"nothing found in stack: {stack}");
        List<RegistryAuth> own = [.. request.PullCredentials().Select(login => login.Value with { ServerAddress = login.Key })];
        var maxAge = request.Flag("cached") ? OutdatedFinder.MaxAge : TimeSpan.Zero;
        await request.ReplyAsync<IReadOnlyList<OutdatedService>>(await finder.FindAsync(access.State, services, maxAge, own, request.Stop));
    }
}
