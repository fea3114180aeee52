using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Responses;
using Orchestrator.Proxy.Routing;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy;

/// <summary>One request and its response. Kestrel keeps the object for the next request of its connection or stream.</summary>
internal sealed class Exchange
{
    private readonly DefaultHttpContext http;

    // HttpContext looks its features up again for each request, and checks them at each use. Those that every request needs are kept here.
    private readonly IHttpRequestFeature request;
    private readonly IHttpRequestBodyDetectionFeature bodyDetection;

    internal Exchange(IFeatureCollection features, MonotonicClock clock, CompressionBudget compressors)
    {
        (http, Clock) = (new(features), clock);
        request = features.GetRequiredFeature<IHttpRequestFeature>();
        bodyDetection = features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>();
        (Headers, Connection) = (request.Headers, features.GetRequiredFeature<ClientConnection>());
        Client = Connection.Peer;
        Writer = new(this, compressors);
    }

    internal HttpContext Http => http;

    internal ClientConnection Connection { get; }

    internal MonotonicClock Clock { get; }

    internal ResponseWriter Writer { get; }

    internal TimeSpan Began { get; private set; }

    /// <summary>The time of the response's headers.</summary>
    internal TimeSpan? Responded { get; private set; }

    internal bool HasResponse => Responded is not null;

    /// <summary>Whether the peer is a trusted load balancer. The client and the scheme are then those that it names.</summary>
    internal bool IsTrusted { get; set; }

    internal IPAddress Client { get; set; }

    internal string ClientText { get; set; } = "";

    /// <summary>The client, and the load balancers after it.</summary>
    internal string ForwardedFor { get; set; } = "";

    internal bool IsHttps { get; set; }

    internal string Scheme => IsHttps ? "https" : "http";

    /// <summary>In the form of a route's host.</summary>
    internal string Host { get; set; } = "";

    /// <summary>The request's headers.</summary>
    internal IHeaderDictionary Headers { get; private set; }

    internal string ClientMethod { get; private set; } = "";

    /// <summary>The method that a task gets.</summary>
    internal string Method => IsWebSocketConnect ? HttpMethods.Get : ClientMethod;

    /// <summary>The request opens a WebSocket in a stream of HTTP/2 (RFC 8441).</summary>
    internal bool IsWebSocketConnect { get; private set; }

    internal string Protocol => request.Protocol;

    internal string RawTarget => request.RawTarget;

    internal bool CanHaveBody => bodyDetection.CanHaveBody;

    internal RequestTarget Target { get; set; }

    internal string Url => $"{Scheme}://{Headers.Host}{Target.Path}{Target.Query}";

    /// <summary>The client asks for a page.</summary>
    internal bool IsFromBrowser => HopByHop.Lists(Headers.Accept.ToString(), "text/html");

    internal ServedRoute? Route { get; private set; }

    /// <summary>The client's <c>Origin</c>, before the route has changed the headers.</summary>
    internal string Origin { get; private set; } = "";

    /// <summary>The same for <c>Accept-Encoding</c>.</summary>
    internal string AcceptedCodings { get; private set; } = "";

    /// <summary>The cookies that forward authentication has set for the client.</summary>
    internal StringValues Cookies { get; set; }

    /// <summary>The status of a response that was dropped, because the route's error service has the page for it.</summary>
    internal int? ReplacedStatus { get; set; }

    /// <summary>The name that the client has sent for a route's password.</summary>
    internal string? User { get; set; }

    /// <summary>The bytes of the response's body.</summary>
    internal long SentBytes { get; set; }

    /// <summary>The routes whose checks the request has to pass.</summary>
    internal List<ServedRoute> Guards { get; } = [];

    /// <summary>The target of the last attempt.</summary>
    internal BackendTarget? Backend { get; set; }

    internal List<BackendTarget> FailedTargets { get; } = [];

    internal ForwardFailure? Failure { get; private set; }

    /// <summary>The reason of a refusal or failure, or what was not passed on, for the access log.</summary>
    internal string? Error { get; set; }

