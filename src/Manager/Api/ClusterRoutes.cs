using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Maps routes whose handlers see every change that any manager acknowledged before the call: the state is brought up to date first.
/// Routes that only create an object skip this step.
/// </summary>
/// <param name="orStale">True for routes that also serve this host's own objects: without a leader they use the state as it was last
/// known.</param>
internal sealed class ClusterRoutes(ApiRouter router, ClusterAccess access, bool orStale = false)
{
    /// <summary>Runs each handler.</summary>
    internal Func<ApiRequest, ApiHandler, Task> Around { get; init; } = (request, handler) => handler(request);

    internal void Map(string method, string template, Permission permission, ApiHandler inner)
    {
        ApiHandler handler = request => Around(request, inner);
        if (template.EndsWith("/create", StringComparison.Ordinal))
            router.Map(method, template, permission, handler);
        else
            router.Map(method, template, permission, request => FreshAsync(request, handler));
    }

    private async Task FreshAsync(ApiRequest request, ApiHandler handler)
    {
        try
        {
            if (!orStale || access.StateOrNone is not null)
                await access.FreshAsync(request.Http.RequestAborted);
        }
        catch (ClusterUnavailableException) when (orStale)
        {
            // The host's own objects are still right, and the cluster's are shown as they were last known.
        }

        await handler(request);
    }
}
