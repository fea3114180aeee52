using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Shared.Verdicts;

/// <summary>The faults of a single task.</summary>
public static class TaskFaults
{
    private const int UnknownExitCode = 255;

    /// <summary>The task's error; else the reason why no published port leads to its program; else its lost processes.</summary>
    public static string? Describe(ServiceTaskStatus status) => status.Err is { Length: > 0 } error ? error
        : status is { State: TaskState.Running, PortMismatch: { IsTotal: true } mismatch } ? mismatch.Describe()
        : status is { State: TaskState.Starting or TaskState.Running, OomKills: > 0 and var kills }
            ? $"out of memory: {kills} {(kills == 1 ? "process" : "processes")} killed; the task keeps running"
        : null;

    /// <summary>The lost processes of a task that runs on, with the limit that they have met.</summary>
    public static string DescribeKills(ServiceTask task) => FormattableString.Invariant($"out of memory: {task.Status.OomKills} processes ")
        + (task.Spec.Resources?.Limits?.MemoryBytes is > 0 and var limit
            ? FormattableString.Invariant($"were killed at the limit of {limit >> 20} MiB")
            : "were killed because the node's memory was used up");

    /// <summary>The reason of a task for which <see cref="HasFailed"/> holds.</summary>
    public static string FailureReason(ServiceTask task) => task.Status.Err is { Length: > 0 } error ? error
        : task.Status.State == TaskState.Complete ? "the program exits, but the service must keep running"
        : task.Status.Message ?? "the task failed";

    /// <summary>The task has ended with an error, or although it was not meant to end.</summary>
    public static bool HasFailed(ServiceTask task, ServiceSpec service) => task.Status.State is TaskState.Failed or TaskState.Rejected
        || (task.Status.State == TaskState.Complete && (task.Status.IsRecycled || !Completion.MayEnd(service)));

    /// <summary>Nothing saw the container end, as after a crash or a power cut of its node. That is no fault of the program.</summary>
    public static bool EndedWithNode(ServiceTask task) =>
        task.Status is { State: TaskState.Failed, ContainerStatus.ExitCode: UnknownExitCode }
        && SlotJudge.CauseOf(task.Status) == ProblemTypes.TaskFailed;

    /// <summary>The task is meant to run on a node that is down. Its state is the last that the node reported.</summary>
    public static bool IsLost(ServiceTask task, IReadOnlyDictionary<NodeId, Node> downNodes) =>
        task.DesiredState < TaskState.Shutdown && !task.Status.State.IsTerminal() && downNodes.ContainsKey(task.NodeId);

    /// <summary>Only a slot with such a task can have a <see cref="SlotFailure"/>.</summary>
    public static bool IsSuspect(ServiceTask task, ServiceSpec service, IReadOnlyDictionary<NodeId, Node> downNodes) =>
        Describe(task.Status) is not null || HasFailed(task, service) || IsLost(task, downNodes);
}