    internal void Begin(IFeatureCollection features)
    {
        http.Initialize(features);
        (Began, Responded, Headers, ClientMethod) = (Clock.Now, null, request.Headers, request.Method);
        IsWebSocketConnect = HttpMethods.IsConnect(ClientMethod)
            && features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true, Protocol: "websocket" };
        (Client, ClientText, ForwardedFor, IsHttps) = (Connection.Peer, Connection.PeerText, Connection.PeerText, Connection.IsTls);
    }

    /// <summary>Drops the references to the table, which an idle connection would otherwise keep alive.</summary>
    internal void End()
    {
        http.Uninitialize();
        (Target, Route, Backend, Failure, Error) = (default, null, null, null, null);
        (Cookies, User, SentBytes, ReplacedStatus) = (default, null, 0, null);
        Guards.Clear();
    }

    /// <summary>Makes the route the request's, and removes the headers that only its forward authentication may set.</summary>
    internal void Accept(ServedRoute route)
    {
        (Route, Origin, AcceptedCodings) = (route, Headers.Origin.ToString(), Headers.AcceptEncoding.ToString());
        if (route.IsGuarded)
            Guards.Add(route);
        if (route.Identity is not null)
            RemoveIdentity(Headers, route.Identity);
    }

    /// <summary>Adds the headers that every response of the route has, be it the task's or the proxy's own.</summary>
    internal void BeginResponse()
    {
        Responded = Clock.Now;
        if (Connection.IsRetiring && http.Response.StatusCode != StatusCodes.Status101SwitchingProtocols)
            CloseAfterResponse();
        if (Route is null)
            return;
        var headers = http.Response.Headers;
        if (Cookies.Count > 0)
            headers.SetCookie = StringValues.Concat(Cookies, headers.SetCookie);
        Route.Cors?.Apply(Origin, headers);
        RequestHeaders.Set(headers, Route.Spec.ResponseHeaders);
    }

    internal void CloseAfterResponse()
    {
        if (!HttpProtocol.IsHttp2(Protocol))
            http.Response.Headers.Connection = "close";
    }

    /// <summary>The end of a request whose connection or stream was closed, by the client or by the proxy.</summary>
    internal ForwardFailure DescribeAbort() =>
        Connection.AbortReason is { } reason ? ForwardFailure.ClientLeft with { Reason = reason } : ForwardFailure.ClientLeft;

    /// <summary>Responds with the failure, or cuts the response that has begun, so that the client does not take a part for all.</summary>
    internal Task FailAsync(ForwardFailure failure)
    {
        (Failure, Error) = (failure, failure.Reason);
        if (!http.Response.HasStarted)
        {
            http.Response.Clear();
            return RefuseAsync(failure.Status, failure.Reason);
        }

        if (http.Features.Get<IHttpResetFeature>() is { } stream)
            stream.Reset(2); // INTERNAL_ERROR
        else
            http.Abort();
        return Task.CompletedTask;
    }

    /// <summary>Responds with an error. The reason has nothing that the client sent.</summary>
    internal Task RefuseAsync(int status, string reason) => RefuseAsync(status, reason, ErrorPages.Find(status));

    internal Task RefuseForMaintenanceAsync()
    {
        http.Response.Headers.RetryAfter = "60";
        return RefuseAsync(503, "the site is down for maintenance", ErrorPages.Maintenance);
    }

    /// <summary>After 301 or 302 a client may change the method to GET, and some old ones do not know 308.</summary>
    internal Task RedirectAsync(string location, bool isPermanent)
    {
        http.Response.Headers.Location = location;
        var (permanent, temporary) = ClientMethod is "GET" or "HEAD" ? (301, 302) : (308, 307);
        return RespondAsync(isPermanent ? permanent : temporary, "");
    }

    internal Task RespondAsync(int status, string text, string type = "text/plain; charset=utf-8")
    {
        var (response, body) = (http.Response, Encoding.UTF8.GetBytes(text));
        (response.StatusCode, response.ContentType, response.ContentLength, SentBytes) = (status, type, body.Length, body.Length);
        BeginResponse();
        if (status >= 500)
            response.Headers.CacheControl = "no-store";
        return response.Body.WriteAsync(body, CancellationToken.None).AsTask();
    }

    private static void RemoveIdentity(IHeaderDictionary headers, HeaderNameSet names) =>
        RequestHeaders.Remove(headers, (name, _) => names.Includes(name) && !ForwardAuth.IsReserved(name));

    /// <param name="page">For a browser, in place of the reason.</param>
    private Task RefuseAsync(int status, string reason, PageText? page)
    {
        Error = reason;
        return page is not null && IsFromBrowser
            ? RespondAsync(status, ErrorPages.Render(Route?.ErrorPage, status, page), "text/html; charset=utf-8")
            : RespondAsync(status, reason + "\n");
    }
}
