using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Routes.Dispatch;

/// <summary>The nodes that run a proxy, and their common table. It marks the feeds that a change of either concerns.</summary>
internal sealed class ProxyDirectory(NodeDirectory nodes)
{
    /// <summary>Those of <see cref="Nodes"/> that also leave DNS.</summary>
    private readonly HashSet<NodeEntry> outNodes = [];

    internal HashSet<NodeEntry> Nodes { get; } = [];

    internal ProxyTable Table { get; private set; } = ProxyTable.Empty;

    /// <summary>Visitors are better off with a node that is impaired or about to stop than with none.</summary>
    private bool HasServingNode => outNodes.Count < Nodes.Count;

    /// <summary>Whether the node's proxy fails the check of load balancers.</summary>
    internal bool IsOut(NodeEntry node) => HasServingNode && outNodes.Contains(node);

    /// <summary>Passes over all nodes with the first route, with the last one, and when the proxies get another label.</summary>
    internal void Follow(ClusterState before, ClusterState state)
    {
        var (old, index) = (before.RouteIndex, state.RouteIndex);
        if (old.IsEmpty && index.IsEmpty)
            return;
        var changed = state.Nodes.ChangesSince(before.Nodes).Select(change => change.Key);
        var concernsAll = (old.IsEmpty, old.Config.NodeLabel) != (index.IsEmpty, index.Config.NodeLabel);
        var hadServingNode = HasServingNode;
        foreach (var id in concernsAll ? changed.Union(state.Nodes.Keys) : changed)
        {
            var node = nodes[id];
            if (ProxyNodes.Includes(state, state.Nodes.GetValueOrDefault(id)) ? Nodes.Add(node) : Nodes.Remove(node))
                node.Mark(FeedParts.Proxy | FeedParts.Urgent);
            if (Nodes.Contains(node) && PublicAddresses.IsOut(state, state.Nodes[id]) ? outNodes.Add(node) : outNodes.Remove(node))
                node.Mark(FeedParts.Proxy | FeedParts.Urgent);
        }

        foreach (var node in hadServingNode == HasServingNode ? [] : outNodes.OrderBy(node => node.Id).ToList())
            node.Mark(FeedParts.Proxy | FeedParts.Urgent);
        (var former, Table) = (Table, Table.After(before, state));
        foreach (var node in ReferenceEquals(former, Table) ? [] : Nodes.OrderBy(node => node.Id).ToList())
            node.Mark(FeedParts.Proxy | FeedParts.Urgent);
    }
}
