using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>A client's request for a volume, for the audit trail.</summary>
internal sealed record VolumeAction(string Action, string Name);

/// <summary>
/// Applies operators' requests for owned volumes. They only record the request: the leader's plans stop tasks and begin epochs.
/// </summary>
internal static class VolumeRequestSteps
{
    internal static void Move(Draft draft, MoveVolume command)
    {
        if (Find(draft, command) is not { } volume)
            return;
        var group = new VolumeGroup(draft.State, volume);
        if (volume.Primary != command.Node && volume.MayRejoin(draft.State))
        {
            Rejoin(draft, group, command);
            return;
        }

        var leaving = group.Volumes.Where(other => other.Primary != command.Node).ToList();
        if (volume.Primary == command.Node)
            leaving.Clear();
        else if ((CheckNode(draft, group, command.Node) ?? leaving.Select(v => CheckSource(draft, v)).FirstOrDefault(p => p is not null))
            is { } problem)
            draft.Refuse(RefusalKind.Conflict, $"volume {volume.Name} cannot be moved: {problem}");
        if (draft.Refused is not null)
            return;
        var wanted = new VolumeMove { Number = 0, Target = command.Node, BytesPerSecond = command.BytesPerSecond, IsRequested = true };
        foreach (var other in group.Volumes)
        {
            if (!leaving.Contains(other))
                VolumeSteps.Put(draft, other.Move is null ? Stay(draft.State, other, command) : VolumeEdits.Cancel(other));
            else if (other.Move is { } move && other.TargetNode == command.Node)
                VolumeSteps.Put(draft, other with { Move = move with { BytesPerSecond = command.BytesPerSecond, IsRequested = true } });
            else
                VolumeSteps.Put(draft, VolumeEdits.BeginMove(other, wanted));
        }

        draft.RecordChange(new VolumeAction("move", volume.Name));
    }

    internal static void CancelRestore(Draft draft, CancelRestore command)
    {
        if (Find(draft, command) is not { } volume)
            return;
        var group = new VolumeGroup(draft.State, volume).Volumes.ToList();
        var restoring = group.FindAll(one => one.IsRestoring);
        var isSwapping = restoring.Exists(one => one is { Reset: null, Restore: null or { IsDownloading: false } });
        var replaced = group.Find(one => isSwapping && one is { IsRestoring: false, Origin.Kind: VolumeOriginKind.Restore });
        var isUndone = restoring.TrueForAll(one => !TakeBackRestore(draft.State, one).IsRestoring);
        if (restoring.Count == 0)
            draft.Refuse(RefusalKind.Conflict, $"volume {volume.Name} is not being restored");
        else if (replaced is not null)
            draft.Refuse(RefusalKind.Conflict, $"volume {replaced.Name} of the same tasks has its restored data already. Let the restore "
                + "end, and undo it with \"orch volume promote\"");
        else if (!isUndone)
            draft.Refuse(RefusalKind.Conflict, $"volume {volume.Name} has no former data to go back to. Restore another snapshot, or "
                + $"let it begin empty with \"orch volume abandon {volume.Name}\"");
        foreach (var one in draft.Refused is null ? restoring : [])
            VolumeSteps.Put(draft, TakeBackRestore(draft.State, one));
        draft.RecordChange(new VolumeAction("cancel-restore", volume.Name));
    }

