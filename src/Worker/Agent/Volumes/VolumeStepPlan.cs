using System.Diagnostics;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// Compares a volume's record with a node's disk, and decides the next step. Each step changes the disk atomically or can be repeated, so
/// the plan needs no memory of a crash. <see cref="FormerCopyPlan"/> decides all steps that delete data.
/// </summary>
internal static class VolumeStepPlan
{
    /// <summary>The time between two looks at a volume that keeps a step from being done.</summary>
    private static readonly TimeSpan InTheWayInterval = TimeSpan.FromSeconds(1);

    internal static VolumeStep Next(VolumeFacts facts)
    {
        // First, because it needs no free space.
        if (facts.Local is { Volume.Owner: { } owner, Mounted.Count: > 0 } && (facts.WentBack || MustKill(facts, owner)))
            return new(VolumeStepKind.KillContainers);
        if (facts.Role is not null && !facts.IsStored)
            return new(VolumeStepKind.StoreRecord);
        if (facts.Staged is { } staged && !IsAwaited(facts, staged))
        {
            return new(VolumeStepKind.KeepStaged)
            {
                Copy = staged.Kept ?? new(facts.Name, staged.Owner!.Id, staged.Owner.Epoch, FormerCopyKind.Diverged),
            };
        }

        if (facts.Role is { IsPrimary: true } && !facts.IsActive)
            return Activate(facts, facts.Role.Record);
        if (!facts.IsActive && facts.Local?.Volume.Owner is { } former)
            return Leave(facts, former);
        if (facts.IsActive && facts.State.ActiveEpoch != facts.Role!.Record.Epoch)
            return new(VolumeStepKind.StoreActive);
        if (facts.State.IsLeased && facts.Role is not { NeedsLease: true })
            return new(VolumeStepKind.EndLease);
        if (facts.HasCopy && facts.Role is not ({ IsStandby: true } or { IsTarget: true }))
            return FormerCopyPlan.DecideReceived(facts);
        return FormerCopyPlan.ExpireSources(facts) ?? new(VolumeStepKind.Forget);
    }

    /// <summary>The reason why no container may mount the node's volume of the record's name; null: it may.</summary>
    /// <param name="local">Null: the node has no such volume.</param>
    internal static string? Refusal(VolumeRole role, VolumeState state, StoredVolume? local)
    {
        var record = role.Record;
        if (!role.IsPrimary)
        {
            return role.IsTarget ? $"{record.Title} is moving to this node, and its data has not arrived yet"
                : local?.Owner is { } former && IsReplaced(role, former) ? $"{record.Title} is on another node now"
                : null;
        }

        if (local?.Owner?.IsOf(record) == true)
            return record.Move is { IsFinal: true } ? Moving(record) : null;
        return record.IsActive || state.ActiveEpoch == record.Epoch ? $"the data of {record.Title} is missing on this node"
            : record.Origin.Kind == VolumeOriginKind.Existing && local is not null ? null
            : $"the data of {record.Title} is not in place yet";
    }

    internal static string Moving(OwnedVolume record) => $"{record.Title} is moving to another node";

    private static string Outdated(VolumeRole role) =>
        "its data there was reverted to an older state, and accepts no writes while a standby has a newer copy. That copy takes over "
        + "when its node is ready. "
        + $"'orch volume promote {role.Record.Name} --from {role.Node}:{role.Record.Name}' continues with the old data instead";

    private static bool IsAwaited(VolumeFacts facts, StoredVolume staged) =>
        facts is { IsActive: false, Role.IsPrimary: true }
        && (staged.Owner?.IsOf(facts.Role.Record) ?? (staged.Name != facts.Name && staged.Name == facts.Role.Record.Origin.Copy));

    /// <summary>Without a record, an ended lease is the only sign that another node may have taken over.</summary>
    private static bool MustKill(VolumeFacts facts, VolumeOwner owner) => facts.Role is { } role && role.Record.Id == owner.Id
        ? HasPassed(role, owner) && (facts.State.IsLeased || IsReplaced(role, owner))
        : facts.State.IsLeased && !facts.HoldsLease;

