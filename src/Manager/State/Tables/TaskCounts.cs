using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The numbers of a service's tasks that meet each condition, so that no reader has to pass over the tasks.</summary>
/// <param name="Unfinished">Live, and not ended.</param>
/// <param name="Starting">Live, and not running yet.</param>
/// <param name="Started">See <c>HasStarted</c> in <see cref="TaskPredicates"/>.</param>
/// <param name="Failed">Failed or rejected.</param>
/// <param name="Running">Observed as running, whatever their desired state.</param>
internal readonly record struct TaskCounts(
    int All, int Unfinished, int Starting, int Started, int Serving, int Failed, int Live, int Running, int Complete)
{
    /// <param name="sign">1 to add the task, -1 to take it out.</param>
    internal TaskCounts Add(ServiceTask task, int sign) => new(
        All + sign,
        Unfinished + (task.IsLive && !task.Status.State.IsTerminal() ? sign : 0),
        Starting + (task.IsLive && task.Status.State < TaskState.Running ? sign : 0),
        Started + (task.HasStarted ? sign : 0),
        Serving + (task.IsServing ? sign : 0),
        Failed + (task.Status.State is TaskState.Failed or TaskState.Rejected ? sign : 0),
        Live + (task.IsLive ? sign : 0),
        Running + (task.Status.State == TaskState.Running ? sign : 0),
        Complete + (task.Status.State == TaskState.Complete ? sign : 0));
}

/// <summary>The counts of a service's tasks that share one instance of a template and one run of a job.</summary>
/// <param name="Slots">The slots whose newest task is one of them.</param>
/// <param name="CompletedSlots">Those of the slots whose newest task has completed.</param>
internal readonly record struct TemplateCounts(TaskSpec Template, ulong? JobIteration, TaskCounts Tasks, int Slots, int CompletedSlots)
{
    /// <summary>Those of the slots that have no live task, and whose newest task has done its work and is not restarted.</summary>
    internal int DoneSlots { get; init; }
}
