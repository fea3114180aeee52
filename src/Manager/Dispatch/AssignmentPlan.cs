using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The state that was sent to a session's node so far.</summary>
internal sealed record SentState(
    ulong Sequence, bool Complete, ImmutableDictionary<TaskId, ServiceTask> Tasks, ImmutableArray<Network> Networks,
    EndpointTable? Endpoints, OverlayTable? Overlay,
    ImmutableHashSet<string> Payloads, ImmutableArray<ManagerPeer> Managers, NodeRole? Role, ClusterSecurity? Security)
{
    internal RegistryTable? Registry { get; init; }

    internal BTreeMap<NodeId, Revocation>? Revocations { get; init; }

    internal static SentState Nothing { get; } = new(
        0, false, ImmutableDictionary<TaskId, ServiceTask>.Empty, [], null, null, [], [], null, null);
}

/// <summary>Finds the difference between what a node has been sent and what the state has for it.</summary>
internal static class AssignmentPlan
{
    /// <summary>The next message, or null if nothing has changed. The first message contains everything.</summary>
    /// <param name="held">Tasks that are to stop, but that the node has to keep running for now.</param>
    internal static (Assignments? Message, SentState Sent) Plan(
        EndpointMap cluster, NodeId node, string session, SentState sent, DeregistrationPlan held)
    {
        var state = cluster.State;
        // A task that has ended stays assigned until it is deleted from the state: its container is kept for its logs.
        var tasks = state.Tasks.Scan().Where(t => t.NodeId == node && t.Status.State >= TaskState.Assigned).ToList();
        var changed = tasks.Where(t => !sent.Tasks.TryGetValue(t.Id, out var before) || (!SameForNode(before, t) && !held.Holds(t.Id)))
            .Select(t => held.Holds(t.Id) ? t with { DesiredState = TaskState.Running } : t)
            .ToList(); // a node that already knows that the task has to stop ignores this
        var removed = sent.Tasks.Keys.Except(tasks.Select(t => t.Id)).Order().ToList();
        var networks = Networks(state, tasks, node);
        var networksChanged = !networks.AsEnumerable().SequenceEqual(sent.Networks, ReferenceEqualityComparer.Instance);
        var overlay = OverlayPlan.Part(cluster.Placements, node, networks);
        var overlayChanged = !overlay.Matches(sent.Overlay);
        var endpoints = EndpointPlan.Part(
            cluster.Endpoints, state.Index, state.Nodes.GetValueOrDefault(node), networks.Select(n => n.Id).ToHashSet());
        var endpointsChanged = sent.Endpoints is null || !EndpointPlan.Same(sent.Endpoints, endpoints);
        var payloads = PayloadPlan.Plan(state, tasks, sent.Payloads);
        if (payloads.More)
            return PayloadsAlone(payloads, session, sent);
        var first = !sent.Complete;
        var managers = ManagerPeers.From(state);
        var managersChanged = !managers.AsSpan().SequenceEqual(sent.Managers.AsSpan());
        var role = Role(state, node) ?? sent.Role;
        var roots = NewRoots(sent.Security, state.Security);
        var registry = ReferenceEquals(cluster.Registry, sent.Registry) ? null : cluster.Registry;
        var removedNodes = RemovedNodes(sent.Revocations, state.Revocations);
        if (!first && changed.Count == 0 && removed.Count == 0 && !networksChanged && !endpointsChanged && !overlayChanged
            && payloads.IsEmpty
            && !managersChanged && role == sent.Role && roots is null && registry is null && removedNodes.Count == 0)
            return (null, sent with { Security = state.Security, Revocations = state.Revocations });

        var message = new Assignments
        {
            SessionId = session,
            Sequence = sent.Sequence + 1,
            Complete = first,
            Secrets = payloads.Secrets,
            Configs = payloads.Configs,
            Logins = payloads.Logins,
            RemovedPayloads = payloads.Removed,
            Tasks = [.. changed.Select(t => Assignment(cluster, t))],
            RemovedTasks = removed,
            Networks = first || networksChanged ? networks : null,
            Endpoints = endpointsChanged ? endpoints : null,
            Overlay = overlayChanged ? overlay : null,
            Managers = managersChanged ? managers : null,
            Role = role == sent.Role ? null : role,
            TrustedRoots = roots,
            Registry = registry,
            RemovedNodes = removedNodes,
        };
        var known = sent.Tasks.RemoveRange(removed).SetItems(changed.Select(t => KeyValuePair.Create(t.Id, t)));
        return (message, new(
            message.Sequence, true, known, networks, endpointsChanged
                ? endpoints
                : sent.Endpoints, overlay, payloads.After(sent.Payloads), managers, role, state.Security)
        {
            Registry = cluster.Registry,
            Revocations = state.Revocations,
        });
    }

