using Microsoft.AspNetCore.Http;

namespace Orchestrator.Dashboard;

/// <summary>The security headers, which allow the pages only to run their own files and to connect to this server.</summary>
internal static class PageSecurity
{
    /// <summary>No inline code and no inline style: text of users that ended up in a page would stay text.</summary>
    internal const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    internal static void Protect(IHeaderDictionary headers)
    {
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";
        headers["Referrer-Policy"] = "no-referrer"; // the key in the first address stays here
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
    }
}
