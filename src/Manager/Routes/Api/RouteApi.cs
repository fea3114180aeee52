using System.Text;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Routes.Api;

/// <summary><c>/orch/routes</c>: the routes with their state, and the root certificate for private host names.</summary>
internal sealed class RouteApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/routes", Permission.ReadStack,
            request => request.ReplyAsync(RouteOverviews.List(access.State, access.Now, request)));
        router.Map("GET", "/orch/routes/ca", Permission.Basic, GetCaAsync);
    }

    /// <summary>The CA is made at its first use, so that clients can be set up before the first route.</summary>
    private async Task GetCaAsync(ApiRequest request)
    {
        if (PrivateCaIssuer.CreateIfNeeded(access.State, access.Now) is { } create)
            await access.ProposeAsync(create, request);
        var pem = Encoding.ASCII.GetBytes(access.State.PrivateCa!.Certificate);
        request.Http.Response.ContentType = "application/x-pem-file";
        request.Http.Response.ContentLength = pem.Length;
        await request.Http.Response.Body.WriteAsync(pem, request.Stop);
    }
}