    /// <summary>
    /// Whether the data of an earlier epoch has to give up the volume's name. Under "volume-data local", the next epoch
    /// begins with what its node has,
    /// and every node keeps its volume as it is.
    /// </summary>
    private static bool IsReplaced(VolumeRole role, VolumeOwner owner) => owner.Id == role.Record.Id && HasPassed(role, owner)
        && (role.Record.Origin.Kind != VolumeOriginKind.Existing || owner.Epoch >= role.Record.Epoch);

    /// <summary>Managers that have gone back in time may have given the same number, or a lower one, to another primary.</summary>
    private static bool HasPassed(VolumeRole role, VolumeOwner owner) => owner.Epoch < role.Record.Epoch || !role.IsPrimary;

    private static VolumeStep Activate(VolumeFacts facts, OwnedVolume record)
    {
        if (facts.IsRemoved)
            return new(VolumeStepKind.Wait);
        if (facts.WentBack)
            return new(VolumeStepKind.Wait) { Error = Outdated(facts.Role!) };

        // Managers of release 0.11.0 do not adopt a later epoch when their state has been restored from a backup.
        if (facts.Local?.Volume.Owner is { } newer && newer.Id == record.Id && newer.Epoch > record.Epoch)
            return new(VolumeStepKind.Claim);
        if (facts.IsMissing && facts.Staged is null)
            return PlanMissing(facts, record);
        if (record.Origin.Kind == VolumeOriginKind.Existing)
            return new(VolumeStepKind.Claim);

        if (record.Origin.Kind == VolumeOriginKind.Rejoin)
            return Rejoin(facts, record);

        // After a move, the former primary's containers have ended. In every other case it may still count on this node's lease.
        if (record.Origin.Kind != VolumeOriginKind.Move && facts.Granted > TimeSpan.Zero)
            return new(VolumeStepKind.Wait) { WakeAfter = facts.Granted };
        if (facts.Staged is null && record.Origin.Copy is { } copy)
            return Promote(facts, copy);
        if (facts.Staged is null && record.Origin.Kind != VolumeOriginKind.Empty)
            return Stage(facts, record);
        if (facts.Local is { } local)
            return Clear(facts, local, record);
        return new(facts.Staged is null ? VolumeStepKind.Claim : VolumeStepKind.Install);
    }

    /// <summary>A movable group has no data to lose. The files of a path may have vanished with its volume, as on a new host.</summary>
    private static VolumeStep PlanMissing(VolumeFacts facts, OwnedVolume record) => record switch
    {
        { IsMovableGroup: true } => new(VolumeStepKind.Claim),

        // The node has left its cluster, and a restore has given it the same role again.
        _ when facts.Local?.Volume.FormerOwner is { } last && last.Id == record.Id && last.Epoch >= record.Epoch =>
            new(VolumeStepKind.Claim),
        { IsPlacementGroup: true } => new(VolumeStepKind.Wait)
        {
            Error = "the node's disk is not the one that its tasks have used. Put the files back if they are missing; "
                + $"'orch volume abandon {facts.Name}' then continues with the files that the path has",
        },
        _ => new(VolumeStepKind.Wait) { Error = facts.HasEarlierEpoch ? Reverted(facts) : Vanished(facts) },
    };

    /// <summary>Only the data of the last active epoch is taken. A primary of an older release has marked nothing.</summary>
    private static VolumeStep Rejoin(VolumeFacts facts, OwnedVolume record) => facts.Local is { } local
        && ((local.Volume.Owner ?? local.Volume.FormerOwner) is { } last
            ? last.Id == record.Id && last.Epoch >= record.Status.ActiveEpoch
            : record.Status.ActiveEpoch == 0 && !local.IsEmpty)
        ? new(VolumeStepKind.Claim)
        : new(VolumeStepKind.Wait)
        {
            Error = $"this node does not have the data of the node that has left: 'orch volume move {facts.Name} NODE' names another one. "
                + Remedy(facts),
        };

    /// <summary>A mistaken request must neither start the tasks on an empty volume, nor take the data of another one.</summary>
    private static VolumeStep Promote(VolumeFacts facts, string copy) =>
        copy == facts.Name && facts.Local is { IsEmpty: false, Volume.IsDirectory: true } ? new(VolumeStepKind.Claim)
        : facts.Kept.Any(view => view.Volume.Name == copy) ? new(VolumeStepKind.StageKept) { Name = copy }
        : new(VolumeStepKind.Wait) { Error = $"this node has no copy {copy} with data. {Remedy(facts)}" };

