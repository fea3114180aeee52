using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>The control loop's record of one service: the slots that it has to plan, and the sums over those that it has planned.</summary>
internal sealed class ServiceWork(ServiceId id)
{
    private readonly SortedSet<SlotId> slots = [];

    /// <summary>
    /// The rest of a range of slots. A range is not expanded: it may have 100,000 slots, or be all slots of a million tasks.
    /// </summary>
    private (SlotId First, int Last)? range;

    private List<SlotId>? later;

    internal ServiceId Id => id;

    /// <summary>The service as a whole has to be planned, after its slots.</summary>
    internal bool IsDirty { get; set; }

    internal bool IsQueued { get; set; }

    internal bool HasSlots => slots.Count > 0 || range is not null;

    /// <summary>Complete only while no slot is left to plan.</summary>
    internal UpdateProgress Update => field ??= new();

    /// <summary>Complete only while no slot is left to plan.</summary>
    internal JobProgress Job => field ??= new();

    /// <summary>The slots that are still to be removed for this version of the spec. They are chosen once, not in every turn.</summary>
    internal (ObjectVersion Spec, Queue<SlotId> Slots)? Excess { get; set; }

    internal void Add(SlotId slot) => slots.Add(slot);

    /// <summary>Plans the slot again with the next key of the service, because it waits for other slots.</summary>
    internal void AddLater(SlotId slot) => (later ??= []).Add(slot);

    internal void AddWaiting()
    {
        if (later is not null)
            slots.UnionWith(later);
        later = null;
    }

    internal void Add(SlotRangeKey key) => range = range is { } known
        ? (key.First <= known.First.Number ? new(key.First) : known.First, Math.Max(key.Last, known.Last))
        : (new(key.First), key.Last);

    /// <summary>Takes each slot as it is enumerated. Single slots come first, so that a change does not wait for a range.</summary>
    internal IEnumerable<SlotId> TakeSlots(ClusterState state, Service service)
    {
        // A slot is planned once for each call: the commands of the first time are not applied yet.
        if (slots.Count > 0)
        {
            while (slots.Count > 0)
            {
                var slot = slots.Min;
                slots.Remove(slot);
                yield return slot;
            }
        }
        else if (range is var (first, last))
        {
            using var listed = SlotPlan.List(state, service, first).TakeWhile(slot => slot.Number <= last).GetEnumerator();
            range = listed.MoveNext() ? (listed.Current, last) : null;
            while (range is var (slot, _))
            {
                range = listed.MoveNext() ? (listed.Current, last) : null;
                yield return slot;
            }
        }
    }
}
