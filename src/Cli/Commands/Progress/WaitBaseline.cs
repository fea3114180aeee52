using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>The services and tasks before a change, so that the wait can tell the change's effects from earlier events.</summary>
internal sealed class WaitBaseline
{
    private readonly HashSet<TaskId> ended = [];
    private readonly HashSet<TaskId> running = [];
    private readonly Dictionary<ServiceId, Service> services = [];

    internal IReadOnlySet<TaskId> Ended => ended;

    internal void Add(IEnumerable<Service> found, IReadOnlyList<ServiceTask> tasks)
    {
        ended.UnionWith(tasks.Where(t => t.Status.State.IsTerminal()).Select(t => t.Id));
        running.UnionWith(tasks.Where(t => t.Status.State == TaskState.Running).Select(t => t.Id));
        foreach (var service in found)
            services[service.Id] = service;
    }

    internal bool WasRunning(ServiceTask task) => running.Contains(task.Id);

    /// <summary>The service existed, and has another spec now.</summary>
    internal bool WasUpdated(Service service) => services.TryGetValue(service.Id, out var old) && old.SpecVersion != service.SpecVersion;

    internal bool HasOtherPorts(Service service) => services.TryGetValue(service.Id, out var old)
        && !(old.Spec.EndpointSpec?.Ports ?? []).SequenceEqual(service.Spec.EndpointSpec?.Ports ?? []);

    /// <summary>Removes the status of an update that had ended before the change.</summary>
    internal Service WithoutOldUpdate(Service service) => service.UpdateStatus is { IsCompleted: true } update
        && services.TryGetValue(service.Id, out var old) && old.UpdateStatus?.StartedAt == update.StartedAt
        ? service with { UpdateStatus = null }
        : service;
}
