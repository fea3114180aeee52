using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The slots of a job that run, stop and are still open. The control loop records each slot when it plans it, so that
/// <see cref="JobPlan"/> and <see cref="JobRunPlan"/> need not read all of them.
/// </summary>
internal sealed class JobProgress
{
    private readonly SortedSet<int> open = [];
    private readonly HashSet<SlotId> live = [];
    private readonly HashSet<SlotId> stopping = [];

    /// <summary>
    /// The slots of a replicated job that are not filled, lowest first. After the job was shrunk, this includes numbers that it no longer
    /// has.
    /// </summary>
    internal IEnumerable<int> Open => open;

    internal int LiveSlots => live.Count;

    /// <summary>The slots with a task that has to stop and may still run, on a node that is not lost.</summary>
    internal int StoppingSlots => stopping.Count;

    /// <summary>No task of the present run is live, and no further one will be created.</summary>
    internal bool IsFinished(Service job) => live.Count == 0 && (open.Count == 0 || open.Min > SlotPlan.Count(job));

    internal void Record(Slot slot)
    {
        var id = slot.Id;
        if (!slot.Service.Spec.Mode.IsGlobal)
            _ = slot.IsFilled ? open.Remove(id.Number) : open.Add(id.Number);
        _ = slot.Live.IsEmpty ? live.Remove(id) : live.Add(id);
        _ = slot.Former.Any(IsStopping) || slot.Tasks.Any(IsStopping) ? stopping.Add(id) : stopping.Remove(id);

        bool IsStopping(ServiceTask task) => !task.IsLive && task.OccupiesNode && !slot.Context.IsLost(task);
    }
}
