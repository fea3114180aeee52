using Orchestrator.Proxy.Guards;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>Changes the headers of a client's request, in place, into those that routes, authentication servers and tasks see.</summary>
internal static class RequestHeaders
{
    private static readonly HeaderNameSet BodyHeaders = new(["Content-Length", "Content-Type", "Expect", "Trailer"]);

    /// <summary>The proxy's own headers come last, so that a client cannot have them removed by naming them in <c>Connection</c>.</summary>
    internal static void Prepare(Exchange exchange)
    {
        var headers = exchange.Headers;
        foreach (var name in HopByHop.NamedBy(headers.Connection.ToString()))
            headers.Remove(name);
        if (exchange.IsTrusted)
            Remove(headers, static (name, values) => IsInvalid(name, values) || ForwardedHeaders.IsForged(name, isTrusted: true));
        else
            Remove(headers, static (name, values) => IsInvalid(name, values) || ForwardedHeaders.IsForged(name, isTrusted: false));
        ForwardedHeaders.Write(exchange, headers);

        // A WebSocket of HTTP/2 reaches the task as one of HTTP/1.1.
        if (exchange.IsWebSocketConnect)
        {
            (headers.Connection, headers.Upgrade) = ("Upgrade", "websocket");
            headers.SecWebSocketKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(16));
        }
    }

    /// <summary>
    /// The protocols that the client asks for; null if none. Another version of HTTP is not passed on: its requests would reach all paths
    /// of the task, past the routes.
    /// </summary>
    internal static string? FindUpgrade(Exchange exchange) =>
        exchange.Headers.Upgrade.ToString() is [_, ..] protocols && HopByHop.Lists(exchange.Headers.Connection.ToString(), "upgrade")
        && !HttpProtocol.IsHttp10(exchange.Protocol) && !Array.Exists(protocols.Split(',', StringSplitOptions.TrimEntries), IsHttp)
            ? protocols
            : null;

    /// <summary>Some servers add trailers to the headers, so a client cannot use them for names that the proxy controls.</summary>
    internal static IHeaderDictionary? FindTrailers(Exchange exchange)
    {
        if (exchange.Http.Features.Get<IHttpRequestTrailersFeature>() is not { Available: true, Trailers: { Count: > 0 } sent })
            return null;
        var (headers, route, kept) = (exchange.Headers, exchange.Route!, new HeaderDictionary());
        foreach (var (name, values) in sent)
        {
            if (!IsInvalid(name, values) && !ForwardedHeaders.IsForged(name, isTrusted: false) && !headers.ContainsKey(name)
                && !HopByHop.Is(name, "Content-Length") && !route.Spec.RequestHeaders.Keys.Contains(name, StringComparer.OrdinalIgnoreCase)
                && route.Identity?.Includes(name) != true && !exchange.Guards.Exists(guard => guard.Identity?.Includes(name) == true))
                kept[name] = values;
        }

        return kept.Count > 0 ? kept : null;
    }

    /// <summary>The headers for a GET that is about the request.</summary>
    internal static HeaderDictionary CopyWithoutBody(IHeaderDictionary headers)
    {
        var copy = new HeaderDictionary();
        foreach (var (name, values) in headers)
        {
            if (!BodyHeaders.Includes(name))
                copy[name] = values;
        }

        return copy;
    }

    /// <summary>An empty value removes the header.</summary>
    internal static void Set(IHeaderDictionary headers, IReadOnlyDictionary<string, string> configured)
    {
        if (configured.Count == 0)
            return;
        foreach (var (name, value) in configured)
            headers[name] = value.Length == 0 ? default(StringValues) : value;
    }

    internal static void Remove(IHeaderDictionary headers, Func<string, StringValues, bool> isRemoved)
    {
        List<string>? names = null;
        foreach (var (name, values) in headers)
        {
            if (isRemoved(name, values))
                (names ??= []).Add(name);
        }

        for (var i = 0; i < names?.Count; i++)
            headers.Remove(names[i]);
    }

    /// <summary>HTTP/2 can carry characters that would end a line or a name of HTTP/1.1.</summary>
    private static bool IsInvalid(string name, StringValues values)
    {
        foreach (var value in values)
        {
            if (value.AsSpan().ContainsAny('\r', '\n', '\0'))
                return true;
        }

        return !HttpSyntax.IsToken(name);
    }

    private static bool IsHttp(string protocol) =>
        protocol.Split('/', ';')[0].TrimEnd().ToLowerInvariant() is "h2c" or "h2" or "http" or "tls";
}
