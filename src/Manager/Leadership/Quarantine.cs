using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// Quarantines faulty services and reconcilers, so that an exception in one reconciler does not stop the rest of the control plane. A
/// service for which a reconciler throws is hidden from that reconciler for a while, so that all others are served. A reconciler that still
/// throws is skipped for the same time.
/// </summary>
/// <param name="work">Logs the failures.</param>
internal sealed class Quarantine(LoopWork work)
{
    /// <summary>The time for which a service stays hidden, unless it is changed before.</summary>
    internal static readonly TimeSpan Duration = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string Reconciler, ServiceId Service), (ulong Version, DateTimeOffset Until)> hidden = [];
    private readonly Dictionary<string, DateTimeOffset> suspended = [];

    /// <summary>Logs failures of commands that are tried out or written.</summary>
    internal LoopWork Work => work;

    internal Decision Plan(Reconciler reconciler, ClusterState state, DateTimeOffset now, IdSource ids)
    {
        if (suspended.TryGetValue(reconciler.Name, out var opens) && opens > now)
            return new([], opens);
        var skipped = Hidden(reconciler, state, now);
        if (Try(reconciler, reconciler.Without(state, skipped), now, ids, out var decision) is null)
            return decision with { WakeAt = Decision.Earlier(decision.WakeAt, skipped.IsEmpty ? null : now + Duration) };

        var before = skipped.Count;
        foreach (var (service, failure) in Culprits(reconciler, state, skipped, now, ids))
        {
            skipped = skipped.Add(service.Id);
            hidden[(reconciler.Name, service.Id)] = (service.Version.Index, now + Duration);
            work.ReportFailure($"{reconciler.Name} of service {service.Spec.Name}", failure);
        }

        var failed = Try(reconciler, reconciler.Without(state, skipped), now, ids, out decision);
        if (failed is null && skipped.Count > before)
            return decision with { WakeAt = Decision.Earlier(decision.WakeAt, now + Duration) };
        suspended[reconciler.Name] = now + Duration;
        work.ReportFailure(reconciler.Name, failed ?? new InvalidOperationException("it failed once, but not when it was tried again"));
        return new([], now + Duration);
    }

    private static Exception? Try(Reconciler reconciler, ClusterState state, DateTimeOffset now, IdSource ids, out Decision decision)
    {
        decision = Decision.Nothing;
        try
        {
            decision = reconciler.Plan(state, now, ids);
            return null;
        }
        catch (Exception failure) when (!LoopWork.EndsProcess(failure))
        {
            return failure;
        }
    }

    /// <summary>The services for which the reconciler throws even when there are no others.</summary>
    private static IEnumerable<(Service Service, Exception Failure)> Culprits(
        Reconciler reconciler, ClusterState state, ImmutableHashSet<ServiceId> skipped, DateTimeOffset now, IdSource ids)
    {
        var tasks = state.Tasks.Scan().ToLookup(t => t.ServiceId);
        foreach (var service in state.Services.Values.Where(s => !skipped.Contains(s.Id)))
        {
            if (Try(reconciler, Reconciler.Alone(state, service, tasks[service.Id]), now, ids, out _) is { } failure)
                yield return (service, failure);
        }
    }

    private ImmutableHashSet<ServiceId> Hidden(Reconciler reconciler, ClusterState state, DateTimeOffset now)
    {
        if (hidden.Count == 0)
            return [];
        foreach (var (key, (version, until)) in hidden.ToList())
        {
            if (until <= now || state.Services.GetValueOrDefault(key.Service)?.Version.Index != version)
                hidden.Remove(key);
        }

        return [.. hidden.Keys.Where(k => k.Reconciler == reconciler.Name).Select(k => k.Service)];
    }
}
