using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// Quarantines faulty services and reconcilers, so that an exception in one reconciler does not stop the rest of the control plane. A
/// service for which a reconciler throws is hidden from that reconciler for a while, so that all others are served. A reconciler that still
/// throws is skipped for the same time.
/// </summary>
/// <param name="work">Logs the failures.</param>
internal sealed class Fence(LoopWork work)
{
    /// <summary>The time for which a service stays hidden, unless it is changed before.</summary>
    internal static readonly TimeSpan Rest = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string Room, ServiceId Service), (ulong Version, DateTimeOffset Until)> hidden = [];
    private readonly Dictionary<string, DateTimeOffset> closed = [];

    /// <summary>Logs failures of commands that are tried out or written.</summary>
    internal LoopWork Work => work;

    internal Decision Plan(Room room, ClusterState state, DateTimeOffset now, IdSource ids)
    {
        if (closed.TryGetValue(room.Name, out var opens) && opens > now)
            return new([], opens);
        var aside = Hidden(room, state, now);
        if (Try(room, room.Without(state, aside), now, ids, out var decision) is null)
            return decision with { WakeAt = Decision.Earlier(decision.WakeAt, aside.IsEmpty ? null : now + Rest) };

        var before = aside.Count;
        foreach (var (service, failure) in Culprits(room, state, aside, now, ids))
        {
            aside = aside.Add(service.Id);
            hidden[(room.Name, service.Id)] = (service.Version.Index, now + Rest);
            work.Bear($"{room.Name} of service {service.Spec.Name}", failure);
        }

        var failed = Try(room, room.Without(state, aside), now, ids, out decision);
        if (failed is null && aside.Count > before)
            return decision with { WakeAt = Decision.Earlier(decision.WakeAt, now + Rest) };
        closed[room.Name] = now + Rest;
        work.Bear(room.Name, failed ?? new InvalidOperationException("it failed once, but not when it was tried again"));
        return new([], now + Rest);
    }

    private static Exception? Try(Room room, ClusterState state, DateTimeOffset now, IdSource ids, out Decision decision)
    {
        decision = Decision.Nothing;
        try
        {
            decision = room.Plan(state, now, ids);
            return null;
        }
        catch (Exception failure) when (!LoopWork.EndsProcess(failure))
        {
            return failure;
        }
    }

    /// <summary>The services for which the reconciler throws even when there are no others.</summary>
    private static IEnumerable<(Service Service, Exception Failure)> Culprits(
        Room room, ClusterState state, ImmutableHashSet<ServiceId> aside, DateTimeOffset now, IdSource ids)
    {
        var tasks = state.Tasks.Values.ToLookup(t => t.ServiceId);
        foreach (var service in state.Services.Values.Where(s => !aside.Contains(s.Id)))
        {
            if (Try(room, Room.Alone(state, service, tasks[service.Id]), now, ids, out _) is { } failure)
                yield return (service, failure);
        }
    }

    private ImmutableHashSet<ServiceId> Hidden(Room room, ClusterState state, DateTimeOffset now)
    {
        if (hidden.Count == 0)
            return [];
        foreach (var (key, (version, until)) in hidden.ToList())
        {
            if (until <= now || state.Services.GetValueOrDefault(key.Service)?.Version.Index != version)
                hidden.Remove(key);
        }

        return [.. hidden.Keys.Where(k => k.Room == room.Name).Select(k => k.Service)];
    }
}
