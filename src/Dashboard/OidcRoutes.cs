using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Oidc;

namespace Orchestrator.Dashboard;

/// <summary>The routes of single sign-on, for the login page and for <c>orch user login</c>.</summary>
/// <param name="logins">Null unless a manager serves the dashboard.</param>
/// <param name="logIn">Gives the browser the cookie of a token.</param>
internal sealed class OidcRoutes(OidcLogins? logins, Action<HttpContext, string> logIn)
{
    internal void Map(DashboardRoutes routes)
    {
        routes.MapPublic("GET /oidc/provider", request => request.ReplyAsync(logins?.FindProvider() ?? ""));
        if (logins is null)
            return;
        routes.MapPublic("POST /oidc/start", async request => await request.ReplyAsync(await logins.StartAsync(request)));
        routes.MapPublic($"GET {OidcConfig.CallbackPath}", CallBackAsync);
        routes.MapPublic("POST /oidc/session", async request => await BeginSessionAsync(request, await logins.FinishAsync(request)));
        routes.MapPublic("POST /oidc/credentials", async request => await request.ReplyAsync(await logins.FinishAsync(request)));
    }

    /// <summary>
    /// A terminal's state begins with its port. The code goes on to that port of the browser's own machine, as in RFC 8252, so the provider
    /// needs to know only this address. The path names this dashboard. The login page redeems any other code.
    /// </summary>
    private static Task CallBackAsync(ApiRequest request)
    {
        var prefix = request.Query("state")?.Split('.') is [var first, _] ? first : "";
        if (!ushort.TryParse(prefix, NumberStyles.None, CultureInfo.InvariantCulture, out var port))
            return PageFiles.SendAsync(request.Http, "login.html");
        var (host, query) = (Uri.EscapeDataString(request.Http.Request.Host.ToString()), request.Http.Request.QueryString);
        request.Http.Response.Redirect(FormattableString.Invariant($"http://127.0.0.1:{port}/{host}{query}"));
        return Task.CompletedTask;
    }

    private Task BeginSessionAsync(ApiRequest request, LoginResult result)
    {
        if (result.Credentials is { Token: var token })
            logIn(request.Http, token);
        return request.ReplyAsync(result with { Credentials = null });
    }
}
