using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// Turns the messages of one session with <see cref="SessionRequest.AcceptsDifferences"/> into messages with full tables, and joins the
/// parts of a large message. The messages of a leader that sends neither pass unchanged.
/// </summary>
public sealed class AssignmentAssembler
{
    private List<TaskAssignment>? tasks;
    private List<VolumeAssignment>? volumes;
    private EndpointTable? endpoints;
    private OverlayTable? overlay;
    private RegistryTable? registry;
    private ProxyChangeSet? proxy;
    private Dictionary<ServiceId, IReadOnlyList<RouteBackend>>? backends;

    /// <summary>A table that a partial message changes is also changed by the last part, which alone carries it on.</summary>
    public Assignments Assemble(Assignments message)
    {
        endpoints = message.EndpointChanges?.ApplyTo(endpoints) ?? endpoints;
        overlay = message.OverlayChanges?.ApplyTo(overlay) ?? overlay;
        registry = message.RegistryChanges?.ApplyTo(registry) ?? registry;
        AddToProxy(message);
        var plain = message with
        {
            EndpointChanges = null, OverlayChanges = null, RegistryChanges = null, Proxy = null, BackendChanges = [],
        };
        if (message.Partial)
        {
            (tasks ??= []).AddRange(message.Tasks);
            if (message.Volumes is { } some)
                (volumes ??= []).AddRange(some);
            return plain with { Tasks = [], Volumes = null };
        }

        (var earlier, tasks) = (tasks, null);
        (var earlierVolumes, volumes) = (volumes, null);
        (var proxyChanges, proxy) = (proxy, null);
        return plain with
        {
            Proxy = proxyChanges?.ToChanges(),
            Tasks = earlier is null ? message.Tasks : [.. earlier, .. message.Tasks],
            Volumes = earlierVolumes is null ? message.Volumes : [.. earlierVolumes, .. message.Volumes ?? []],
            Endpoints = message.EndpointChanges is null ? message.Endpoints : endpoints,
            Overlay = message.OverlayChanges is null ? message.Overlay : overlay,
            Registry = message.RegistryChanges is null ? message.Registry : registry,
        };
    }

    private void AddToProxy(Assignments message)
    {
        if (message.Proxy is { } changes)
            (proxy ??= new()).Add(changes);
        if (message.Proxy is { Complete: true })
            backends = null;
        if (message.BackendChanges.Count > 0)
            (proxy ??= new()).Add(new() { Backends = [.. message.BackendChanges.Select(Apply)] });
    }

    private RouteBackends Apply(BackendChanges changes)
    {
        (backends ??= []).Remove(changes.ServiceId, out var before);
        var now = SortedLists.Union(
            SortedLists.Except(before ?? [], changes.Removed, TableOrder.Backends), changes.Added, TableOrder.Backends);
        if (now.Count > 0)
            backends[changes.ServiceId] = now;
        return new() { ServiceId = changes.ServiceId, Backends = now, CanaryWeight = changes.CanaryWeight };
    }
}
