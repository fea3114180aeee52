using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Proxy.Routing;
using Orchestrator.Shared.Model.Routes;
using Yarp.ReverseProxy.Forwarder;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>Sends a request to a task of its route, and to another one if that is safe.</summary>
internal sealed class RequestForwarder(ProxyOptions options, MonotonicClock clock)
{
    /// <summary>
    /// The times that a request is sent again after a connection has ended. A request that kills tasks must not kill them all.
    /// </summary>
    internal const int MaxResends = 2;

    /// <summary>The idle time of WebSockets, gRPC calls and server-sent events.</summary>
    internal static readonly TimeSpan StreamIdleTimeout = TimeSpan.FromMinutes(60);

    private readonly IHttpForwarder forwarder = CreateForwarder();
    private readonly Versions requests = new(options.IdleTimeout);
    private readonly Versions streams = new(StreamIdleTimeout);

    /// <summary>Returns the failure for which the client still needs a response.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<ForwardFailure?> ForwardAsync(Exchange exchange, ServedRoute route, long maxBody)
    {
        if (!route.Balancer.TryEnter(options.MaxServiceRequests))
            return new(FailureKind.Broken, 503, "the service has too many requests in flight");
        try
        {
            var (http, config) = (exchange.Http, ChooseConfig(exchange, route.Spec));
            var body = WrapBody(http, maxBody);
            exchange.Sticky = route.Spec.StickyCookie is { } cookie ? http.Request.Cookies[cookie] : null;
            var (now, resends) = (exchange.Began, 0);
            for (ForwardFailure? failure = null; !http.RequestAborted.IsCancellationRequested; now = clock.Now)
            {
                if (route.Balancer.Acquire(route.Spec, exchange.Sticky, exchange.FailedTargets, now) is not { } target)
                {
                    // A task that has only closed a connection is asked again at once.
                    var mustWait = exchange.FailedTargets.Count == 0 || failure?.Kind == FailureKind.Unreachable;
                    exchange.FailedTargets.Clear();
                    if (mustWait && (now - exchange.Began >= MaxWait(route) || !await route.Balancer.WaitAsync(now, clock.Time)))
                        return failure ?? DescribeOutage(route);
                    continue;
                }

                (exchange.Backend, exchange.Failure) = (target, null);
                try
                {
                    var error = await forwarder.SendAsync(http, target.Origin, target.Client, config, exchange.Transformer);
                    failure = Judge(exchange, error);
                }
                finally
                {
                    target.Backend.Leave();
                }

                if (failure is null || exchange.HasResponse || !MayRepeat(failure, exchange, ref resends) || body?.TryRewind() == false)
                    return failure;
                exchange.FailedTargets.Add(target);
                http.Response.Clear();
            }

            return ForwardFailure.ClientLeft;
        }
        finally
        {
            route.Balancer.Leave();
        }
    }

    /// <summary>The forwarder's class is internal, so only a container can make one.</summary>
    private static IHttpForwarder CreateForwarder()
    {
        using var services = new ServiceCollection()
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>)).AddHttpForwarder().BuildServiceProvider();
        return services.GetRequiredService<IHttpForwarder>();
    }

    private static RequestBody? WrapBody(HttpContext http, long maxBody)
    {
        if (http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true })
            return (RequestBody)(http.Request.Body = new RequestBody(http.Request.Body, maxBody));

        // SocketsHttpHandler repeats a request without content by itself. With a length it has content, also over TLS.
        if (!IsIdempotent(http.Request.Method) && !HttpMethods.IsConnect(http.Request.Method))
            http.Request.ContentLength = 0;
        return null;
    }

    private ForwarderRequestConfig ChooseConfig(Exchange exchange, HttpRoute route)
    {
        var request = exchange.Http.Request;
        if (HttpMethods.IsConnect(request.Method)
            || request.Headers.Upgrade.ToString().Equals("websocket", StringComparison.OrdinalIgnoreCase))
            return streams.Http1;
        var isGrpc = request.ContentType is { } type && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase);
        var isStream = isGrpc || request.Headers.Accept.ToString().Contains("text/event-stream", StringComparison.Ordinal);
        var versions = isStream ? streams : requests;
        return route.Protocol switch
        {
            BackendProtocol.Https => versions.Negotiated,
            BackendProtocol.H2c => versions.Http2,
            _ => isGrpc && !request.ContentType!.Contains("grpc-web", StringComparison.OrdinalIgnoreCase) ? versions.Http2 : versions.Http1,
        };
    }

    /// <summary>Classifies the end of an attempt, and counts it for the target's health and for a canary.</summary>
    private ForwardFailure? Judge(Exchange exchange, ForwarderError error)
    {
        var (http, target) = (exchange.Http, exchange.Backend!);
        var failure = error != ForwarderError.None ? ForwardFailure.Classify(error, http.GetForwarderErrorFeature()?.Exception)
            : exchange.Failure is not null && http.RequestAborted.IsCancellationRequested ? ForwardFailure.ClientLeft
            : exchange.Failure;
        if (failure is null or { Kind: FailureKind.Client })
        {
            if (exchange.HasResponse)
            {
                target.Health.ReportResponse();
                target.Backend.CountAttempt(http.Response.StatusCode >= 500);
            }
        }
        else if (failure.Kind != FailureKind.Stale)
        {
            target.Health.ReportFailure(failure, clock.Now);
            target.Backend.CountAttempt(isError: true);
        }

        return failure;
    }

    private TimeSpan MaxWait(ServedRoute route) => route.Balancer.ScalesToZero ? options.StartWait : options.BackendWait;

    private bool MayRepeat(ForwardFailure failure, Exchange exchange, ref int resends) => failure.Kind switch
    {
        FailureKind.Unreachable => clock.Now - exchange.Began < MaxWait(exchange.Route!),
        FailureKind.Stale => resends++ < MaxResends,
        FailureKind.Dropped => IsIdempotent(exchange.Http.Request.Method) && resends++ < MaxResends,
        _ => false,
    };

    /// <summary>RFC 9110, section 9.2.2.</summary>
    private static bool IsIdempotent(string method) => method is "GET" or "HEAD" or "OPTIONS" or "PUT" or "DELETE" or "TRACE";

    private static ForwardFailure DescribeOutage(ServedRoute route) =>
        route.Balancer.Backends.Length == 0 ? new(FailureKind.Unreachable, 503, "the service has no running task")
        : route.Spec.Port is null && Array.TrueForAll(route.Balancer.Backends, backend => backend.Port is null)
            ? new(FailureKind.Unreachable, 503, "the port of the service's tasks is not known: name it in the route")
        : new(FailureKind.Unreachable, 502, "no task of the service accepts connections");

    /// <summary>The forwarder's settings for each protocol to a task.</summary>
    private sealed class Versions(TimeSpan idleTimeout)
    {
        internal ForwarderRequestConfig Http1 { get; } = new() { ActivityTimeout = idleTimeout, Version = HttpVersion.Version11 };

        internal ForwarderRequestConfig Negotiated { get; } = new() { ActivityTimeout = idleTimeout, Version = HttpVersion.Version20 };

        internal ForwarderRequestConfig Http2 { get; } =
            new() { ActivityTimeout = idleTimeout, Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
    }
}
