using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Routing;

namespace Orchestrator.Proxy;

/// <summary>One request and its response. Kestrel keeps the object for the next request of its connection or stream.</summary>
internal sealed class Exchange
{
    private readonly DefaultHttpContext http;
    private readonly MonotonicClock clock;

    internal Exchange(IFeatureCollection features, MonotonicClock clock)
    {
        (http, this.clock) = (new(features), clock);
        Connection = features.GetRequiredFeature<ClientConnection>();
        Client = Connection.Peer;
        Transformer = new(this);
    }

    internal HttpContext Http => http;

    internal ClientConnection Connection { get; }

    internal ExchangeTransformer Transformer { get; }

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

    internal RequestTarget Target { get; set; }

    internal ServedRoute? Route { get; set; }

    /// <summary>The routes whose checks the request has to pass.</summary>
    internal List<ServedRoute> Guards { get; } = [];

    internal string ForwardedPath { get; set; } = "";

    internal string? StrippedPrefix { get; set; }

    /// <summary>The value of the client's sticky cookie.</summary>
    internal string? Sticky { get; set; }

    /// <summary>The target of the last attempt.</summary>
    internal BackendTarget? Backend { get; set; }

    internal List<BackendTarget> FailedTargets { get; } = [];

    internal ForwardFailure? Failure { get; set; }

    /// <summary>The reason of a refusal or failure, for the access log.</summary>
    internal string? Error { get; set; }

    internal void Begin(IFeatureCollection features)
    {
        http.Initialize(features);
        (Began, Responded) = (clock.Now, null);
        (Client, ClientText, ForwardedFor, IsHttps) = (Connection.Peer, Connection.PeerText, Connection.PeerText, Connection.IsTls);
    }

    /// <summary>Drops the references to the table, which an idle connection would otherwise keep alive.</summary>
    internal void End()
    {
        http.Uninitialize();
        (Target, Route, StrippedPrefix, Backend, Failure, Error) = (default, null, null, null, null, null);
        Guards.Clear();
        FailedTargets.Clear();
    }

    /// <summary>Adds the headers that every response of the route has, be it the task's or the proxy's own.</summary>
    internal void BeginResponse()
    {
        Responded = clock.Now;
        if (Connection.IsRetiring && http.Response.StatusCode != StatusCodes.Status101SwitchingProtocols)
            CloseAfterResponse();
        if (Route?.Spec.ResponseHeaders is not { Count: > 0 } configured)
            return;
        foreach (var (name, value) in configured)
        {
            if (value.Length == 0)
                http.Response.Headers.Remove(name);
            else
                http.Response.Headers[name] = value;
        }
    }

    internal void CloseAfterResponse()
    {
        if (!HttpProtocol.IsHttp2(http.Request.Protocol))
            http.Response.Headers.Connection = "close";
    }

    /// <summary>Responds with an error. The reason has nothing that the client sent.</summary>
    internal Task RefuseAsync(int status, string reason)
    {
        Error = reason;
        return RespondAsync(status, reason + "\n");
    }

    internal Task RespondAsync(int status, string text)
    {
        var (response, body) = (http.Response, Encoding.UTF8.GetBytes(text));
        (response.StatusCode, response.ContentType, response.ContentLength) = (status, "text/plain; charset=utf-8", body.Length);
        BeginResponse();
        return response.Body.WriteAsync(body, CancellationToken.None).AsTask();
    }
}