    private static (Assignments, SentState) PayloadsAlone(PayloadPlan payloads, string session, SentState sent)
    {
        var message = new Assignments
        {
            SessionId = session,
            Sequence = sent.Sequence + 1,
            Partial = true,
            Secrets = payloads.Secrets,
            Configs = payloads.Configs,
            Logins = payloads.Logins,
            RemovedPayloads = payloads.Removed,
        };
        return (message, sent with { Sequence = message.Sequence, Payloads = payloads.After(sent.Payloads) });
    }

    /// <summary>Changes that the node itself has reported do not count: they are not sent back to it.</summary>
    private static bool SameForNode(ServiceTask before, ServiceTask now) =>
        before.DesiredState == now.DesiredState && ReferenceEquals(before.NetworksAttachments, now.NetworksAttachments);

    private static ImmutableArray<Network> Networks(ClusterState state, List<ServiceTask> tasks, NodeId node) =>
    [
        .. tasks.SelectMany(t => t.NetworksAttachments).Select(a => a.NetworkId)
            .Concat(AttachedPlan.OnNode(state, node).Select(a => a.Container.NetworkId)).Distinct().Order()
            .Select(id => state.Networks.GetValueOrDefault(id) ?? state.LeavingNetworks.GetValueOrDefault(id)).OfType<Network>(),
    ];

    /// <summary>
    /// The trusted roots if they have changed, else null. They are put together at each call, so they are compared only if the security is
    /// another record.
    /// </summary>
    private static string? NewRoots(ClusterSecurity? sent, ClusterSecurity? now) =>
        !ReferenceEquals(sent, now) && now?.TrustedRootsPem is { } roots && roots != sent?.TrustedRootsPem ? roots : null;

    private static List<NodeId> RemovedNodes(
        BTreeMap<NodeId, Revocation>? sent, BTreeMap<NodeId, Revocation> now) =>
        ReferenceEquals(sent, now)
            ? []
            : [.. now.Values.Where(r => r.Removed && sent?.GetValueOrDefault(r.NodeId) is not { Removed: true }).Select(r => r.NodeId)];

    /// <summary>The node's present role, which is not always the requested one (<see cref="NodeSpec.Role"/>).</summary>
    private static NodeRole? Role(ClusterState state, NodeId node) =>
        state.Nodes.TryGetValue(node, out var known) ? known.ManagerStatus is null ? NodeRole.Worker : NodeRole.Manager : null;

    private static TaskAssignment Assignment(EndpointMap cluster, ServiceTask task) => new()
    {
        Task = task,
        OthersListen = task.Spec.Networks.Count > 0 && task.Status.State < TaskState.Running
            ? cluster.ListeningPorts.Value.GetValueOrDefault(task.ServiceId, [])
            : [],
        ServiceLabels = cluster.State.Services.TryGetValue(task.ServiceId, out var service)
            ? service.Spec.Labels
            : new TaskAssignment { Task = task }.ServiceLabels,
    };
}
