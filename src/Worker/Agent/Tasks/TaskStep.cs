using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>The next action of an agent for a task.</summary>
internal enum TaskAction
{
    /// <summary>Nothing until something changes.</summary>
    None,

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
/// <param name="Ready">Its readiness check passes, or it has none.</param>
internal readonly record struct ObservedContainer(
    bool Started, bool Watched, HealthState Health, HookState Hooks = HookState.Done, bool Listens = true, bool Ready = true)
{
    /// <summary>A failing health check does not end the container before its task has run, as under Compose.</summary>
    internal bool MayStartSlowly { get; init; }
}

/// <summary>Decides a task's next step from its desired and its observed state.</summary>
internal static class TaskStep
{
    internal static TaskAction Next(TaskState desired, TaskState observed, ObservedContainer seen)
    {
        if (observed.IsTerminal())
            return desired == TaskState.Remove ? TaskAction.Remove : TaskAction.None;
        if (desired >= TaskState.Shutdown)
            return TaskAction.Stop;
        return observed switch
        {
            <= TaskState.Assigned => TaskAction.Accept,
            TaskState.Accepted => TaskAction.BeginPreparing,
            TaskState.Preparing => TaskAction.Prepare,
            // A task whose desired state is Ready waits here: the task that it replaces must end first.
            TaskState.Ready => desired >= TaskState.Running ? TaskAction.BeginStarting : TaskAction.None,
            TaskState.Starting when !seen.Started => TaskAction.Start,
            TaskState.Starting or TaskState.Running when !seen.Watched => TaskAction.Watch,
            TaskState.Starting when seen is { Health: HealthState.Unhealthy, MayStartSlowly: false } => TaskAction.Fail,
            TaskState.Running when seen.Health == HealthState.Unhealthy => TaskAction.Fail,
            TaskState.Starting when seen.Hooks != HookState.Done => seen.Hooks switch
            {
                HookState.Due => TaskAction.BeginHooks,
                HookState.Succeeded => TaskAction.EndHooks,
                HookState.Failed => TaskAction.Fail,
                _ => TaskAction.None,
            },
            TaskState.Starting when !seen.Ready => TaskAction.None,
            TaskState.Starting when seen.Health == HealthState.Healthy || seen is { Health: HealthState.Unchecked, Listens: true } =>
                TaskAction.Run,
            TaskState.Starting or TaskState.Running => TaskAction.None,
            _ => throw new System.Diagnostics.UnreachableException($"unexpected state {observed} of a task that has not ended"),
        };
    }
}
