using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Agent;

/// <summary>The next action of an agent for a task.</summary>
internal enum TaskWork
{
    /// <summary>Nothing until something changes.</summary>
    Rest,

    /// <summary>Report that the task was accepted.</summary>
    Accept,

    /// <summary>Report that its preparation begins.</summary>
    BeginPreparing,

    /// <summary>Download the image if necessary and create the container.</summary>
    Prepare,

    /// <summary>Report that its start begins.</summary>
    BeginStarting,

    /// <summary>Start the container.</summary>
    Start,

    /// <summary>Watch for the container's end and for changes of its health.</summary>
    Watch,

    /// <summary>Run the service's <c>post_start</c> hooks.</summary>
    BeginHooks,

    /// <summary>Report that all hooks succeeded.</summary>
    EndHooks,

    /// <summary>Report that the task runs: its container was started and is healthy or, if it has no health check, listens.</summary>
    Run,

    /// <summary>The container is unhealthy or a hook failed: stop the container, which ends the task as failed.</summary>
    Fail,

    /// <summary>Stop the container, which ends the task as shut down.</summary>
    Stop,

    /// <summary>Remove the container and forget the task.</summary>
    Remove,
}

/// <summary>The state of a task's container as its runner has observed it.</summary>
/// <param name="Started">This daemon has started the container or found it started.</param>
/// <param name="Watched">The runner watches for the container's end and changes of its health.</param>
/// <param name="Hooks">The progress of its <c>post_start</c> hooks.</param>
/// <param name="Listens">Its program listens, so clients are not refused.</param>
internal readonly record struct TaskSight(
    bool Started, bool Watched, HealthState Health, HookState Hooks = HookState.Done, bool Listens = true);

/// <summary>Decides a task's next step from its desired and its observed state.</summary>
internal static class TaskStep
{
    internal static TaskWork Next(TaskState desired, TaskState observed, TaskSight seen)
    {
        if (observed.IsTerminal())
            return desired == TaskState.Remove ? TaskWork.Remove : TaskWork.Rest;
        if (desired >= TaskState.Shutdown)
            return TaskWork.Stop;
        return observed switch
        {
            <= TaskState.Assigned => TaskWork.Accept,
            TaskState.Accepted => TaskWork.BeginPreparing,
            TaskState.Preparing => TaskWork.Prepare,
            // A task whose desired state is Ready waits here: the task that it replaces must end first.
            TaskState.Ready => desired >= TaskState.Running ? TaskWork.BeginStarting : TaskWork.Rest,
            TaskState.Starting when !seen.Started => TaskWork.Start,
            TaskState.Starting or TaskState.Running when !seen.Watched => TaskWork.Watch,
            TaskState.Starting or TaskState.Running when seen.Health == HealthState.Unhealthy => TaskWork.Fail,
            TaskState.Starting when seen.Hooks != HookState.Done => seen.Hooks switch
            {
                HookState.Due => TaskWork.BeginHooks,
                HookState.Succeeded => TaskWork.EndHooks,
                HookState.Failed => TaskWork.Fail,
                _ => TaskWork.Rest,
            },
            TaskState.Starting when seen.Health == HealthState.Healthy || seen is { Health: HealthState.Unchecked, Listens: true } =>
                TaskWork.Run,
            TaskState.Starting or TaskState.Running => TaskWork.Rest,
            _ => throw new System.Diagnostics.UnreachableException($"unexpected state {observed} of a task that has not ended"),
        };
    }
}
