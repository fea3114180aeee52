using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Discovery;

/// <summary>The facts from which one round of a search begins.</summary>
/// <param name="Managers">The managers on other nodes, with their last known addresses.</param>
internal sealed record SearchView(NodeIdentity Own, bool HasSession, IReadOnlyList<ManagerPeer> Managers)
{
    /// <summary>See <see cref="HeartbeatReply.Spread"/>.</summary>
    internal TimeSpan Spread { get; init; }

    /// <summary>The cluster ports of the other nodes in this node's state. Empty on a worker.</summary>
    internal IEnumerable<string> Nodes { get; init; } = [];

    /// <summary>See <see cref="NodeContact.Floating"/>.</summary>
    internal IReadOnlyList<string> Floating { get; init; } = [];

    /// <summary>See <see cref="NodeContact.Predecessors"/>.</summary>
    internal IReadOnlyList<ulong> Predecessors { get; init; } = [];

    /// <summary>Those of the nodes that have fallen silent.</summary>
    internal IEnumerable<string> SilentNodes { get; init; } = [];
}
