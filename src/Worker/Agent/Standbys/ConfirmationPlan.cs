using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>A copy that the record allows to delete, and the node that has its writes according to the record.</summary>
/// <param name="Copy">The name of the kept or internal copy.</param>
/// <param name="Epoch">The epoch of the copy's data.</param>
internal sealed record RedundantCopy(string Copy, ulong Epoch, NodeId Holder)
{
    /// <summary>Null unless it is a received copy with a complete copy.</summary>
    public CopyMark? Mark { get; init; }

    /// <summary>The holder's kept copy that has the writes. Null: its active data has them.</summary>
    public string? KeptAs { get; init; }

    /// <summary>It is a former primary's data, and has the fingerprint of the standby copy that has taken over.</summary>
    public bool IsEqual { get; init; }
}

/// <summary>The reason why a copy stays.</summary>
internal sealed record CopyRefusal(string Reason)
{
    /// <summary>The holder's files do not prove the copy redundant, and will not do so later.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Nothing has failed: the two nodes are still reading.</summary>
    public bool IsReading { get; init; }
}

/// <summary>Decides whether the data on a living node covers a copy.</summary>
internal static class ConfirmationPlan
{
    /// <summary>Null: nothing in this reply speaks against the deletion.</summary>
    internal static CopyRefusal? Judge(VolumeRole role, RedundantCopy copy, HeldCopies? held)
    {
        if (held is not { ReadsFiles: true })
            return new("it cannot compare the files until it is upgraded");
        if (!IsCovered(role, copy, held))
            return new("its data is missing, or does not descend from this copy");
        if (held.Comparison?.Differs is { } path)
            return new($"one of the two nodes has damaged bytes in {path}") { IsFinal = true };

        // In a file that was written since, damage looks like a write. Only a read before the takeover can tell them apart.
        var isUnproved = copy.IsEqual && held is { Comparison.HasChanged: true, Active.WasRead: false };
        return isUnproved ? new("it has written files that it had not read before the failover") { IsFinal = true } : null;
    }

    internal static bool IsCovered(VolumeRole role, RedundantCopy copy, HeldCopies held)
    {
        if (copy.KeptAs is { } kept)
            return held.Kept.Contains(kept, StringComparer.Ordinal);
        if (held.Active is not { } active || active.Epoch != role.Record.Epoch)
            return false;
        if (copy.Mark is { } mark)
            return AncestryPlan.Supersedes(active, role.Node, mark);
        return copy.Epoch == active.Epoch || active.Ancestors.Any(ancestor => ancestor.Node is null && ancestor.Epoch == copy.Epoch);
    }
}
