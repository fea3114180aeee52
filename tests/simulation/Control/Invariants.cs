using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Tests.Simulation.Control;

/// <summary>The invariants of the cluster state, which hold under every fault.</summary>
internal sealed class Invariants
{
    private readonly Dictionary<ServiceId, ulong> max = [];
    private readonly HashSet<ServiceId> everRan = [];
    private readonly HashSet<(NodeId Node, string Payload)> needed = [];
    private readonly HashSet<string> removedSecrets = new(StringComparer.Ordinal);
    private ClusterState before = ClusterState.Empty;

    internal KeyCheck Keys { get; } = new();

    internal void Check(ClusterState now, IReadOnlyList<SimulatedAgent> agents)
    {
        Keys.Check();
        NoSecretOfAnothersTask(now, agents);
        if (ReferenceEquals(now, before))
            return;
        if (now.Index < before.Index)
            throw new InvalidOperationException($"the state went back from {before.Index} to {now.Index}");
        ReferenceChecks.IndexesAreRight(now);
        StatesOnlyGrow(now);
        NoAddressTwice(now);
        NoPortTwice(now);
        NeverTooMany(now);
        DependantsComeAfter(now);
        RunningContainersHaveTheirOwnAddresses(agents);
        before = now;
    }

    /// <summary>After a manager's crash the last acknowledged state is the newest on disk, not the newest seen.</summary>
    internal void Forget() => before = ClusterState.Empty;

    /// <summary>
    /// A node has the secrets of tasks that were its own, and a task never comes to its node without the secrets that exist.
    /// </summary>
    private void NoSecretOfAnothersTask(ClusterState now, IReadOnlyList<SimulatedAgent> agents)
    {
        if (!ReferenceEquals(now, before))
        {
            foreach (var task in now.Tasks.Scan().Where(t => t.NodeId.Value.Length > 0 && t.Status.State >= TaskState.Assigned))
                needed.UnionWith(task.Spec.ContainerSpec!.Secrets.Select(s => (task.NodeId, s.SecretId)));
            removedSecrets.UnionWith(before.Secrets.Keys.Except(now.Secrets.Keys));
        }

        foreach (var agent in agents)
        {
            if (agent.Payloads.FirstOrDefault(p => !needed.Contains((agent.Node, p))) is { } stray)
                throw new InvalidOperationException($"{agent.Node} was given secret {stray}, which none of its tasks needs");
            var lacking = agent.MissingSecrets.FirstOrDefault(m => !removedSecrets.Contains(m.Secret));
            if (lacking.Secret is not null)
                throw new InvalidOperationException($"task {lacking.Task} came to {agent.Node} without its secret {lacking.Secret}");
        }
    }

    private void StatesOnlyGrow(ClusterState now)
    {
        foreach (var (id, old) in before.Tasks.Scan().Select(t => (t.Id, t)))
        {
            if (now.Tasks.TryGetValue(id, out var task) && (task.Status.State < old.Status.State || task.DesiredState < old.DesiredState))
                throw new InvalidOperationException(
                    $"task {id} went from {old.Status.State}/{old.DesiredState} to {task.Status.State}/{task.DesiredState}");
            if (task is not null && old.NodeId.Value is { Length: > 0 } && task.NodeId != old.NodeId)
                throw new InvalidOperationException($"task {id} moved from {old.NodeId} to {task.NodeId}");
        }
    }

    private static void NoAddressTwice(ClusterState now)
    {
        var seen = new Dictionary<(NetworkId, string), string>();
        var tasks = now.Tasks.Scan().Where(
            t => t.DesiredState <= TaskState.Running || t.Status.State is >= TaskState.Assigned and <= TaskState.Running)
            .SelectMany(
                t => t.NetworksAttachments.SelectMany(a => a.Addresses, (a, one) => (a.NetworkId, Address: one, Owner: $"task {t.Id}")));
        var services = now.Services.Values.SelectMany(
            s => s.Endpoint.VirtualIps.Select(v => (v.NetworkId, Address: v.Addr, Owner: $"service {s.Id}")));
        foreach (var (network, address, owner) in tasks.Concat(services))
        {
            if (!seen.TryAdd((network, address), owner))
                throw new InvalidOperationException($"address {address} belongs to {seen[(network, address)]} and {owner}");
        }
    }

