using System.Net;

namespace Orchestrator.Dashboard;

/// <summary>The parts of a request that identify its origin.</summary>
/// <param name="IsSecure">Whether it came over TLS.</param>
/// <param name="Site">The header <c>Sec-Fetch-Site</c>, which pages cannot set.</param>
/// <param name="OpensPage">Whether the user opens an address, as the header <c>Sec-Fetch-Dest</c> says.</param>
internal sealed record RequestOrigin(string Host, bool IsSecure, string? Origin, string? Site, bool OpensPage);

/// <summary>
/// Refuses cross-site request forgery (CSRF): requests that a page of another site made the browser send. Such a page could otherwise use
/// the cookie of a user who has the dashboard open.
/// </summary>
internal static class CsrfPlan
{
    /// <summary>The reason why the request is refused; null if it is allowed.</summary>
    internal static string? Refusal(RequestOrigin caller)
    {
        // With TLS, the browser has compared the name with the certificate. Without it, a foreign name could be made to lead here.
        if (!caller.IsSecure && !IsLoopback(caller.Host))
            return $"this dashboard only accepts 127.0.0.1 and localhost, not '{caller.Host}': open the link from \"orch dashboard\"";
        var own = $"{(caller.IsSecure ? "https" : "http")}://{caller.Host}";
        if (caller.Origin is { } origin && !origin.Equals(own, StringComparison.OrdinalIgnoreCase))
            return $"cross-origin request from {origin} refused: this dashboard only accepts requests from its own pages";
        return caller.Site is null or "same-origin" or "none" || caller.OpensPage
            ? null
            : "request from another site refused: this dashboard only accepts requests from its own pages";
    }

    private static bool IsLoopback(string host)
    {
        var name = host.StartsWith('[') ? host[1..Math.Max(1, host.IndexOf(']'))] : host.Split(':')[0];
        return name.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(name, out var address) && IPAddress.IsLoopback(address));
    }
}
