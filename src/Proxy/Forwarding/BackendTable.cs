using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>The pools of all services. One caller at a time changes and reads it; requests only use the pools.</summary>
internal sealed class BackendTable(ProxyOptions options)
{
    private readonly Dictionary<ServiceId, BackendPool> pools = [];

    /// <summary>
    /// With the removed backends that still have requests. The last of those requests takes its backend out, so this has a lock.
    /// </summary>
    private readonly Dictionary<IPAddress, Backend[]> byAddress = [];

    private readonly Lock guard = new();

    internal ProxyOptions Options => options;

    internal IEnumerable<CanaryTraffic> Canaries =>
        pools.Values.Where(pool => Array.Exists(pool.Backends, backend => backend.IsCanary))
            .SelectMany(pool => pool.Backends).Where(backend => backend.IsCanary).Select(backend => backend.Traffic);

    internal BackendPool GetPool(ServiceId service) => pools.TryGetValue(service, out var pool) ? pool : pools[service] = new(service);

    /// <summary>A backend that stays keeps its connections and its health.</summary>
    internal void Apply(RouteBackends change)
    {
        var pool = GetPool(change.ServiceId);
        var before = pool.Backends.ToDictionary(backend => Key(backend.Address, backend.Port));
        var after = new Dictionary<IPEndPoint, Backend>();
        foreach (var wanted in change.Backends)
        {
            var address = IPAddress.Parse(wanted.Address);
            var key = Key(address, wanted.Port);
            if (!after.ContainsKey(key))
                after[key] = before.Remove(key, out var kept) ? kept : Add(new(change.ServiceId, address, wanted.Port, this));
            after[key].IsCanary = wanted.IsCanary;
        }

        pool.Replace([.. after.Values], change.CanaryWeight);
        foreach (var removed in before.Values)
            removed.Remove();
    }

    /// <summary>Forgets the pool of a service without routes, if it has no backends either.</summary>
    internal void Prune(ServiceId service)
    {
        if (pools.GetValueOrDefault(service) is { Backends: [] })
            pools.Remove(service);
    }

    /// <summary>Closes all connections to tasks, each backend's after its last request.</summary>
    internal void Clear()
    {
        foreach (var service in pools.Keys)
            Apply(new() { ServiceId = service });
    }

    internal int CountInFlight(IPAddress address)
    {
        lock (guard)
            return byAddress.GetValueOrDefault(address, []).Sum(backend => backend.InFlight);
    }

    /// <summary>The daemon asks every few seconds, so this allocates nothing for a backend that works.</summary>
    internal IEnumerable<string> FindProblems(TimeSpan now)
    {
        foreach (var pool in pools.Values)
        {
            foreach (var backend in pool.Backends)
            {
                foreach (var target in backend.Targets)
                {
                    if (target.Health.FindProblem(now) is { } reason)
                        yield return $"requests for service {pool.ServiceName} fail at {target.Name}: {reason}";
                }
            }
        }
    }

    internal void Forget(Backend backend)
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

    private Backend Add(Backend backend)
    {
        lock (guard)
            byAddress[backend.Address] = [.. byAddress.GetValueOrDefault(backend.Address, []), backend];
        return backend;
    }
}