    /// <summary>The data that tasks can use is never given up: the request would empty a database that works.</summary>
    internal static void Abandon(Draft draft, AbandonVolume command)
    {
        if (Find(draft, command) is not { } volume)
            return;
        var isUsable = volume.PrimaryIfUp(draft.State) is { } primary && volume is { Status.Error: null, Reset: null }
            && (volume.IsActive || volume.Origin.Kind != VolumeOriginKind.Restore)
            && primary.Spec.Availability != NodeAvailability.Drain && new VolumeGroup(draft.State, volume).Writers.IsAllowedOn(primary);
        if (!isUsable)
            VolumeSteps.Put(draft, VolumeEdits.Abandon(draft.State, volume));
        else if (volume.FormerCopies.Any(copy => volume.IsLeftInPlace(copy)))
            VolumeSteps.Put(draft, volume with { FormerCopies = [.. volume.FormerCopies.Where(copy => !volume.IsLeftInPlace(copy))] });
        else
            draft.Refuse(RefusalKind.Conflict, $"volume {volume.Name} has nothing to abandon: its tasks can use its data on node "
                + $"{VolumeReasons.Hostname(draft.State, volume.Primary)}. To delete the data, remove its services and then the volume");
        draft.RecordChange(new VolumeAction("abandon", volume.Name));
    }

    /// <summary>The other nodes keep their copies as volumes, as after a removal on the primary.</summary>
    internal static void Forget(Draft draft, ForgetVolume command)
    {
        if (Find(draft, command) is not { } volume)
            return;
        var isLost = !draft.Nodes.ContainsKey(volume.Primary) || (volume.HasLostData && draft.Has(ApplyChanges.LostDataRemoval));
        if (volume.IsUsed || !isLost)
            draft.Refuse(RefusalKind.Conflict, $"remove {volume.Name}: volume is in use");
        else
            draft.Remove(StoredKinds.Volumes, volume.Name);
        draft.RecordChange(new VolumeAction("remove", volume.Name));
    }

    /// <summary>The reason why a node is removed only by force; null if it has no such data.</summary>
    internal static string? DescribeOnlyCopies(Draft draft, NodeId node) => VolumeCopies.DescribeOnlyCopies(
        from volume in draft.State.VolumeIndex.OnNode(node).Select(name => draft.State.Volumes[name]).WithDataOrPath()
        where volume.Follows(draft.State)
        where !draft.Has(ApplyChanges.MountRecords) || OnlyCopies.LostWith(draft.State, volume, node).Any()
        select volume,
        node);

    /// <summary>Only the node's status says that it was lost and not stopped, so this comes before its removal.</summary>
    internal static void AbandonUnwritten(Draft draft, NodeId node)
    {
        var state = draft.State;
        var own = state.VolumeIndex.OnNode(node).Select(name => state.Volumes[name]).Where(volume => volume.Primary == node);
        foreach (var volume in own.Where(volume => volume.IsUnwritten && UnwrittenVolumeRules.BeginsAgain(state, volume)))
        {
            // Data of the group may come back with its host, and the group has to be on one node then.
            var group = new VolumeGroup(state, volume);
            if (group.Volumes.All(other => other.Primary != node || UnwrittenVolumeRules.BeginsAgain(state, other)))
                VolumeSteps.Put(draft, VolumeEdits.Abandon(state, volume));
        }
    }

    /// <summary>The primary can never report again, so nothing is lost if the named node turns out not to have the data.</summary>
    private static void Rejoin(Draft draft, VolumeGroup group, MoveVolume command)
    {
        if (CheckNode(draft, group.Writers, command.Node) is { } problem)
        {
            draft.Refuse(RefusalKind.Conflict, $"volume {command.Name} cannot be moved: {problem}");
            return;
        }

        foreach (var volume in group.Volumes.Where(volume => volume.MayRejoin(group.State) && volume.Primary != command.Node))
            VolumeSteps.Put(draft, VolumeEdits.BeginEpoch(group.State, volume, command.Node, new() { Kind = VolumeOriginKind.Rejoin }));
        draft.RecordChange(new VolumeAction("move", command.Name));
    }

    /// <summary>A move to the primary takes back the request for the named volume, and the restore of its group.</summary>
    private static OwnedVolume Stay(ClusterState state, OwnedVolume volume, MoveVolume command)
    {
        var isMeant = volume.Name == command.Name || volume.Restore is { IsDownloading: true } or { IsSwapping: true };
        return volume.Primary == command.Node && isMeant ? TakeBackRestore(state, volume) : volume;
    }

