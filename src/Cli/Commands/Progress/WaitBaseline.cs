using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>The services and tasks before a change, so that the wait can tell the change's effects from earlier events.</summary>
internal sealed class WaitBaseline
{
    private readonly HashSet<TaskId> ended = [];
    private readonly HashSet<TaskId> running = [];
    private readonly Dictionary<ServiceId, Service> services = [];
    private ILookup<ServiceId, ServiceTask>? onPausedNodes;

    internal IReadOnlySet<TaskId> Ended => ended;

    /// <summary>The highest log index in them; null without any.</summary>
    internal ulong? Index { get; private set; }

    internal void Add(IEnumerable<Service> found, IReadOnlyList<ServiceTask> tasks)
    {
        ended.UnionWith(tasks.Where(t => t.Status.State.IsTerminal()).Select(t => t.Id));
        running.UnionWith(tasks.Where(t => t.Status.State == TaskState.Running).Select(t => t.Id));
        foreach (var service in found)
            services[service.Id] = service;
        var highest = tasks.Select(t => t.Version.Index).Concat(services.Values.Select(s => s.Version.Index)).DefaultIfEmpty().Max();
        Index = highest > (Index ?? 0) ? highest : Index;
    }

    /// <param name="tasks">Running tasks of global services.</param>
    internal void AddPaused(IEnumerable<Node> nodes, IEnumerable<ServiceTask> tasks)
    {
        var paused = nodes.Where(n => n is { Spec.Availability: NodeAvailability.Pause, Status.State: NodeState.Ready })
            .Select(n => n.Id).ToHashSet();
        onPausedNodes = tasks.Where(t => paused.Contains(t.NodeId)).ToLookup(t => t.ServiceId);
    }

    /// <summary>The old tasks of a global service that an update leaves alone, because their nodes are paused.</summary>
    /// <param name="current">The tasks of the service's current spec.</param>
    internal List<ServiceTask> LeftOnPausedNodes(Service service, IEnumerable<ServiceTask> current) =>
        onPausedNodes?.Contains(service.Id) == true
            ? [.. onPausedNodes[service.Id].ExceptBy(current.Where(t => !t.Status.State.IsTerminal()).Select(t => t.NodeId), t => t.NodeId)]
            : [];

    /// <summary>The ids of the services that had one of these names.</summary>
    internal List<string> ListIds(IEnumerable<string> names) =>
        [.. services.Values.IntersectBy(names, service => service.Spec.Name, StringComparer.Ordinal).Select(service => service.Id.Value)];

    /// <param name="time">By a manager's clock.</param>
    internal bool WasChangedAfter(IEnumerable<string> ids, DateTimeOffset time) =>
        ids.Any(id => services.GetValueOrDefault(new(id))?.UpdatedAt > time);

    internal bool WasRunning(ServiceTask task) => running.Contains(task.Id);

    /// <summary>The service existed, and has another spec now.</summary>
    internal bool WasUpdated(Service service) => services.TryGetValue(service.Id, out var old) && old.SpecVersion != service.SpecVersion;

    /// <summary>The service and its running tasks are the ones from before the change, so there is nothing to say about them.</summary>
    internal bool IsUntouched(Service service, IEnumerable<ServiceTask> tasks) => services.TryGetValue(service.Id, out var old)
        && (old.SpecVersion, old.IsStopped) == (service.SpecVersion, service.IsStopped)
        && tasks.All(task => WasRunning(task) || ended.Contains(task.Id));

    internal bool HasOtherPorts(Service service) => services.TryGetValue(service.Id, out var old)
        && !(old.Spec.EndpointSpec?.Ports ?? []).SequenceEqual(service.Spec.EndpointSpec?.Ports ?? []);

    /// <summary>Removes the status of an update that had ended before the change.</summary>
    internal Service WithoutOldUpdate(Service service) => service.UpdateStatus is { IsCompleted: true } update
        && services.TryGetValue(service.Id, out var old) && old.UpdateStatus?.StartedAt == update.StartedAt
        ? service with { UpdateStatus = null }
        : service;
}
