using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The properties of a task that tables depend on. A change of the task that leaves them equal concerns no other node.</summary>
/// <remarks>
/// A task is listed from its placement until its container is gone, whatever its state, so that its first and its last packet get through.
/// The tasks of a silent node stay listed, but do not serve: the node may have lost only its connection to the managers.
/// </remarks>
/// <param name="Name">The task's own name; null if it has none.</param>
/// <param name="Peer">The data address of its node.</param>
/// <param name="HasNames">False for a task that is only on the ingress network.</param>
internal sealed record PlacedTask(
    TaskId Id, string? Name, NodeEntry Node, string? Peer, IReadOnlyList<NetworkAttachment> Attachments, bool HasNames, bool IsRunning,
    bool IsServing)
{
    internal uint Hash { get; } = HashRange.Hash(Id.Value);

    /// <summary>Null if no table lists the task.</summary>
    internal static PlacedTask? From(ServiceTask? task, NodeDirectory nodes) =>
        task is { NetworksAttachments.Count: > 0, Status.State: >= TaskState.Assigned, IsGone: false }
        && nodes.Find(task.NodeId) is { Location.State: not null } node
            ? new(task.Id, task.Name, node, node.Location.Address, task.NetworksAttachments, task.Spec.Networks.Count > 0,
                task.Status.State == TaskState.Running, task.IsServing && node.Location.IsUp)
            : null;

    /// <summary>The address without its prefix length.</summary>
    internal static string Plain(string cidr) => cidr.IndexOf('/', StringComparison.Ordinal) is >= 0 and var end ? cidr[..end] : cidr;
}
