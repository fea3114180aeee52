using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>A volume's record as it concerns one node.</summary>
internal sealed record VolumeRole(NodeId Node, VolumeAssignment Assignment)
{
    internal OwnedVolume Record => Assignment.Volume;

    internal bool IsPrimary => Record.Primary == Node;

    internal bool IsStandby => !IsPrimary && Record.Standbys.Contains(Node);

    internal bool IsTarget => !IsPrimary && Record.Move?.Target == Node;

    /// <summary>Another node could take the volume over.</summary>
    internal bool HasStandbys => IsPrimary && Record.Standbys.Count > 0;

    internal bool NeedsLease => IsPrimary && Record.NeedsLease;

    /// <summary>The volume is active here, and no copy, move or failover ties its steps to the records of other volumes.</summary>
    internal bool IsSettled => IsPrimary && Record is
    {
        IsActive: true, Standbys.Count: 0, FormerCopies.Count: 0, Move: null, Restore: null, Share: null,
        Origin.Kind: not VolumeOriginKind.Failover,
    };

    internal IEnumerable<FormerCopy> FormerCopies => Record.FormerCopies.Where(copy => copy.Node == Node);

    /// <summary>The leader's pending order to keep a copy that may be the last one.</summary>
    internal FormerCopy? OrderToKeep => FormerCopies.LastOrDefault(copy => copy is { Kind: FormerCopyKind.Diverged, KeptAs: null });

    /// <summary>Whether both are of the same record and epoch, and so have the same primary.</summary>
    internal bool HasEpochOf(VolumeRole? other) => other is not null && other.Record.Id == Record.Id && other.Record.Epoch == Record.Epoch;
}
