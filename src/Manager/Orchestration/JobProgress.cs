namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The slots of a replicated job that run and that are still open. The control loop records each slot when it plans it, so that
/// <see cref="JobPlan"/> need not read all of them.
/// </summary>
internal sealed class JobProgress
{
    private readonly SortedSet<int> open = [];
    private readonly HashSet<int> live = [];

    /// <summary>
    /// The slots that are not filled, lowest first. After the job was shrunk, this includes numbers that it no longer has.
    /// </summary>
    internal IEnumerable<int> Open => open;

    internal int LiveSlots => live.Count;

    internal void Record(Slot slot)
    {
        var number = slot.Id.Number;
        _ = slot.IsFilled ? open.Remove(number) : open.Add(number);
        _ = slot.Live.IsEmpty ? live.Remove(number) : live.Add(number);
    }
}
