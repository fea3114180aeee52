using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Joining;

/// <summary>Decides whether a manager may leave its swarm without <c>--force</c>, and explains the consequences to the operator.</summary>
internal static class LeavePlan
{
    /// <summary>The reason why a manager does not leave without <c>--force</c>.</summary>
    /// <param name="view">The members of the Raft group; null if the manager does not run.</param>
    internal static string Refusal(NodeId self, bool locked, ManagersView? view)
    {
        if (locked)
            return "Swarm is encrypted and locked. Unlock it first, or use the \"--force\" option to leave the swarm anyway.";
        var voters = view?.Members.Count(m => m.Votes) ?? 0;
        if (voters <= 1)
            return "This node is the last manager of its swarm: leaving erases the swarm's state and its services. Use the \"--force\" option to leave anyway.";
        var others = voters - 1;
        var reachable = view!.Members.Count(m => m is { Votes: true, Reachable: true } && m.Node != view.Self);
        const string warning = "You are attempting to leave the swarm on a node that is participating as a manager.";
        return reachable > others / 2
            ? $"{warning} Demote it first (\"orch node demote {self}\" on a manager), or use the \"--force\" option: "
                + $"the other {others} managers continue without it."
            : $"{warning} Removing this node leaves {reachable} reachable managers out of {others}, which is not a majority: the swarm could only be recovered with \"--force-new-cluster\". Use the \"--force\" option to leave anyway.";
    }
}
