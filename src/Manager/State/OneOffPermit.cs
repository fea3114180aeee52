using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State;

/// <summary>
/// Lets one container of one node get a service's image and join its networks, which a node otherwise may only for a task. The command
/// itself is not in the state: it lasts as long as its client's connection.
/// </summary>
/// <param name="Until">The latest time for the container's start. The container keeps its addresses afterwards.</param>
internal sealed record OneOffPermit(string Container, ServiceId ServiceId, NodeId NodeId, string Image, DateTimeOffset Until)
{
    /// <summary>The newest permits are kept. Each is needed only until its container has started.</summary>
    internal const int MaxCount = 256;

    /// <summary>Long enough for the download of a large image.</summary>
    internal static readonly TimeSpan Validity = TimeSpan.FromHours(1);

    /// <summary>The index of its log entry.</summary>
    public ulong Index { get; init; }

    public IReadOnlyList<NetworkId> Networks { get; init => field = value ?? []; } = [];

    internal static IEnumerable<OneOffPermit> OnNode(ClusterState state, NodeId node) =>
        state.OneOffPermits.Values.Where(permit => permit.NodeId == node);

    internal static bool Admits(ClusterState state, NodeId node, AttachedContainer container, DateTimeOffset now) => OnNode(state, node)
        .Any(permit => permit.Container == container.Name && permit.Networks.Contains(container.NetworkId) && now < permit.Until);
}
