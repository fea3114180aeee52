using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Begins and ends the pause of a restored cluster. Only a restore begins one, so it interrupts no loop.</summary>
public static class PauseSteps
{
    /// <summary>False for a node that has not connected since the restore. It may be the original's, and trusts the same CA.</summary>
    public static bool MayCall(ClusterState state, Node node) => !state.IsPaused || node.Status.State != NodeState.Down;

    /// <summary>The other nodes are down until they connect, so that no task sends them traffic.</summary>
    internal static void Pause(Draft draft, NodeId self)
    {
        draft.Record(draft.Swarm! with { IsPaused = true, RepositoryCreator = null });
        foreach (var other in draft.Nodes.Keys.Where(id => id != self).ToList())
            NodeSteps.SetState(draft, new(other, NodeState.Down, NodeLoss.Unheard, draft.At) { At = draft.At });
        SessionSteps.EndAll(draft); // some may have been ended since the backup
        SkipDueRuns(draft);
    }

    internal static void Resume(Draft draft)
    {
        if (draft.Swarm is not { IsPaused: true } swarm)
            return;
        draft.Put(swarm with { IsPaused = false });
        SkipDueRuns(draft);
    }

    private static void SkipDueRuns(Draft draft)
    {
        foreach (var service in draft.Services.Values)
            ScheduleSteps.BeginAfterRestore(draft, service);
    }
}
