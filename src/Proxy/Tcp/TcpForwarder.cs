using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Routing;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Tcp;

/// <summary>
/// Connects the client of a TCP route to a task. The connection counts as one request in flight until it ends: for balancing, for drains,
/// for autoscaling and for the limits.
/// </summary>
internal sealed class TcpForwarder(ProxyParts parts, ProxyOptions options)
{
    /// <summary>For the access log.</summary>
    internal const string Scheme = "tls";

    private const string Protocol = "TCP";

    private readonly MonotonicClock clock = parts.Clock;

    /// <summary>The route counts the connection when it has a task, and the access log gets it when it has ended.</summary>
    internal async Task ServeAsync(ClientConnection client, ServedRoute route, ClientTls tls)
    {
        var (began, balancer, relay) = (clock.Now, route.Balancer, new TcpRelay(client, tls));
        BackendTarget? target = null;
        var failure = TcpAdmission.CheckNew(client, route, parts.Table)
            ?? (balancer.TryEnter(options.MaxServiceRequests) ? null : ForwardFailure.Overloaded);
        if (failure is null)
        {
            client.BeginRequest();
            try
            {
                (target, failure) = await ConnectAsync(client, route);
                if (failure is null)
                    await RelayAsync(target!);
            }
            finally
            {
                balancer.Leave();
                client.EndRequest(isCancelled: false);
            }
        }

        if (failure is not null)
            route.Counters.Add(failure.Status, failure.IsRouteError, clock.Now - began);
        parts.AccessLog.Add(new(
            clock.Time.GetUtcNow(), clock.Now - began, failure?.Status ?? 200, client.PeerText, Protocol, Scheme,
            AccessLog.Shorten(client.ServerName!), FormattableString.Invariant($":{client.LocalPort}"), Protocol, balancer.ServiceName,
            target?.Name, client.AbortReason ?? failure?.Reason)
        {
            Bytes = relay.SentBytes,
        });

        async Task RelayAsync(BackendTarget connected)
        {
            try
            {
                using var task = client.TaskSocket!;
                route.Counters.Add(200, isBroken: false, clock.Now - began);
                await relay.RunAsync(task, options.HalfCloseTimeout, clock.Time);
            }
            finally
            {
                connected.Backend.Leave();
            }
        }
    }

    /// <summary>
    /// Tries the tasks in turn, and waits for one as a request does. Without a failure, the client has its
    /// <see cref="ClientConnection.TaskSocket"/>, and is counted in at the target's backend.
    /// </summary>
    private async Task<(BackendTarget? Last, ForwardFailure? Failure)> ConnectAsync(ClientConnection client, ServedRoute route)
    {
        var (balancer, began, failed) = (route.Balancer, clock.Now, new List<BackendTarget>());
        var maxWait = balancer.ScalesToZero ? options.StartWait : options.BackendWait;
        (BackendTarget? Last, ForwardFailure? Failure) result = default;
        for (var now = began; now - began < maxWait && client.AbortReason is null; now = clock.Now)
        {
            if (balancer.Acquire(route.Spec, sticky: null, failed, now) is { } target)
            {
                result = (target, await TryAsync(client, target));
                if (result.Failure is null)
                {
                    balancer.ReportResponse();
                    return result;
                }

                failed.Add(target);
                continue;
            }

            failed.Clear();
            if (!await balancer.WaitAsync(now, clock.Time))
                break;
        }

        return (result.Last, result.Failure ?? ForwardFailure.OfOutage(balancer, route.Spec));
    }

    /// <summary>The proxy does not know the protocol, so an accepted connection is its only sign of a task's health.</summary>
    private async Task<ForwardFailure?> TryAsync(ClientConnection client, BackendTarget target)
    {
        try
        {
            client.TaskSocket = await target.Connector.OpenTcpAsync(clock.Time);
            target.Health.ReportResponse();
            target.Backend.CountAttempt(isError: false);
            return null;
        }
        catch (ConnectFailedException refused)
        {
            var failure = ForwardFailure.BeforeResponse(refused);
            target.Health.ReportFailure(failure, clock.Now);
            target.Backend.CountAttempt(isError: true);
            target.Backend.Leave();
            return failure;
        }
    }
}