    /// <summary>A restore that has not succeeded is taken back, if the primary still has the former data under the volume's name.</summary>
    private static OwnedVolume TakeBackRestore(ClusterState state, OwnedVolume volume) =>
        volume.Restore is { IsDownloading: true } restore ? volume with { Restore = restore with { Error = VolumeRestore.Cancelled } }
        : VolumeEdits.FindReplaced(volume) is not { } former ? volume with { Reset = null }
        : VolumeEdits.BeginEpoch(
            state, volume with { FormerCopies =
                [.. volume.FormerCopies.Where(copy => copy.Node != former.Node || copy.KeptAs is not null)] },
            volume.Primary, new() { Kind = VolumeOriginKind.Existing });

    internal static OwnedVolume? Find(Draft draft, VolumeCommand command)
    {
        if (!draft.State.Volumes.TryGetValue(command.Name, out var volume))
            draft.Refuse(RefusalKind.NotFound, VolumeReasons.NotOwned(command.Name));
        return volume;
    }

    internal static string? CheckNode(Draft draft, VolumeGroup? group, NodeId id)
    {
        var name = VolumeReasons.Hostname(draft.State, id);
        if (draft.Nodes.TryGetValue(id, out var node) && group?.FindPathElsewhere(node) is { } path)
            return VolumeReasons.ExplainStay(draft.State, path);
        if (node is not null && group is { HasSharedFolder: true } && !SharedFolderRules.HasServer(node))
            return $"node {name} lacks {(SharedFolderRules.HasProgram(node) ? "the server of " : "")}GlusterFS: {SharedFolderMounts.InstallAdvice}";
        return node is null ? $"node {name} is not in the cluster"
            : !ApplyChanges.VolumeRoles.IsKnownTo(node) ? $"node {name} runs a release before 0.11.0: upgrade it first"
            : !NodeFit.TakesVolumes(node) ? $"node {name} is not ready and active"
            : group?.IsAllowedOn(node) == false ? $"node {name} does not satisfy the constraints of the services that use it"
            : group?.FindOtherWriter(id) is { } other
                ? $"service {other.ServiceName} writes a volume of the same name on node {name}: give that volume another name"
            : null;
    }

    internal static string? CheckPrimary(Draft draft, OwnedVolume volume)
    {
        var name = VolumeReasons.Hostname(draft.State, volume.Primary);
        return volume.PrimaryIfUp(draft.State) is null ? $"node {name}, which has the data of {volume.Name}, is down or was removed"
            : !ApplyChanges.VolumeRoles.IsKnownTo(draft.Nodes[volume.Primary])
                ? $"node {name}, which has the data of {volume.Name}, runs a release before 0.11.0: upgrade it first"
            : volume.Reset is not null || !volume.IsActive ? $"the data of {volume.Name} is not in place on node {name}"
            : null;
    }

    private static string? CheckSource(Draft draft, OwnedVolume volume) => CheckPrimary(draft, volume) ?? CheckMounts(draft, volume);

    /// <summary>
    /// A task that is not a user stays on its node, and goes on with an empty volume. That is acceptable for a reader, and for a global
    /// service beside the volume's users.
    /// </summary>
    internal static string? CheckMounts(Draft draft, OwnedVolume volume) => draft.Tasks.OnNode(volume.Primary).FirstOrDefault(task =>
            task.IsLive && task.OccupiesNode && !draft.State.VolumeIndex.IsUsedBy(volume.Name, task.ServiceId, task.Slot)
            && (task.Slot > 0 || volume.Users.Count == 0)
            && VolumeMounts.All(task.Spec).Any(mount => !mount.ReadOnly && !mount.IsSharedFolder && mount.Source == volume.Name))
        is { } other
        ? $"service {other.ServiceName} writes a volume of that name on each of its nodes: run it with one replica"
        : null;
}
