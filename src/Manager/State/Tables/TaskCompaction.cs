using System.Collections.Frozen;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// Makes the parts of a task small before they are stored, without changing their JSON. Read from JSON, each task has its own copy of
/// every id, message and empty list, which is a third of its memory.
/// </summary>
internal static class TaskCompaction
{
    /// <summary>The messages that most tasks have. Any other is stored as it is.</summary>
    private static readonly FrozenSet<string> Messages = FrozenSet.Create(
        StringComparer.Ordinal,
        "created", "pending task scheduling", "scheduler assigned task to node", "accepted", "preparing", "prepared", "starting", "started",
        "finished", "shutdown");

    private static readonly TaskPortStatus NoPorts = new();
    private static readonly TaskHandover NoEvictions = new();

    /// <summary>For a task of a snapshot. The state has the snapshot's nodes, networks and services already.</summary>
    /// <param name="versions">The versions that earlier tasks have.</param>
    internal static ServiceTask Compact(ServiceTask task, ClusterState state, HashSet<ObjectVersion> versions)
    {
        var service = state.Services.GetValueOrDefault(task.ServiceId);
        return task with
        {
            Version = Share(task.Version, versions),
            SpecVersion = task.SpecVersion is { } spec ? Share(spec, versions) : null,
            JobIteration = task.JobIteration is { } run ? Share(run, versions) : null,
            Labels = task.Labels.Count == 0 ? FrozenDictionary<string, string>.Empty : task.Labels,
            ServiceId = service?.Id ?? task.ServiceId,
            ServiceName = service?.Spec.Name == task.ServiceName ? service.Spec.Name : task.ServiceName,
            NodeId = state.Nodes.GetValueOrDefault(task.NodeId)?.Id ?? task.NodeId,
            HostPorts = Compact(task.HostPorts),
            Handover = Compact(task.Handover),
            Status = Compact(task.Status),
            NetworksAttachments = Compact(task.NetworksAttachments, task.Spec, state.Networks),
        };
    }

    internal static TaskHandover? Compact(TaskHandover? handover) => handover is { Evicts.Count: 0 } ? NoEvictions : handover;

    internal static ServiceTaskStatus Compact(ServiceTaskStatus status) => status with
    {
        Message = status.Message is { } message && Messages.TryGetValue(message, out var known) ? known : status.Message,
        Listens = Compact(status.Listens),
        PortStatus = status.PortStatus is { Ports.Count: 0 } ? NoPorts : status.PortStatus,
    };

    internal static IReadOnlyList<NetworkAttachment> Compact(
        IReadOnlyList<NetworkAttachment> attachments, TaskSpec spec, BTreeMap<NetworkId, Network> networks) =>
        attachments.Count == 0 ? [] : attachments.Select((attachment, i) => attachment with
        {
            NetworkId = networks.GetValueOrDefault(attachment.NetworkId)?.Id ?? attachment.NetworkId,
            Addresses = Compact(attachment.Addresses),
            Aliases = i < spec.Networks.Count && spec.Networks[i].Aliases.SequenceEqual(attachment.Aliases, StringComparer.Ordinal)
                ? spec.Networks[i].Aliases
                : Compact(attachment.Aliases),
        }).ToArray();

    /// <summary>An array is one object where a list is two, and all empty ones are the same.</summary>
    internal static T[] Compact<T>(IEnumerable<T> items) => items as T[] ?? [.. items];

    private static ObjectVersion Share(ObjectVersion version, HashSet<ObjectVersion> versions)
    {
        if (!versions.TryGetValue(version, out var known))
            versions.Add(known = version);
        return known;
    }
}
