using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>The backends of one service: the choice among them, and the wait for one.</summary>
internal sealed class BackendBalancer(ServiceId serviceId)
{
    internal const int MaxWaiting = 4_096;

    /// <summary>A service that has been unavailable for this long is not restarting, so its requests fail at once.</summary>
    internal static readonly TimeSpan MaxOutage = TimeSpan.FromSeconds(60);

    private const long Available = -1;

    private volatile Members members = new([], [], [], null);
    private TaskCompletionSource? wakeUp;
    private long outageBegan = Available;
    private uint nextSplit;
    private uint nextStable;
    private uint nextCanary;
    private int requests;
    private int waiting;
    private long arrivals;
    private int isHoldSignalled;

    internal ServiceId ServiceId => serviceId;

    internal string ServiceName { get; set; } = "";

    /// <inheritdoc cref="ServiceRoutes.CountsRequests"/>
    internal bool CountsRequests { get; set; }

    /// <inheritdoc cref="ServiceRoutes.ScalesToZero"/>
    internal bool ScalesToZero { get; set; }

    /// <summary>Gets the service's id when a request begins to wait for its first task.</summary>
    internal Action<ServiceId>? OnHold { get; init; }

    internal TaskBackend[] Backends => members.All;

    internal void Replace(TaskBackend[] backends, int? canaryWeight)
    {
        members = canaryWeight is null
            ? new(backends, backends, [], null)
            : new(backends, Array.FindAll(backends, b => !b.IsCanary), Array.FindAll(backends, b => b.IsCanary), canaryWeight);
        Volatile.Write(ref isHoldSignalled, 0);
        if (backends.Length > 0)
            EndOutage();
    }

    /// <summary>Counts a request of the service in, unless it has too many.</summary>
    internal bool TryEnter(int maxRequests)
    {
        if (CountsRequests)
            Interlocked.Increment(ref arrivals);
        if (Interlocked.Increment(ref requests) <= maxRequests)
            return true;
        Leave();
        return false;
    }

    internal void Leave() => Interlocked.Decrement(ref requests);

    /// <summary>The requests since the last call; null if none has arrived and none is open. A WebSocket is an open request.</summary>
    internal RequestCount? TakeCount()
    {
        if (!CountsRequests)
            return null;
        Volatile.Write(ref isHoldSignalled, 0); // a signal may have been lost, so one in each interval is repeated
        var (isOpen, arrived) = (Volatile.Read(ref requests) > 0, Interlocked.Exchange(ref arrivals, 0));
        if (!isOpen)
            return arrived > 0 ? new(serviceId, arrived) : null;
        List<string> busy = [.. Backends.Where(backend => backend.InFlight > 0).Select(backend => backend.Address.ToString())];
        return new(serviceId, arrived) { BusyBackends = busy.Count > 0 ? busy : null };
    }

    /// <summary>Chooses a target, and counts the request in at its backend. Null: no target can be used now.</summary>
    /// <param name="sticky">The value of the client's cookie.</param>
    /// <param name="failed">The targets that have failed this request.</param>
    internal BackendTarget? Acquire(HttpRoute route, string? sticky, List<BackendTarget> failed, TimeSpan now)
    {
        while (true)
        {
            // A backend is removed after it has left the members, so the next turn does not find it again.
            var target = Choose(route, sticky, failed, now);
            if (target is null || target.Backend.TryEnter())
                return target;
        }
    }

    internal void EndOutage()
    {
        Volatile.Write(ref outageBegan, Available);
        Interlocked.Exchange(ref wakeUp, null)?.TrySetResult();
    }

    /// <summary>Notes that a target has responded. That costs nothing unless there was an outage.</summary>
    internal void ReportResponse()
    {
        if (Volatile.Read(ref outageBegan) != Available)
            EndOutage();
    }

    /// <summary>Waits for a change of the backends or for the next connect to them. False: the request should not wait.</summary>
    internal async Task<bool> WaitAsync(TimeSpan now, TimeProvider time)
    {
        if (ScalesToZero && Backends.Length == 0 && Interlocked.Exchange(ref isHoldSignalled, 1) == 0)
            OnHold?.Invoke(serviceId);

        // For a service that scales to zero, a long time without backends is no outage.
        var began = Interlocked.CompareExchange(ref outageBegan, now.Ticks, Available);
        if (!ScalesToZero && began != Available && now.Ticks - began > MaxOutage.Ticks)
            return false;
        try
        {
            if (Interlocked.Increment(ref waiting) > MaxWaiting)
                return false;

            // The first waiter owns the timer for all of them.
            var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var shared = Interlocked.CompareExchange(ref wakeUp, own, null);
            await using var timer = shared is null
                ? time.CreateTimer(
                    _ => Interlocked.Exchange(ref wakeUp, null)?.TrySetResult(), null, BackendHealth.RetryInterval,
                    Timeout.InfiniteTimeSpan)
                : null;
            await (shared ?? own).Task;
            return true;
        }
        finally
        {
            Interlocked.Decrement(ref waiting);
        }
    }

    private BackendTarget? Choose(HttpRoute route, string? sticky, List<BackendTarget> failed, TimeSpan now)
    {
        var (all, stable, canaries, weight) = members;
        if (sticky is not null && StickyCookie.Find(sticky, all)?.FindTarget(route) is { } kept && !failed.Contains(kept)
            && kept.Health.TryUse(now))
            return kept;

        // Of every 100 requests exactly the weight goes to the canaries, evenly spread. Each group stands in for the other.
        var isCanary = canaries.Length > 0 && (long)(Interlocked.Increment(ref nextSplit) % 100) * weight % 100 < weight;
        var chosen = isCanary ? Rotate(canaries, ref nextCanary) ?? Rotate(stable, ref nextStable)
            : Rotate(stable, ref nextStable) ?? Rotate(canaries, ref nextCanary);
        for (var i = 0; chosen is null && i < all.Length; i++)
        {
            var target = all[(nextStable + i) % all.Length].FindTarget(route);
            if (target is not null && !failed.Contains(target) && target.Health.TryUseAsLastResort(now))
                chosen = target;
        }

        return chosen;

        // Round robin, but the next backend is taken if it has fewer requests in flight. So a task that hangs collects few of them.
        BackendTarget? Rotate(TaskBackend[] group, ref uint counter)
        {
            var first = group.Length > 1 ? Interlocked.Increment(ref counter) : 0;
            for (var i = 0; i < group.Length; i++)
            {
                var backend = group[(first + i) % group.Length];
                if (backend.FindTarget(route) is not { } target || failed.Contains(target))
                    continue;
                var next = group[(first + i + 1) % group.Length];
                if (next.InFlight < backend.InFlight && next.FindTarget(route) is { Health.IsHealthy: true } idler
                    && !failed.Contains(idler))
                    return idler;
                if (target.Health.TryUse(now))
                    return target;
            }

            return null;
        }
    }

    /// <param name="Stable">All backends if the canaries have no weight.</param>
    private sealed record Members(TaskBackend[] All, TaskBackend[] Stable, TaskBackend[] Canaries, int? CanaryWeight);
}
