using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Readiness;

/// <summary>The target ports of the routing mesh, as a signal. Most endpoint tables only change backends, and wake no task.</summary>
internal sealed class TargetPorts
{
    private readonly AsyncSignal changed = new();
    private volatile ILookup<ServiceId, (string Protocol, int Port)>? byService;
    private ImmutableArray<(ServiceId Service, string Protocol, int Port)> all = [];

    internal void Set(EndpointTable table)
    {
        var next = table.Ports.Select(p => (Service: p.ServiceId, p.Protocol, Port: p.TargetPort));
        if (byService is not null && next.SequenceEqual(all))
            return;
        all = [.. next];
        byService = all.ToLookup(p => p.Service, p => (p.Protocol, p.Port));
        changed.NotifyAll();
    }

    internal IReadOnlyList<(string Protocol, int Port)> For(ServiceId service) => [.. byService?[service] ?? []];

    internal Task WaitForFirstTableAsync(CancellationToken stop) => changed.UntilAsync(() => byService, stop);

    /// <summary>The ports of a task's routes come with its assignment, and not with a table.</summary>
    internal void FollowRoutes(TaskAssignment before, TaskAssignment now)
    {
        if (before.RoutePorts != now.RoutePorts)
            changed.NotifyAll();
    }

    /// <summary>Waits until the ports differ from those that the caller knows, or until the time is over.</summary>
    internal Task WaitForChangeAsync(Func<bool> differ, TimeSpan? timeout, TimeProvider time, CancellationToken stop) =>
        changed.UntilAsync(differ, timeout, time, stop);
}
