using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Reaches the volumes on the nodes' disks. A call has a time limit, and a node's failure is a part of its result.</summary>
public interface INodeVolumes
{
    /// <summary>All local volumes of these nodes, with their copies.</summary>
    Task<IReadOnlyList<NodeStorage>> ListAsync(ClusterState state, IReadOnlyList<Node> nodes, CancellationToken stop);

    /// <returns>Null if the volume is gone, else the reason why it is not.</returns>
    Task<string?> RemoveAsync(ClusterState state, Node node, string name, CancellationToken stop);
}
