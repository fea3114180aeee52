using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Responses;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Guards;

/// <summary>Asks a service whether a request may pass, with the headers that Traefik and Caddy send for that.</summary>
internal sealed class ForwardAuth
{
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Some servers would take them for the request's address.</summary>
    private static readonly HeaderNameSet Omitted = new(["X-Original-*", "X-Rewrite-Url", "X-Forwarded-Method", "X-Forwarded-Uri"]);

    private readonly ForwardAuthConfig config;
    private readonly HeaderNameSet granted;
    private readonly HttpRoute server;
    private readonly string path;
    private readonly string query;

    internal ForwardAuth(ForwardAuthConfig config)
    {
        (this.config, granted) = (config, new(config.Headers));
        server = new() { Port = config.Port, Protocol = config.Protocol, Timeout = Timeout };
        (path, query) = config.Path?.Split('?', 2) is [var before, var after] ? (before, $"?{after}") : (config.Path ?? "/", "");
    }

    internal ServiceId Service => new(config.Service);

    /// <summary>Whether the header stays in a request although a prefix of granted headers matches it.</summary>
    internal static bool IsReserved(string name) => ForwardedHeaders.IsOwn(name) || IsFraming(name);

    /// <summary>The request has passed if the call does not fail, and no response is sent or replaced.</summary>
    internal ServiceCall Ask(Exchange exchange, BackendBalancer balancer)
    {
        var request = exchange.Http.Request;
        var headers = RequestHeaders.CopyWithoutBody(request.Headers);
        RequestHeaders.Remove(headers, (name, _) => Omitted.Includes(name));

        // oauth2-proxy takes a request whose two hosts are equal for one to itself.
        headers["Host"] = config.Host ?? request.Headers.Host;

        // A load balancer may have passed on the client's X-Forwarded-Host, and the server's rules must see the host of the route.
        headers["X-Forwarded-Host"] = request.Headers.Host;
        headers["X-Forwarded-Method"] = exchange.Method;
        headers["X-Forwarded-Uri"] = exchange.Target.Path + exchange.Target.Query;
        return new(balancer, new(server, HttpMethods.Get, path, query, headers)) { Admit = response => Admit(exchange, response) };
    }

    /// <summary>Returns the login URL for a browser's GET or HEAD. Returns null for other requests, or if the route has none.</summary>
    internal string? FindLogin(Exchange exchange)
    {
        if (config.Login is not { } login || !exchange.IsFromBrowser || exchange.Method is not ("GET" or "HEAD"))
            return null;
        var back = Uri.EscapeDataString(exchange.Url);
        if (login.Contains("{url}", StringComparison.Ordinal))
            return login.Replace("{url}", back, StringComparison.Ordinal);
        return $"{login}{(login.Contains('?', StringComparison.Ordinal) ? '&' : '?')}rd={back}";
    }

    private bool Admit(Exchange exchange, HttpResponse response)
    {
        if (response.StatusCode is < 200 or > 299)
        {
            exchange.Error = "the forward authentication has not admitted the request";
            if (response.StatusCode == StatusCodes.Status401Unauthorized && FindLogin(exchange) is not null)
                exchange.ReplacedStatus = response.StatusCode;
            return exchange.ReplacedStatus is not null
                || (exchange.Route!.Spec.ErrorService is { CoversLogin: true } && ErrorServiceCall.Takes(exchange, response.StatusCode));
        }

        var headers = exchange.Http.Request.Headers;
        RequestHeaders.Remove(headers, (name, _) => granted.Includes(name) && !IsReserved(name));
        foreach (var (name, values) in response.Headers)
        {
            if (granted.Includes(name) && !IsFraming(name))
                headers[name] = values;
        }

        foreach (var cookie in response.Headers.SetCookie)
        {
            if (config.Cookies.Contains(cookie!.Split('=', 2)[0].Trim(), StringComparer.Ordinal))
                exchange.Cookies = StringValues.Concat(exchange.Cookies, cookie);
        }

        response.Clear();
        return true;
    }

    private static bool IsFraming(string name) =>
        HopByHop.Includes(name) || HopByHop.Is(name, "Content-Length") || HopByHop.Is(name, "Host");
}
