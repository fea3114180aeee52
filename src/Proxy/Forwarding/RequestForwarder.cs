using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>Sends a request to a task of a service, and to another one if that is safe.</summary>
internal sealed class RequestForwarder(ProxyOptions options, MonotonicClock clock)
{
    /// <summary>A client that leaves sooner, while no task accepts its request, may have left anyway.</summary>
    private static readonly TimeSpan MinOutageWait = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the failure for which the client still needs a response, or the end of one.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<ForwardFailure?> ForwardAsync(Exchange exchange, ServiceCall call)
    {
        var (http, balancer, failed) = (exchange.Http, call.Balancer, exchange.FailedTargets);
        if (!balancer.TryEnter(options.MaxServiceRequests))
            return ForwardFailure.Overloaded;
        try
        {
            var (began, wasRepeated, silence) = (clock.Now, false, ChooseSilence(call.Request));
            var maxWait = balancer.ScalesToZero ? options.StartWait : options.BackendWait;
            var sticky = exchange.Connection.Logins?.FindTask(balancer)?.StickyValue ?? call.Sticky;
            ForwardFailure? failure = null;
            for (var now = began; !http.RequestAborted.IsCancellationRequested; now = clock.Now)
            {
                if (balancer.Acquire(call.Request.Route, sticky, failed, now) is not { } target)
                {
                    // A task that has only closed a connection is asked again at once.
                    var mustWait = failed.Count == 0 || failure?.Kind == FailureKind.Unreachable;
                    failed.Clear();
                    if (mustWait && (now - began >= maxWait || !await balancer.WaitAsync(now, clock.Time)))
                        return failure ?? ForwardFailure.OfOutage(balancer, call.Request.Route);
                    continue;
                }

                exchange.Backend = call.Target = target;
                ForwardAttempt? attempt = null;
                try
                {
                    var own = LoginConnections.FindPool(exchange.Connection, call.Request, target);
                    attempt = new(exchange, call, await target.Connector.OpenAsync(call.Request, own, clock), silence, options);
                    failure = Excuse(await attempt.RunAsync(), call.Request, attempt.Status);
                }
                catch (ConnectFailedException refused)
                {
                    failure = ForwardFailure.BeforeResponse(refused);
                }
                finally
                {
                    target.Backend.Leave();
                }

                Count(target, failure, attempt?.Status ?? 0);
                if (failure is null || attempt?.Status > 0 || call.Body?.CanReplay == false)
                    return failure;
                var wasSent = failure.Kind != FailureKind.Unreachable;

                // A request that kills tasks must not kill them all (RFC 9110, section 9.2.2).
                if (wasSent ? wasRepeated || !MayRepeat(failure, call.Request) : clock.Now - began >= maxWait)
                    return failure;
                wasRepeated |= wasSent;
                failed.Add(target);
                http.Response.Clear();
            }

            var isOutage = clock.Now - began >= MinOutageWait && !balancer.ScalesToZero;
            return isOutage ? exchange.DescribeAbort() with { HasWaitedInVain = true } : exchange.DescribeAbort();
        }
        finally
        {
            failed.Clear();
            balancer.Leave();
        }
    }

    /// <summary>A route's timeout never shortens that of a stream. A response of server-sent events is one too.</summary>
    private TimeSpan ChooseSilence(TaskRequest request)
    {
        var silence = request.Route.Timeout switch { null => options.IdleTimeout, { Ticks: 0 } => TimeSpan.MaxValue, var own => own.Value };
        var isStream = request.Upgrade is not null
            || request.Headers.ContentType.ToString().StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
            || request.Headers.Accept.ToString().Contains("text/event-stream", StringComparison.Ordinal);
        return isStream && silence < options.StreamTimeout ? options.StreamTimeout : silence;
    }

    /// <summary>Counts the end of an attempt for the target's health and for a canary.</summary>
    private void Count(BackendTarget target, ForwardFailure? failure, int status)
    {
        if (failure is { Kind: not (FailureKind.Client or FailureKind.Refused), IsExcused: false })
        {
            target.Health.ReportFailure(failure, clock.Now);
            target.Backend.CountAttempt(isError: true);
        }
        else if (status > 0)
        {
            target.Health.ReportResponse();
            target.Backend.CountAttempt(status is >= 500 and not (501 or 505)); // these two are about the request
        }
    }

    private static bool MayRepeat(ForwardFailure failure, TaskRequest request) =>
        failure.Kind == FailureKind.Refused || (failure.Kind == FailureKind.Dropped && request.IsIdempotent);

    /// <summary>A task need not speak a protocol that only the client has asked for.</summary>
    private static ForwardFailure? Excuse(ForwardFailure? failure, TaskRequest request, int status) =>
        failure is { Kind: FailureKind.Dropped or FailureKind.Broken } && status == 0
        && (request.Upgrade is not null || (request.Route.Protocol == BackendProtocol.Http && request.IsGrpc))
            ? failure with { IsExcused = true }
            : failure;
}
