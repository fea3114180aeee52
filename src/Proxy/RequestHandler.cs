using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Routing;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Proxy;

/// <summary>The steps of a request: find its route, pass the route's checks, and redirect or forward it.</summary>
internal sealed class RequestHandler(ServedTable table, RequestForwarder forwarder, TimeProvider time)
{
    private const string ChallengePath = "/.well-known/acme-challenge/";

    private readonly RateLimiter rates = new();
    private readonly BasicAuthenticator logins = new(time);

    internal Task HandleAsync(Exchange exchange)
    {
        var (request, settings) = (exchange.Http.Request, table.Settings);
        exchange.IsTrusted = settings.Trusted.Contains(exchange.Connection.Peer);
        if (exchange.IsTrusted)
            ForwardedHeaders.Read(exchange, settings.Trusted);
        exchange.Host = NormalizeHost(request.Headers.Host.ToString());
        if (FindFramingError(request) is { } error)
        {
            exchange.CloseAfterResponse();
            return exchange.RefuseAsync(400, error);
        }

        if (RequestTarget.Parse(exchange.Http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget) is not { } target)
            return exchange.RefuseAsync(400, "the path is invalid, or hides a dot segment");
        exchange.Target = target;

        // Other tokens go to the route: its task may order certificates of its own.
        if (target.Path.StartsWith(ChallengePath, StringComparison.Ordinal)
            && table.State.FindKeyAuthorization(target.Path[ChallengePath.Length..]) is { } keyAuthorization)
            return exchange.RespondAsync(200, keyAuthorization);
        var scheme = exchange.IsHttps ? RouteSchemes.Https : RouteSchemes.Http;
        if (table.Routes.Find(exchange.Host, target, scheme, exchange.Guards) is not { } route
            || (route.Spec.Schemes == RouteSchemes.Http && exchange.Connection.IsTls))
            return exchange.RefuseAsync(404, "no route matches this host and path");
        if (IsMisdirected(exchange))
            return exchange.RefuseAsync(421, "the connection was made for another host");
        exchange.Route = route;
        if (route.IsGuarded)
            exchange.Guards.Add(route);
        return exchange.Guards.Count > 0 ? GuardAsync(exchange, route)
            : NeedsHttps(exchange, route) ? RedirectToHttpsAsync(exchange)
            : ServeAsync(exchange, route, long.MaxValue);
    }

    /// <summary>Lower case, without a port, brackets or a final dot. Kestrel has refused invalid hosts.</summary>
    internal static string NormalizeHost(string header)
    {
        var end = header is ['[', ..] ? header.IndexOf(']', StringComparison.Ordinal) : header.IndexOf(':', StringComparison.Ordinal);
        var host = end < 0 ? header : header[(header[0] == '[' ? 1 : 0)..end];
        return (host is [.., '.'] ? host[..^1] : host).ToLowerInvariant();
    }

    /// <summary>
    /// A load balancer in front may find another end in such a request (RFC 9112, section 6.3). Kestrel has renamed a length that came with
    /// a transfer coding, and has refused lengths that differ.
    /// </summary>
    private static string? FindFramingError(HttpRequest request) =>
        request.Headers.TransferEncoding is not { Count: > 0 } coding ? null
        : request.ContentLength is not null || request.Headers.ContainsKey("X-Content-Length")
            ? "the request has both Content-Length and Transfer-Encoding"
        : !coding.ToString().Equals("chunked", StringComparison.OrdinalIgnoreCase) || HttpProtocol.IsHttp10(request.Protocol)
            ? "the only transfer coding is chunked, of HTTP/1.1"
        : null;

    /// <summary>
    /// A browser uses one connection for all hosts of its certificate (RFC 9113, section 9.1.1). Any other host needs its own handshake,
    /// and status 421 says so. A load balancer may use one server name for all hosts.
    /// </summary>
    private bool IsMisdirected(Exchange exchange) =>
        exchange.Connection.Certificate is { } presented && exchange.Host != exchange.Connection.ServerName && !exchange.IsTrusted
        && table.Certificates.Find(exchange.Host)?.Pem.Chain != presented.Pem.Chain;

    private static bool NeedsHttps(Exchange exchange, ServedRoute route) => !exchange.IsHttps && route.Spec.Schemes == RouteSchemes.Https;

    /// <summary>The cheap checks come first, and no password is asked for before the redirect to HTTPS.</summary>
    private Task GuardAsync(Exchange exchange, ServedRoute route)
    {
        foreach (var guard in exchange.Guards)
        {
            if (guard.IsWithheld)
                return exchange.RefuseAsync(503, "the route is not served, because its protection cannot be applied");
            if (guard.Allow?.Contains(exchange.Client) == false)
                return exchange.RefuseAsync(403, "the client's address is not allowed");
        }

        if (NeedsHttps(exchange, route) || exchange.Guards.Exists(guard => NeedsHttps(exchange, guard)))
            return RedirectToHttpsAsync(exchange);
        foreach (var guard in exchange.Guards)
        {
            if (guard.Spec.RateLimit is { } limit
                && rates.Take((guard.Counters, guard.Spec.Match), limit, exchange.Client, exchange.Began) is { Ticks: > 0 } wait)
                return ThrottleAsync(exchange, wait, "too many requests");
        }

        return AuthenticateAsync(exchange, route);
    }

