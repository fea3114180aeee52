using Microsoft.AspNetCore.Http;

namespace Orchestrator.Dashboard;

/// <summary>The session cookie of an authenticated browser. No script can read it, and no page of another site can have it sent.</summary>
internal static class SessionCookie
{
    internal static string? Read(HttpContext http) => http.Request.Cookies[Name(http)];

    internal static void Set(HttpContext http, string value, bool isSecure) => http.Response.Cookies.Append(
        Name(http), value, new CookieOptions { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = isSecure, Path = "/" });

    /// <summary>Browsers send cookies to every port of a host, so each dashboard needs a name of its own.</summary>
    private static string Name(HttpContext http) => $"orch-dashboard-{http.Connection.LocalPort}";
}
