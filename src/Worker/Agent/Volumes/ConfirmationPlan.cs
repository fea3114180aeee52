using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>A copy that the record allows to delete, and the node that has its writes according to the record.</summary>
/// <param name="Copy">The name of the kept or internal copy.</param>
/// <param name="Epoch">The epoch of the copy's data.</param>
internal sealed record RedundantCopy(string Copy, ulong Epoch, NodeId Holder)
{
    /// <summary>Null unless it is a replica with a complete copy.</summary>
    public CopyMark? Mark { get; init; }

    /// <summary>The holder's kept copy that has the writes. Null: its active data has them.</summary>
    public string? KeptAs { get; init; }
}

/// <summary>Decides whether the data on a living node covers a copy.</summary>
internal static class ConfirmationPlan
{
    /// <param name="held">Null: the holder's release cannot say. It is alive then, and the record has its reports.</param>
    internal static bool IsCovered(VolumeRole role, RedundantCopy copy, HeldCopies? held)
    {
        if (held is null)
            return true;
        if (copy.KeptAs is { } kept)
            return held.Kept.Contains(kept, StringComparer.Ordinal);
        if (held.Active is not { } active || active.Epoch != role.Record.Epoch)
            return false;
        if (copy.Mark is { } mark)
            return AncestryPlan.Supersedes(active, role.Node, mark);
        return copy.Epoch == active.Epoch || active.Ancestors.Any(ancestor => ancestor.Node is null && ancestor.Epoch == copy.Epoch);
    }
}
