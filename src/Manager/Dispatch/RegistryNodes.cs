using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The nodes that serve the cluster's registry. Every node needs all of them, to find the same nodes for a blob.</summary>
internal sealed class RegistryNodes(NodeDirectory directory)
{
    /// <summary>
    /// A large cluster is woken for changes of this list at most once in this time for each of its nodes. A node that gets a message for
    /// another reason gets the changes with it.
    /// </summary>
    private static readonly TimeSpan IntervalPerNode = TimeSpan.FromMilliseconds(10);

    private bool hasChanged;
    private TimeSpan quietUntil;

    /// <summary>Empty while the registry has never been used.</summary>
    internal BTreeMap<NodeId, RegistryNode> Current { get; private set; } = BTreeMap<NodeId, RegistryNode>.Empty;

    internal TimeSpan? WakeAt => hasChanged ? quietUntil : null;

    /// <param name="node">Null if it was removed.</param>
    internal void Set(NodeId id, Node? node)
    {
        var before = Current.GetValueOrDefault(id);
        var now = node is null ? null : new RegistryNode
        {
            Id = id, Hosts = RegistryHosts.For(node), Address = WireGuardNodes.DialAddress(node) ?? "",
            Up = node.Status.State == NodeState.Ready, IsManager = RegistryRights.IsTrusted(node),
        };
        if ((before?.Address, before?.Up, before?.IsManager) == (now?.Address, now?.Up, now?.IsManager)
            && (before?.Hosts ?? []).SequenceEqual(now?.Hosts ?? []))
            return;
        (Current, hasChanged) = (Current.SetOrRemove(id, now), true);
    }

    internal void MarkIfDue(TimeSpan now)
    {
        if (!hasChanged || now < quietUntil)
            return;
        (hasChanged, quietUntil) = (false, directory.IsLarge ? now + (IntervalPerNode * Current.Count) : now);
        directory.MarkAll(FeedParts.Cluster);
    }
}
