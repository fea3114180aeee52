using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>The predicates on one task that plans, indexes and the dispatcher share.</summary>
internal static class TaskPredicates
{
    extension(ServiceTask task)
    {
        /// <summary>It is meant to run, now or after a delay.</summary>
        internal bool IsLive => task.DesiredState <= TaskState.Running;

        /// <summary>The task runs, is meant to run and is healthy. Nodes send no new connections to an unhealthy task.</summary>
        internal bool IsServing => task is { Status: { State: TaskState.Running, Err: null }, DesiredState: TaskState.Running };

        /// <summary>A tool has stopped its container, and has not started it again.</summary>
        internal bool IsStoppedByTool => task.Status is { Cause: nameof(ProblemTypes.TaskStopped), ContainerStatus.Pid: 0 };

        /// <summary>It has a node and has not ended there, so it holds its reservations and host ports.</summary>
        internal bool OccupiesNode => task.Status.State is >= TaskState.Assigned and <= TaskState.Running;

        /// <summary>Its node may run its program: it is no longer only prepared, and has not ended.</summary>
        internal bool MayRun => task.OccupiesNode && task.DesiredState >= TaskState.Running;

        /// <summary>No host has anything of it: it never reached one, or it has ended there. Until then it holds its addresses.</summary>
        internal bool IsGone => !task.IsLive && !task.OccupiesNode;

        /// <summary>It is prepared, or on its way there, and starts only after the slot's old task has ended.</summary>
        internal bool AwaitsHandover => task is { Handover: not null, DesiredState: TaskState.Ready };

        /// <summary>A rebalancing has created it, or it is a stand-in: the task that it is to replace may keep the slot.</summary>
        internal bool IsTentative => task.Replaces is { Target: not null } or { IsStandIn: true };

        /// <summary>Its node, or the one that a rebalancing has chosen for it. Empty while any node may take it.</summary>
        internal NodeId RequiredNode => task.Replaces?.Target ?? task.NodeId;

        /// <summary>The time for which a task ran before it ended; zero if it never ran. Both ends are of one clock.</summary>
        internal TimeSpan RunTime => task.Status.RanFor > TimeSpan.Zero ? task.Status.RanFor
            : task.UpdatedAt > task.RunningSince ? task.UpdatedAt - task.RunningSince.Value
            : TimeSpan.Zero;

        /// <summary>
        /// Its container was started and its hooks have ended, or it has completed. A program gets a short time to listen, after which its
        /// task says what it waits for.
        /// </summary>
        internal bool HasStarted => task.Status.State switch
        {
            TaskState.Starting when task.Status is { AwaitsListener: true, Err: null } => false,
            TaskState.Starting => task is { Status: { ContainerStatus: not null, RunsHooks: false }, DesiredState: TaskState.Running },
            TaskState.Running => task.DesiredState == TaskState.Running,
            TaskState.Complete => true,
            _ => false,
        };
    }
}
