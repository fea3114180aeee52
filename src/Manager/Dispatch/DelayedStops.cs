using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Keeps a task running for its service's deregistration delay, after the API has stopped listing it as running. A proxy that polls the
/// API sends requests to the task until its next poll. It has no clock: callers pass the time.
/// </summary>
/// <remarks>A new leader begins the delays again, because it cannot compare its clock with that of the last one.</remarks>
internal sealed class DelayedStops(EndpointMap map)
{
    private readonly PollingProxies proxies = new();
    private readonly PriorityQueue<(ServiceId Service, TaskId Task), TimeSpan> byEnd = new();
    private readonly Dictionary<ServiceId, Dictionary<TaskId, NodeId>> held = [];

    internal TimeSpan? NextEnd => byEnd.TryPeek(out _, out var end) ? end : null;

    internal bool Holds(ServiceTask task) => held.TryGetValue(task.ServiceId, out var tasks) && tasks.ContainsKey(task.Id);

    /// <param name="service">Null if the service was deleted.</param>
    internal void SetService(ServiceId id, Service? service)
    {
        var spec = service is { PendingDelete: false } ? service.Spec : null;
        proxies.Set(id, spec);
        if (proxies.DelayFor(id) > TimeSpan.Zero || !held.TryGetValue(id, out var tasks))
            return;
        foreach (var task in tasks.Keys.ToList())
            Release(id, task);
    }

    /// <summary>Begins the delay of a running task that has to stop. Returns whether it has one.</summary>
    /// <remarks>If no other task serves, the proxy's next poll finds none. A delay would then only prolong the outage.</remarks>
    internal bool Hold(ServiceTask task, TimeSpan now)
    {
        var delay = proxies.DelayFor(task.ServiceId, map.State.RouteIndex.Config);
        if (delay == TimeSpan.Zero || task.Status.Err is not null || map.FindEndpoints(task.ServiceId) is not { Serving: > 0 })
            return false;
        held.TryAdd(task.ServiceId, []);
        held[task.ServiceId][task.Id] = task.NodeId;
        byEnd.Enqueue((task.ServiceId, task.Id), now + delay);
        return true;
    }

    internal void Expire(TimeSpan now)
    {
        while (NextEnd <= now)
        {
            var (service, task) = byEnd.Dequeue();
            Release(service, task);
        }
    }

    private void Release(ServiceId service, TaskId task)
    {
        if (!held.TryGetValue(service, out var tasks) || !tasks.Remove(task, out var node))
            return;
        if (tasks.Count == 0)
            held.Remove(service);
        map.Nodes.Find(node)?.Feed?.Mark(task, FeedParts.Urgent);
    }
}
