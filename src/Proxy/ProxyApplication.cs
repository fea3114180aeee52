using Orchestrator.Proxy.Responses;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Telemetry;

namespace Orchestrator.Proxy;

/// <summary>Kestrel's entry for requests. It counts and logs each one after its response has ended.</summary>
internal sealed class ProxyApplication(RequestHandler handler, AccessLog log, MonotonicClock clock, CompressionBudget compressors)
    : IHttpApplication<Exchange>
{
    public Exchange CreateContext(IFeatureCollection contextFeatures)
    {
        var exchange = contextFeatures is IHostContextContainer<Exchange> container
            ? container.HostContext ??= new(contextFeatures, clock, compressors)
            : new(contextFeatures, clock, compressors);
        exchange.Begin(contextFeatures);
        exchange.Connection.BeginRequest();
        return exchange;
    }

    public Task ProcessRequestAsync(Exchange context) => handler.HandleAsync(context);

    public void DisposeContext(Exchange context, Exception? exception)
    {
        var (now, headers, status) = (clock.Now, context.Headers, context.Http.Response.StatusCode);
        var isBroken = exception is not null || context.Failure is { IsRouteError: true };
        context.Route?.Counters.Add(status, isBroken, (context.Responded ?? now) - context.Began);
        if (context.Failure is { HasWaitedInVain: true })
            context.Route?.Counters.AddClientTimeout();
        var path = context.Target.Path ?? context.RawTarget.Split('?')[0];
        log.Add(new(
            clock.Time.GetUtcNow(), now - context.Began, status, context.ClientText, AccessLog.Shorten(context.ClientMethod),
            context.Scheme, AccessLog.Shorten(context.Host), AccessLog.Shorten(path), context.Protocol, context.Route?.Balancer.ServiceName,
            context.Backend?.Name, exception is null ? context.Error : "the proxy has failed: see its log")
        {
            Bytes = context.SentBytes, User = context.User, Referer = headers.Referer, UserAgent = headers.UserAgent,
        });

        // Kestrel offers the trailers only after the end of the body, so their presence shows that the next byte begins a request.
        if (context.Connection.Http1 is { } transport
            && (!context.CanHaveBody || context.Http.Features.GetRequiredFeature<IHttpRequestTrailersFeature>().Available))
            transport.ExpectRequest();
        var isCancelled = context.Failure is { HasWaitedInVain: false } && status == ForwardFailure.ClientLeft.Status;
        context.Connection.EndRequest(isCancelled);
        context.End();
    }
}