    private static void RunningContainersHaveTheirOwnAddresses(IEnumerable<SimulatedAgent> agents)
    {
        var seen = new HashSet<(NetworkId, string)>();
        foreach (var attachment in agents.SelectMany(a => a.Running).SelectMany(t => t.NetworksAttachments))
        {
            if (attachment.Addresses.FirstOrDefault(address => !seen.Add((attachment.NetworkId, address))) is { } twice)
                throw new InvalidOperationException($"two containers that run have address {twice}");
        }
    }

    private static void NoPortTwice(ClusterState now)
    {
        var seen = new List<PortConfig>();
        foreach (var port in now.Services.Values.Where(s => !s.PendingDelete).SelectMany(s => s.Endpoint.Ports)
            .Where(p => p.PublishMode == "ingress"))
        {
            if (seen.Exists(port.ConflictsWith))
                throw new InvalidOperationException($"port {port.PublishedPort} is published twice");
            seen.Add(port);
        }
    }

    /// <summary>
    /// No task may run before the service that it waits for once did, or once wanted no task. Which runs at a moment is the nodes' affair,
    /// so more cannot be asked of every one.
    /// </summary>
    private void DependantsComeAfter(ClusterState now)
    {
        foreach (var task in now.Tasks.Scan().Where(
            t => t.Status.State == TaskState.Running || t.Status is { State: TaskState.Starting, ContainerStatus: not null }))
            everRan.Add(task.ServiceId);
        everRan.UnionWith(now.Services.Values.Where(s => s.Spec.Mode.Replicated is { Replicas: 0 }
            || (s.Spec.Mode.IsGlobal && !now.Nodes.Values.Any(n => PlacementConstraint.AllHold(s.Spec.TaskTemplate.Placement, n))))
            .Select(s => s.Id));
        foreach (var service in now.Services.Values.Where(s => s.Spec.Orch is not null))
        {
            foreach (var need in service.Spec.Orch!.DependsOn.Where(d => !d.Optional && d.Condition == DependencyCondition.Healthy))
            {
                var other = now.Services.Values.FirstOrDefault(s => s.Spec.Name == need.Service);
                var early = now.Tasks.Scan().FirstOrDefault(t => t.ServiceId == service.Id && t.DesiredState == TaskState.Running);
                if (other is not null && early is not null && !everRan.Contains(other.Id))
                    throw new InvalidOperationException(
                        $"task {early.Id} of {service.Spec.Name} is to run before {other.Spec.Name} ever ran");
            }
        }
    }

    private void NeverTooMany(ClusterState now)
    {
        foreach (var service in now.Services.Values)
        {
            // The replacement of a task on a drained node exists beside it until it runs, and a handover until the old task stops.
            var live = now.Tasks.Scan().Where(t => t.ServiceId == service.Id && t.DesiredState <= TaskState.Running && t.Replaces is null)
                .Where(t => t is not { Handover: not null, DesiredState: TaskState.Ready })
                .GroupBy(t => (t.Slot, Node: service.Spec.Mode.Global is null ? default : t.NodeId)).ToList();
            var perSlot = service.Spec.UpdateConfig?.Order == "start-first" || service.PreviousSpec?.UpdateConfig?.Order == "start-first"
                ? 3
                : 1;
            if (live.FirstOrDefault(s => s.Count() > perSlot) is { } crowded)
                throw new InvalidOperationException($"service {service.Spec.Name} has {crowded.Count()} live tasks in slot {crowded.Key}");
            if (service.Spec.Mode.Replicated is not { Replicas: { } replicas })
                continue;

            // A lowered number is obeyed in the turn after it, so the most ever asked for is the bound of every moment.
            max[service.Id] = Math.Max(replicas, max.GetValueOrDefault(service.Id));
            if ((ulong)live.Count > max[service.Id])
                throw new InvalidOperationException($"service {service.Spec.Name} has {live.Count} slots for {replicas} replicas");
        }
    }
}
