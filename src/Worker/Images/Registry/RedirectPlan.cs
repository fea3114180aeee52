using System.Net;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Decides how to follow a registry's redirect, by the rules of Docker's client.</summary>
internal static class RedirectPlan
{
    /// <summary>After this many redirects a call is given up.</summary>
    internal const int MaxRedirects = 10;

    /// <summary>The call that follows; null: the response is not a redirect.</summary>
    internal static (HttpMethod Method, Uri Address)? Next(HttpMethod method, Uri address, HttpStatusCode status, Uri? location)
    {
        if (location is null)
            return null;
        var next = new Uri(address, location);
        return status switch
        {
            HttpStatusCode.MovedPermanently or HttpStatusCode.Found or HttpStatusCode.SeeOther =>
                (method == HttpMethod.Head ? method : HttpMethod.Get, next),
            HttpStatusCode.TemporaryRedirect or HttpStatusCode.PermanentRedirect => (method, next),
            _ => null,
        };
    }

    /// <summary>
    /// Whether the address is the registry's own, so that it gets the registry's credentials. Storage that a registry redirects to has an
    /// address that is signed, and refuses calls with further credentials. Another port is another registry, except the default one: a
    /// proxy in front of a registry often leaves the port out of its redirects.
    /// </summary>
    internal static bool IsOwn(Uri registry, Uri address) =>
        address.Host == registry.Host
        && (address.Port == registry.Port || (address.IsDefaultPort && address.AbsolutePath.StartsWith("/v2/", StringComparison.Ordinal)))
        && !IsDowngrade(registry, address);

    /// <summary>Whether a redirect gives up the encryption.</summary>
    internal static bool IsDowngrade(Uri from, Uri to) => from.Scheme == Uri.UriSchemeHttps && to.Scheme != Uri.UriSchemeHttps;
}
