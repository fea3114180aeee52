using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Identity;

/// <summary>The removed nodes that the managers have reported. They are a worker's list of revoked certificates.</summary>
internal sealed class RemovedNodes
{
    private volatile ImmutableHashSet<NodeId> known = [];

    /// <summary>A session's complete message replaces the list: a cluster that was restored from a backup has some nodes again.</summary>
    internal void Apply(Assignments message) => known = (message.Complete ? [] : known).Union(message.RemovedNodes);

    /// <summary>The reason why the node is refused; null if it is not.</summary>
    internal string? Refuse(NodeId node) => known.Contains(node) ? $"node {node} was removed from this cluster" : null;
}
