using System.Collections.Concurrent;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// Keeps an exception in the plans of one service from stopping the control plane. The service is left out for a while, or until it is
/// changed, and all others are served.
/// </summary>
/// <param name="work">Logs the failures.</param>
internal sealed class Quarantine(LoopWork work)
{
    internal static readonly TimeSpan Duration = TimeSpan.FromMinutes(1);

    /// <summary>Only the control loop writes it. <see cref="Problems"/> is read by others.</summary>
    private readonly ConcurrentDictionary<ServiceId, (ObjectVersion Version, DateTimeOffset Until, string Problem)> held = new();

    internal bool IsEmpty => held.IsEmpty;

    /// <summary>One sentence for the operator about each service that is left out.</summary>
    internal IEnumerable<string> Problems => held.Values.Select(h => h.Problem).Order(StringComparer.Ordinal);

    /// <summary>Runs a plan. False if it threw: the service, if there is one, is then in quarantine.</summary>
    internal bool Try(string stage, Service? service, Action plan, WorkQueue queue, DateTimeOffset now)
    {
        if (service is null)
            return work.Try(stage, plan);
        var operation = $"{stage} for service {service.Spec.Name}";
        return work.Try(operation, plan, failure =>
        {
            held[service.Id] =
                (service.Version, now + Duration, $"{operation} fails inside orch and is tried every minute: {failure.Message}");
            queue.AddAt(now + Duration, new ServiceKey(service.Id));
        });
    }

    /// <summary>Whether the service is in quarantine. When the quarantine ends, the queue gets the service's keys again.</summary>
    internal bool Holds(ServiceId service, WorkQueue queue, DateTimeOffset now)
    {
        if (!held.TryGetValue(service, out var hold))
            return false;
        if (hold.Until > now && queue.State.Services.GetValueOrDefault(service)?.Version == hold.Version)
            return true;
        held.TryRemove(service, out _);
        queue.Add(new SlotRangeKey(service), now);
        queue.Add(new ResourceKey(Resource.Addresses), now);
        queue.Add(new ResourceKey(Resource.Capacity), now);
        return false;
    }

    internal void Clear() => held.Clear();
}
