using Microsoft.AspNetCore.Http;

namespace Orchestrator.Dashboard;

/// <summary>The session cookie of an authenticated browser. No script can read it, and no page of another site can have it sent.</summary>
internal sealed class SessionCookie(DashboardOptions options)
{
    internal string? Read(HttpContext http) => http.Request.Cookies[Name(http)];

    internal void Set(HttpContext http, string value) => http.Response.Cookies.Append(Name(http), value, Attributes());

    internal void Delete(HttpContext http) => http.Response.Cookies.Delete(Name(http), Attributes());

    private CookieOptions Attributes() => new() { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = options.IsSecure, Path = "/" };

    /// <summary>
    /// Browsers send cookies to every port of a host, so each command needs a name of its own. The prefix keeps the applications on other
    /// names of the domain from setting the cookie of the managers' dashboard.
    /// </summary>
    private string Name(HttpContext http) =>
        options.Cluster is null ? $"orch-dashboard-{http.Connection.LocalPort}" : "__Host-orch-dashboard";
}
