using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Scheduling;

/// <summary>A candidate node for the scheduler: its free resources, and the tasks that run there.</summary>
internal sealed class Candidate(Node node, NetworkFit networks)
{
    private readonly Dictionary<ServiceId, int> byService = [];
    private readonly PortSet hostPorts = new();

    internal Node Node { get; } = node;
    internal long FreeNanoCpus { get; private set; } = node.Description?.Resources.NanoCpus ?? 0;
    internal long FreeMemory { get; private set; } = node.Description?.Resources.MemoryBytes ?? 0;

    /// <summary>The node's release lacks a capability that some service may need.</summary>
    internal bool IsOlder { get; } = !ServiceCapabilities.AreSupportedBy(node);

    /// <summary>Tasks meant to run here.</summary>
    internal int Tasks { get; private set; }

    /// <summary>The host can have the network, because it does not use any of its addresses itself.</summary>
    internal bool CanHave(NetworkId network) => networks.Has(Node, network);

    internal bool Knows(NetworkId network) => networks.Knows(Node, network);

    internal bool CanEncrypt(NetworkId network) => networks.CanEncrypt(Node, network);

    internal int TasksOf(ServiceId service) => byService.GetValueOrDefault(service);

    internal bool HasHostPort(PortConfig port) => hostPorts.ConflictsWith(port);

    /// <summary>Counts a task. One that has to stop keeps its resources until it has ended, but no longer counts for the spread.</summary>
    internal void Add(ServiceTask task)
    {
        var reserved = task.Spec.Resources?.Reservations ?? new();
        FreeNanoCpus -= reserved.NanoCpus;
        FreeMemory -= reserved.MemoryBytes;
        foreach (var port in task.HostPorts)
            hostPorts.Add(port);
        if (task.DesiredState > TaskState.Running)
            return;
        Tasks++;
        byService[task.ServiceId] = TasksOf(task.ServiceId) + 1;
    }

    /// <summary>The opposite of <see cref="Add"/>, for a task that is meant to run.</summary>
    internal void Remove(ServiceTask task)
    {
        var reserved = task.Spec.Resources?.Reservations ?? new();
        FreeNanoCpus += reserved.NanoCpus;
        FreeMemory += reserved.MemoryBytes;
        foreach (var port in task.HostPorts)
            hostPorts.Remove(port);
        Tasks--;
        byService[task.ServiceId] = TasksOf(task.ServiceId) - 1;
    }

    internal bool Passes(ServiceTask task) => Filter.All.All(f => f.Passes(task, this));
}
