using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>Exceptions with which several parts of the node fail a request.</summary>
internal static class RaftErrors
{
    internal static NotLeaderException NotLeader(RaftCore core) => new(core.Leader.IsNone || core.Leader == core.Self ? null : core.Leader);

    internal static ProposalDroppedException Stopping() => new("this manager is stopping");
}
