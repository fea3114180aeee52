using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The sums over the <see cref="SlotProgress"/> of one service's slots. The control loop records each slot when it plans it, so that
/// <see cref="UpdatePlan"/> need not read all of them. It is derived from the state alone: a new leader builds it again.
/// </summary>
internal sealed class UpdateProgress
{
    private readonly Dictionary<SlotId, SlotProgress> slots = [];
    private readonly SortedSet<(UpdateRank Rank, SlotId Slot)> next = [];
    private readonly SortedSet<SlotId> failed = [];
    private readonly SortedSet<SlotId> withoutNode = [];
    private readonly SortedSet<SlotId> blocked = [];
    private readonly int[] stages = new int[Enum.GetValues<UpdateStage>().Length];

    internal int Included { get; private set; }
    internal int Outdated { get; private set; }
    internal int Monitored { get; private set; }
    internal int OnProbation { get; private set; }

    /// <summary>The slots that need no further task from the update.</summary>
    internal int Taken => Included - next.Count;

    /// <summary>An outdated slot without a new task has a node, so its version could be kept.</summary>
    internal bool HasPlacedNext => next.Count > 0 && next.Max.Rank > UpdateRank.Unplaced;

    /// <summary>The outdated slots that have no new task yet, in the order in which they get one.</summary>
    internal IEnumerable<(UpdateRank Rank, SlotId Slot)> Next => next;

    internal IReadOnlyCollection<SlotId> Failed => failed;
    internal IReadOnlyCollection<SlotId> Blocked => blocked;

    /// <summary>The slots that count against the parallelism.</summary>
    internal int Busy => stages[(int)UpdateStage.Moving] + Missing;

    /// <summary>The first slot whose new task finds no node, if the update cannot go on until one of these does.</summary>
    internal SlotId? StalledAt => stages[(int)UpdateStage.Moving] == 0 && Missing > 0 ? withoutNode.Min : null;

    /// <summary>
    /// A slot that had no node before the update may go on without one. If it takes the node of another slot, that one may do without, too.
    /// But if fewer tasks find a node than before, the new version may fit nowhere: then the update leaves the old tasks alone.
    /// </summary>
    private int Missing =>
        stages[(int)UpdateStage.Waiting] + Math.Max(0, stages[(int)UpdateStage.Displaced] - stages[(int)UpdateStage.Gained]);

    internal void Record(SlotId slot, SlotProgress progress)
    {
        var before = slots.GetValueOrDefault(slot);
        if (before == progress)
            return;
        Count(slot, before, -1);
        Count(slot, progress, 1);
        if (progress != default)
            slots[slot] = progress;
        else if (slots.Remove(slot) && slots.Count == 0)
            slots.TrimExcess();
    }

    private static void Include<T>(SortedSet<T> set, T item, int sign) => _ = sign > 0 ? set.Add(item) : set.Remove(item);

    private void Count(SlotId slot, SlotProgress progress, int sign)
    {
        Included += progress.IsIncluded ? sign : 0;
        Outdated += progress.IsOutdated ? sign : 0;
        Monitored += progress.IsMonitored ? sign : 0;
        OnProbation += progress.IsOnProbation ? sign : 0;
        stages[(int)progress.Stage] += sign;
        if (progress.Rank is { } rank)
            Include(next, (rank, slot), sign);
        if (progress.HasFailed)
            Include(failed, slot, sign);
        if (progress.Stage is UpdateStage.Waiting or UpdateStage.Displaced)
            Include(withoutNode, slot, sign);
        if (progress.IsBlocked)
            Include(blocked, slot, sign);
    }
}