    private static VolumeStep Stage(VolumeFacts facts, OwnedVolume record)
    {
        var mark = facts.ReceivedCopy?.VolumeId == record.Id ? facts.ReceivedCopy : null;
        return record.Origin.Kind switch
        {
            VolumeOriginKind.Move when mark is { Kind: CopyKind.Final } && mark.Epoch == record.Epoch - 1 =>
                new(VolumeStepKind.StageReceived),
            VolumeOriginKind.Move =>
                new(VolumeStepKind.Wait) { Error = $"the final copy of the move is missing on this node. {Remedy(facts)}" },
            VolumeOriginKind.Failover when mark is { Kind: not CopyKind.PreCopy } && mark.Epoch < record.Epoch =>
                GroupPlan.HoldPromotion(record, facts.FailoverCopies) ?? new(VolumeStepKind.StageReceived),
            VolumeOriginKind.Failover =>
                new(VolumeStepKind.Wait) { Error = $"the standby copy is missing on this node. {Remedy(facts)}" },
            VolumeOriginKind.Restore when facts.IsDownloaded => new(VolumeStepKind.StageBackup),
            VolumeOriginKind.Restore => new(VolumeStepKind.Wait) { Error = facts.DownloadError },
            _ => throw new UnreachableException(),
        };
    }

    /// <summary>Frees the volume's name for the epoch's data.</summary>
    private static VolumeStep Clear(VolumeFacts facts, LocalVolume local, OwnedVolume record)
    {
        if (!local.Volume.IsDirectory)
        {
            return new(VolumeStepKind.Wait)
            {
                Error = $"this node has a volume {facts.Name} with a device or a plugin, which is in the way: remove it there",
                WakeAfter = InTheWayInterval,
            };
        }

        // The former primary has stopped, so a wait would keep the service down. Such containers get the epoch's data at their next start.
        if (local.Mounted.Count > 0)
            return new(VolumeStepKind.KillContainers);
        var owner = local.Volume.Owner?.Id == record.Id ? local.Volume.Owner : null;
        return local.IsEmpty ? new(VolumeStepKind.DiscardEmpty) : Retire(facts, record, owner?.Epoch ?? 0);
    }

    private static VolumeStep Leave(VolumeFacts facts, VolumeOwner former) =>
        facts.Role is { } role && IsReplaced(role, former) && facts.Local!.Volume.IsDirectory
            ? Retire(facts, role.Record, former.Epoch)
            : new(VolumeStepKind.Release);

    private static VolumeStep Retire(VolumeFacts facts, OwnedVolume record, ulong epoch) => new(VolumeStepKind.Retire)
    {
        Copy = new(facts.Name, record.Id, epoch, IsSource(facts, epoch) ? FormerCopyKind.Source : FormerCopyKind.Diverged),
    };

    /// <summary>A copy counts as a move's source only if the leader and this node both know that its last write has been sent.</summary>
    private static bool IsSource(VolumeFacts facts, ulong epoch) => facts.State.Completed?.Epoch == epoch
        && facts.Role!.FormerCopies.Any(copy => copy.Epoch == epoch && copy.Kind == FormerCopyKind.Source);

    private static string Vanished(VolumeFacts facts) =>
        $"its data has vanished from this node. If a disk is not mounted, mount it and restart the daemon. {Remedy(facts)}";

    private static string Reverted(VolumeFacts facts) =>
        "the node was reverted to an older state, and has only data from before the volume's last move, restore or failover. "
        + $"Of its copies, the one with the highest number is the newest. {Remedy(facts)}";

    /// <summary>It names no copy, because a copy may go while the error lasts. The list reads the nodes' disks.</summary>
    private static string Remedy(VolumeFacts facts) =>
        $"'orch volume promote {facts.Name} --from COPY' continues from a copy that 'orch volume ls --all' lists, "
        + (facts.Role?.Record.Policy.Backup is { Dump: null } ? $"'orch volume restore {facts.Name}' from a backup, " : "")
        + $"and 'orch volume abandon {facts.Name}' from an empty volume";
}
