using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>Identifies a slot within its service: a replica's number from 1, or number 0 and the node for a global service.</summary>
internal readonly record struct SlotId(int Number, NodeId Node = default) : IComparable<SlotId>
{
    internal static SlotId For(ServiceTask task) => task.Slot == 0 ? new(0, task.NodeId) : new(task.Slot);

    public int CompareTo(SlotId other) => Number != other.Number ? Number.CompareTo(other.Number) : Node.CompareTo(other.Node);
}
