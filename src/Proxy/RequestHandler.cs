using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Responses;
using Orchestrator.Proxy.Routing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy;

/// <summary>The steps of a request: find its route, pass the route's checks, and redirect or forward it.</summary>
internal sealed class RequestHandler(ServedTable table, RequestForwarder forwarder, TimeProvider time)
{
    private const string ChallengePath = "/.well-known/acme-challenge/";
    private const string InvalidPath = "the path is invalid, or hides a dot segment";

    private readonly RouteGuards guards = new(table.Backends, forwarder, time);
    private readonly ErrorServiceCall errors = new(table.Backends, forwarder);

    internal Task HandleAsync(Exchange exchange)
    {
        var (request, settings) = (exchange.Http.Request, table.Settings);
        exchange.IsTrusted = settings.Trusted.Contains(exchange.Connection.Peer);
        if (exchange.IsTrusted)
            ForwardedHeaders.Read(exchange, settings.Trusted);
        exchange.Host = NormalizeHost(exchange.Headers.Host.ToString());
        if (FindFramingError(exchange) is { } error)
        {
            exchange.CloseAfterResponse();
            return exchange.RefuseAsync(400, error);
        }

        // RFC 9110, section 9.3.7: it asks about the server itself, as the health checks of load balancers do.
        if (exchange.RawTarget == "*")
            return RespondToCheckAsync(exchange, "");
        var parsed = RequestTarget.Parse(exchange.RawTarget)
            ?? (table.Routes.TakesAnyPath(exchange.Host) ? RequestTarget.ParseVerbatim(exchange.RawTarget) : null);
        if (parsed is not { } target)
            return exchange.RefuseAsync(400, InvalidPath);
        exchange.Target = target;

        // Other tokens go to the route: its task may order certificates of its own.
        if (target.Path.StartsWith(ChallengePath, StringComparison.Ordinal)
            && table.State.FindKeyAuthorization(target.Path[ChallengePath.Length..]) is { } keyAuthorization)
            return exchange.RespondAsync(200, keyAuthorization);
        RequestHeaders.Prepare(exchange);
        var scheme = exchange.IsHttps ? RouteSchemes.Https : RouteSchemes.Http;
        if (table.Routes.Find(exchange.Host, target, scheme, request, exchange.Guards) is not { } route
            || (route.Spec.Schemes == RouteSchemes.Http && exchange.Connection.IsTls))
        {
            return target.Path == Readiness.Path
                ? RespondToCheckAsync(exchange, "ready\n")
                : exchange.RefuseAsync(404, "no route matches this host and path");
        }

        if (IsMisdirected(exchange))
            return exchange.RefuseAsync(421, "the connection was made for another host");
        exchange.Accept(route);
        return exchange.Guards.Count > 0 ? GuardAsync(exchange, route)
            : NeedsHttps(exchange, route) ? RedirectToHttpsAsync(exchange)
            : IsPreflight(exchange, route) ? route.Cors!.RespondToPreflightAsync(exchange)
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
    private static string? FindFramingError(Exchange exchange) =>
        exchange.Headers.TransferEncoding is not { Count: > 0 } coding ? null
        : exchange.Headers.ContentLength is not null || exchange.Headers.ContainsKey("X-Content-Length")
            ? "the request has both Content-Length and Transfer-Encoding"
        : !coding.ToString().Equals("chunked", StringComparison.OrdinalIgnoreCase) || HttpProtocol.IsHttp10(exchange.Protocol)
            ? "the only transfer coding is chunked, of HTTP/1.1"
        : null;

    /// <summary>
    /// A browser uses one connection for all hosts of its certificate (RFC 9113, section 9.1.1). Any other host needs its own handshake,
    /// and status 421 says so. A load balancer may use one server name for all hosts, or none.
    /// </summary>
    private bool IsMisdirected(Exchange exchange) =>
        exchange.Host != exchange.Connection.ServerName && exchange.Connection.Certificate is { IsDefault: false } presented
        && !exchange.IsTrusted && table.Certificates.Find(exchange.Host)?.Pem.Chain != presented.Pem.Chain;

    private static bool NeedsHttps(Exchange exchange, ServedRoute route) => !exchange.IsHttps && route.Spec.Schemes == RouteSchemes.Https;

    private static bool IsPreflight(Exchange exchange, ServedRoute route) =>
        route.Cors is not null && CorsPolicy.IsPreflight(exchange.Http.Request);

    private Task RespondToCheckAsync(Exchange exchange, string ready) =>
        table.Readiness.FindReason(time) is { } reason ? exchange.RefuseAsync(503, reason) : exchange.RespondAsync(200, ready);

    /// <summary>The cheap checks come first, and no password is asked for before the redirect to HTTPS.</summary>
    private Task GuardAsync(Exchange exchange, ServedRoute route)
    {
        if (RouteGuards.CheckAccess(exchange) is { } refusal)
            return refusal.SendAsync(exchange);
        if (NeedsHttps(exchange, route) || (!exchange.IsHttps && exchange.Guards.Exists(guard => guard.Spec.Schemes == RouteSchemes.Https)))
            return RedirectToHttpsAsync(exchange);
        if (MaintenanceGuard.FindClosed(exchange) is { } closed)
            return MaintenanceGuard.RespondAsync(exchange, closed);
        if (guards.CheckRates(exchange) is { } throttled)
            return throttled.SendAsync(exchange);
        return IsPreflight(exchange, route) ? route.Cors!.RespondToPreflightAsync(exchange) : AuthenticateAsync(exchange, route);
    }

    private async Task AuthenticateAsync(Exchange exchange, ServedRoute route)
    {
        if (!await guards.AuthenticateAsync(exchange))
            return;
        var maxBody = exchange.Guards.Min(guard => guard.Spec.MaxBody) ?? long.MaxValue;
        await (exchange.Http.Request.ContentLength > maxBody
            ? exchange.RefuseAsync(413, RequestBody.TooLarge)
            : ServeAsync(exchange, route, maxBody));
    }

    private Task ServeAsync(Exchange exchange, ServedRoute route, long maxBody)
    {
        var (http, headers, target) = (exchange.Http, exchange.Headers, exchange.Target);
        if (route.Spec.RedirectRules.Count > 0 && route.Rewriter!.FindRedirect(exchange.Url, out var isPermanent) is { } location)
            return exchange.RedirectAsync(location, isPermanent);
        if (route.Spec.Redirect is { } destination)
        {
            return exchange.RedirectAsync(
                destination.Contains('/', StringComparison.Ordinal) ? destination : Locate(exchange, destination),
                isPermanent: !route.Spec.HasTemporaryRedirect);
        }

        if (HttpMethods.IsConnect(exchange.Method))
            return exchange.RefuseAsync(405, "CONNECT is only for WebSockets");
        var query = target.Query;
        if ((route.Spec.RawPath ? FindRawPath(exchange) : Rewrite(exchange, route, ref query)) is not { } path)
            return exchange.RefuseAsync(400, route.Spec.RawPath ? InvalidPath : "the path has a dot segment after its prefix");
        RequestHeaders.Set(headers, route.Spec.RequestHeaders);
        if (route.Spec.Compress)
            ResponseCompression.PrepareRequest(headers, exchange.AcceptedCodings);
        var hasBody = exchange.CanHaveBody && !exchange.IsWebSocketConnect && headers.ContentLength != 0
            && (exchange.Connection.Http1 is null || headers.ContentLength is not null || headers.TransferEncoding.Count > 0);
        var request = new Upstream.TaskRequest(route.Spec, exchange.Method, path, query, headers)
        {
            HasBody = hasBody, Upgrade = RequestHeaders.FindUpgrade(exchange),
        };
        return ForwardAsync(exchange, new(route.Balancer, request)
        {
            Body = hasBody ? new(http.Request.BodyReader, maxBody) : null,
            Admit = route.Spec.ErrorService is null ? null : response => ErrorServiceCall.Takes(exchange, response.StatusCode),
            Sticky = route.Spec.StickyCookie is { } cookie ? http.Request.Cookies[cookie] : null,
        });
    }

    /// <summary>With a dot segment the routes have seen another path than a task may, so that needs a host without other routes.</summary>
    private string? FindRawPath(Exchange exchange) =>
        RequestTarget.ParseVerbatim(exchange.RawTarget)?.Path is { } raw
        && (!RequestTarget.HasDotSegment(raw) || table.Routes.TakesAnyPath(exchange.Host))
            ? raw
            : null;

    private static string? Rewrite(Exchange exchange, ServedRoute route, ref string query)
    {
        if (route.Rewriter is null)
            return exchange.Target.Path;
        var path = route.Rewriter.Rewrite(exchange.Target.Path, route.Path, out var prefix, ref query);
        var headers = exchange.Headers;
        if (prefix is not null)
            headers["X-Forwarded-Prefix"] = prefix;
        if (route.Spec.Rewrites.Count > 0)
            headers["X-Replaced-Path"] = exchange.Target.Path;
        return path;
    }

    private async Task ForwardAsync(Exchange exchange, ServiceCall call)
    {
        var failure = await forwarder.ForwardAsync(exchange, call);
        if (exchange.Route!.Spec.ErrorService is not null && await errors.TryRespondAsync(exchange, failure))
            return;
        if (failure is not null)
            await exchange.FailAsync(failure);
    }

    private Task RedirectToHttpsAsync(Exchange exchange) =>
        exchange.RedirectAsync(Locate(exchange, exchange.Host, "https"), isPermanent: !exchange.Route!.Spec.HasTemporaryHttpsRedirect);

    /// <summary>The request's URL on a host. Behind a load balancer the proxy's ports are not those of the clients.</summary>
    private string Locate(Exchange exchange, string host, string? scheme = null)
    {
        scheme ??= exchange.Scheme;
        var (port, usual) = scheme == "https" ? (table.Settings.HttpsPort, 443) : (table.Settings.HttpPort, 80);
        var suffix = port == usual || exchange.IsTrusted || exchange.Connection.HasProxyHeader ? "" : $":{port}";
        var target = exchange.Route!.Spec.RawPath ? RequestTarget.ParseVerbatim(exchange.RawTarget)!.Value : exchange.Target;
        return $"{scheme}://{(host == exchange.Host ? HostNames.InUrl(host) : host)}{suffix}{target.Path}{target.Query}";
    }
}