    private async Task AuthenticateAsync(Exchange exchange, ServedRoute route)
    {
        foreach (var users in exchange.Guards.Select(guard => guard.Users).OfType<BasicUsers>())
        {
            var result = await logins.CheckAsync(users, exchange.Http.Request.Headers.Authorization, exchange.Client);
            if (result == LoginResult.Accepted)
                continue;
            if (result == LoginResult.Refused)
                exchange.Http.Response.Headers.WWWAuthenticate = users.Challenge;
            await (result == LoginResult.Refused
                ? exchange.RefuseAsync(401, "a valid user and password are required")
                : ThrottleAsync(exchange, TimeSpan.FromSeconds(1), "too many passwords wait for their check"));
            return;
        }

        var maxBody = exchange.Guards.Min(guard => guard.Spec.MaxBody) ?? long.MaxValue;
        await (exchange.Http.Request.ContentLength > maxBody
            ? exchange.RefuseAsync(413, RequestBody.TooLarge)
            : ServeAsync(exchange, route, maxBody));
    }

    private static Task ThrottleAsync(Exchange exchange, TimeSpan wait, string reason)
    {
        exchange.Http.Response.Headers.RetryAfter = Math.Ceiling(wait.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        return exchange.RefuseAsync(429, reason);
    }

    private Task ServeAsync(Exchange exchange, ServedRoute route, long maxBody)
    {
        if (route.Spec.Redirect is { } destination)
        {
            var isUrl = destination.Contains('/', StringComparison.Ordinal);
            return RedirectAsync(exchange, isUrl ? destination : Locate(exchange, destination));
        }

        if (HttpMethods.IsConnect(exchange.Http.Request.Method)
            && exchange.Http.Features.Get<IHttpExtendedConnectFeature>() is not { IsExtendedConnect: true, Protocol: "websocket" })
            return exchange.RefuseAsync(405, "CONNECT is only for WebSockets");
        exchange.ForwardedPath = exchange.Target.Path;
        foreach (var prefix in route.StripPrefixes)
        {
            if (!exchange.Target.Path.StartsWith(prefix, StringComparison.Ordinal))
                continue;
            if (RequestTarget.Strip(exchange.Target.Path, prefix) is not { } rest)
                return exchange.RefuseAsync(400, "the path has a dot segment after its prefix");
            (exchange.ForwardedPath, exchange.StrippedPrefix) = (rest, prefix);
            break;
        }

        return ForwardAsync(exchange, route, maxBody);
    }

    private async Task ForwardAsync(Exchange exchange, ServedRoute route, long maxBody)
    {
        if ((exchange.Failure = await forwarder.ForwardAsync(exchange, route, maxBody)) is not { } failure)
            return;
        exchange.Error = failure.Reason;
        if (exchange.Http.Response.HasStarted)
        {
            // The client must not take a part of the response for all of it. The forwarder has done this in most cases.
            if (exchange.Http.Features.Get<IHttpResetFeature>() is { } stream)
                stream.Reset(2); // INTERNAL_ERROR
            else
                exchange.Http.Abort();
            return;
        }

        exchange.Http.Response.Clear();
        await exchange.RefuseAsync(failure.Status, failure.Reason);
    }

    private Task RedirectToHttpsAsync(Exchange exchange) => RedirectAsync(exchange, Locate(exchange, exchange.Host, "https"));

    /// <summary>The request's URL on a host. Behind a load balancer the proxy's ports are not those of the clients.</summary>
    private string Locate(Exchange exchange, string host, string? scheme = null)
    {
        scheme ??= exchange.Scheme;
        var (port, usual) = scheme == "https" ? (table.Settings.HttpsPort, 443) : (table.Settings.HttpPort, 80);
        var suffix = port == usual || exchange.IsTrusted || exchange.Connection.HasProxyHeader ? "" : $":{port}";
        return $"{scheme}://{host}{suffix}{exchange.Target.Path}{exchange.Target.Query}";
    }

    /// <summary>After 301 a client may change the method to GET, and some old ones do not know 308.</summary>
    private static Task RedirectAsync(Exchange exchange, string location)
    {
        exchange.Http.Response.Headers.Location = location;
        return exchange.RespondAsync(exchange.Http.Request.Method is "GET" or "HEAD" ? 301 : 308, "");
    }
}
