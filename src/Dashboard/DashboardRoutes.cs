using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Http;

namespace Orchestrator.Dashboard;

/// <summary>The dashboard's routes. Each is guarded by the request's origin, by the browser's cookie, and by <c>--read-only</c>.</summary>
/// <remarks>The daemon checks a user's role: a handler's calls carry the token of its session.</remarks>
public sealed class DashboardRoutes
{
    private readonly ApiRouter router;
    private readonly DashboardOptions options;
    private readonly DashboardAuthenticator authenticator;
    private readonly DaemonClient daemon;

    internal DashboardRoutes(ApiRouter router, DashboardOptions options, DashboardAuthenticator authenticator, DaemonClient daemon) =>
        (this.router, this.options, this.authenticator, this.daemon) = (router, options, authenticator, daemon);

    /// <summary>Maps <c>METHOD /path</c>. A read-only dashboard refuses it, unless <see cref="AllowedCalls.ReadOnly"/> has it.</summary>
    public void Map(string call, ApiHandler handler) => MapPublic(call, async request =>
    {
        var session = await DemandAsync(request);
        if (options.ReadOnly && !AllowedCalls.ReadOnly.Contains(call, StringComparer.Ordinal))
            throw new ApiException(403, "this dashboard was started with --read-only, so it cannot make changes or show files");
        daemon.ActAs(session.Token);
        var handling = handler(request);
        // Closes the connection even if a terminal or a stream has taken it over.
        if (!await authenticator.LastsAsync(session, handling))
            request.Http.Features.GetRequiredFeature<IConnectionLifetimeFeature>().Abort();
        await handling;
    });

    /// <summary>Maps a route without authentication: it shows nothing of the cluster.</summary>
    internal void MapPublic(string call, ApiHandler handler)
    {
        var (method, path) = (call[..call.IndexOf(' ')], call[(call.IndexOf(' ') + 1)..]);
        router.Map(method, path, Permission.Basic, request =>
        {
            var headers = request.Http.Request.Headers;
            var isSecure = request.Http.Request.IsHttps || options.IsSecure;
            var caller = new RequestOrigin(
                headers.Host.ToString(), isSecure, headers.Origin is [{ } origin] ? origin : null,
                headers["Sec-Fetch-Site"] is [{ } site] ? site : null, headers["Sec-Fetch-Dest"] is ["document"]);
            return CsrfPlan.Refusal(caller) is { } refusal ? throw new ApiException(403, refusal) : handler(request);
        });
    }

    private async Task<BrowserSession> DemandAsync(ApiRequest request) =>
        await authenticator.ConfirmSessionAsync(new SessionCookie(options).Read(request.Http), request.Stop)
        ?? throw new ApiException(401, options.HasLogin
            ? "log in first: reload this page"
            : "this browser is not logged in to the dashboard: open the address that \"orch dashboard\" prints");
}
