using System.Net;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>The balancers of all services. One caller at a time changes and reads it; requests only find and use the balancers.</summary>
internal sealed class BackendTable(ProxyOptions options)
{
    private readonly Dictionary<ServiceId, BackendBalancer> balancers = [];

    /// <summary>
    /// With the removed backends that still have requests. The last of those requests takes its backend out, so this has a lock.
    /// </summary>
    private readonly Dictionary<IPAddress, TaskBackend[]> byAddress = [];

    private readonly Lock guard = new();
    private Action<ServiceId>? signalHold;

    internal ProxyOptions Options => options;

    /// <summary>The services whose requests wait for a first task. Any thread may use it. A dropped signal is repeated.</summary>
    internal Mailbox<ServiceId> Held { get; } = new(1024, OverflowPolicy.DropNewest);

    internal IEnumerable<CanaryTraffic> Canaries =>
        balancers.Values.Where(balancer => Array.Exists(balancer.Backends, backend => backend.IsCanary))
            .SelectMany(balancer => balancer.Backends).Where(backend => backend.IsCanary).Select(backend => backend.Traffic);

    internal BackendBalancer GetBalancer(ServiceId service)
    {
        lock (guard)
            return Find(service) ?? (balancers[service] = new(service) { OnHold = signalHold ??= id => Held.TrySend(id) });
    }

    /// <summary>Requests may call this during a change.</summary>
    internal BackendBalancer? Find(ServiceId service)
    {
        lock (guard)
            return balancers.GetValueOrDefault(service);
    }

    internal IEnumerable<RequestCount> TakeRequestCounts() =>
        balancers.Values.Select(balancer => balancer.TakeCount()).OfType<RequestCount>();

    /// <summary>A backend that stays keeps its connections and its health.</summary>
    internal void Apply(RouteBackends change)
    {
        var balancer = GetBalancer(change.ServiceId);
        var before = balancer.Backends.ToDictionary(backend => Key(backend.Address, backend.Port));
        var after = new Dictionary<IPEndPoint, TaskBackend>();
        foreach (var wanted in change.Backends)
        {
            var address = IPAddress.Parse(wanted.Address);
            var key = Key(address, wanted.Port);
            if (!after.TryGetValue(key, out var backend))
                after[key] = backend = before.Remove(key, out var kept) ? kept : Add(new(change.ServiceId, address, wanted.Port, this));
            backend.IsCanary = wanted.IsCanary;
        }

        balancer.Replace([.. after.Values], change.CanaryWeight);
        foreach (var removed in before.Values)
            removed.Remove();
    }

    /// <summary>Forgets the balancer of a service without routes, if it has no backends either.</summary>
    internal void Prune(ServiceId service)
    {
        lock (guard)
        {
            if (Find(service) is { Backends: [] })
                balancers.Remove(service);
        }
    }

    /// <summary>Closes all connections to tasks, each backend's after its last request.</summary>
    internal void Clear()
    {
        foreach (var service in balancers.Keys)
            Apply(new() { ServiceId = service });
    }

    internal int CountInFlight(IPAddress address)
    {
        lock (guard)
            return byAddress.GetValueOrDefault(address, []).Sum(backend => backend.InFlight);
    }

    /// <summary>The daemon asks every few seconds, so this allocates nothing for a backend that works.</summary>
    internal IEnumerable<RequestSample> ListEjections(TimeSpan now)
    {
        foreach (var balancer in balancers.Values)
        {
            foreach (var backend in balancer.Backends)
            {
                foreach (var target in backend.Targets)
                {
                    if (target.Health.FindProblem(now) is { } reason)
                        yield return new(balancer.ServiceId, 0, 0, reason);
                }
            }
        }
    }

    internal void Forget(TaskBackend backend)
    {
        lock (guard)
        {
            if (Array.FindAll(byAddress.GetValueOrDefault(backend.Address, []), other => other != backend) is { Length: > 0 } rest)
                byAddress[backend.Address] = rest;
            else
                byAddress.Remove(backend.Address);
        }
    }

    private static IPEndPoint Key(IPAddress address, int? port) => new(address, port ?? 0);

    private TaskBackend Add(TaskBackend backend)
    {
        lock (guard)
            byAddress[backend.Address] = [.. byAddress.GetValueOrDefault(backend.Address, []), backend];
        return backend;
    }
}
