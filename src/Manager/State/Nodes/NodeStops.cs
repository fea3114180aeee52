using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Nodes;

/// <summary>The predicates on a node's planned stop and failed disk that plans and the dispatcher share.</summary>
internal static class NodeStops
{
    extension(Node node)
    {
        /// <summary>It is up and active, does not shut down, and can write its data root.</summary>
        internal bool TakesTasks => node is
            { Status: { State: NodeState.Ready, ShutdownAt: null, DataRootFailedAt: null }, Spec.Availability: NodeAvailability.Active };

        /// <summary>The time from which it cannot write its volumes, or their records; null: it can.</summary>
        internal DateTimeOffset? DiskFailedAt => node.Status.VolumeDiskFailedAt ?? node.Status.DataRootFailedAt;

        /// <summary>Its shutdown waits for no replacement and no quorum any more.</summary>
        internal bool StopsAllTasks => node.Status is { State: not NodeState.Down, Stop.Stage: StopStage.Tasks };

        /// <summary>
        /// Whether its shutdown treats the task as a drain does. A task that gains nothing by leaving early stays to the last stage: the
        /// others may still use it. One with owned volumes leaves by their move.
        /// </summary>
        internal bool Evicts(ClusterState state, ServiceTask task) => node.Status.ShutdownAt is not null && (node.StopsAllTasks
            || (task is { Slot: > 0, JobIteration: null } && RestartRule.MayMove(state, task) && !LocalVolumes.Names(task.Spec).Any()));
    }
}
