using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The predicates on an owned volume that plans, Apply, the dispatcher and the API share.</summary>
internal static class VolumePredicates
{
    extension(OwnedVolume volume)
    {
        /// <summary>The node on which its new tasks are prepared.</summary>
        internal NodeId TargetNode => volume.Move is { IsCancelled: false, StalledUntil: null } move ? move.Target : volume.Primary;

        /// <summary>The nodes that the record names, some of them more than once.</summary>
        internal IEnumerable<NodeId> Nodes => volume.Standbys.Concat(volume.FormerCopies.Select(copy => copy.Node))
            .Concat(volume.Move is { } move ? [volume.Primary, move.Target] : [volume.Primary])
            .Concat(volume.Share?.Clients ?? [])
            .Concat(volume.Restore is { Error: null, Node: { } downloader } ? [downloader] : []);

        /// <summary>The primary has no data of the epoch, and cannot get any by itself.</summary>
        internal bool HasLostData => volume.Status is { ActiveEpoch: 0, Error: not null } && !volume.AwaitsDownload;

        /// <summary>A restore began the epoch. A standby's copy of that epoch would show that its data has been in place.</summary>
        private bool AwaitsDownload =>
            volume.Origin.Kind == VolumeOriginKind.Restore && !volume.Status.Standbys.Any(copy => copy.Epoch == volume.Epoch);

        /// <summary>
        /// A move or another origin of the data has been requested, or the new primary has not put that data in place yet.
        /// </summary>
        internal bool IsChanging =>
            volume.Move is not null || volume.Reset is not null || (!volume.IsActive && volume.Origin.Kind != VolumeOriginKind.Existing);

        /// <summary>A standby is being replaced.</summary>
        internal bool HasExtraStandby => volume.Standbys.Count > volume.Policy.Copies;

        /// <summary>The one definition of "no data": its node has looked, and no task has written there.</summary>
        internal bool IsUnwritten => volume.Status.IsWritten == false;

        internal bool Follows(ClusterState state) => volume.Policy.Follows(state.Swarm?.Spec.Orchestration.VolumeData);

        /// <summary>Its users' tasks run nowhere but with its data.</summary>
        internal bool PinsTasks(ClusterState state) => volume.IsChanging || volume.Follows(state);

        /// <summary>Null if the node is down or was removed, or if its lease is revoked.</summary>
        internal Node? PrimaryIfUp(ClusterState state) => volume.LeaseRevokedAt is null
            && state.Nodes.GetValueOrDefault(volume.Primary) is { Status.State: not NodeState.Down } node ? node : null;

        /// <summary>The primary is up, and its disk takes no writes.</summary>
        internal bool IsOnFailedDisk(ClusterState state) =>
            state.Nodes.GetValueOrDefault(volume.Primary) is { Status.State: NodeState.Ready, DiskFailedAt: not null };

        /// <summary>
        /// The node's containers with the volume have to stay frozen. A former primary may not have read yet that its epoch has passed.
        /// </summary>
        internal bool Fences(NodeId node) => volume.Primary == node
            ? volume.LeaseRevokedAt is not null
            : volume.FormerCopies.Any(copy => copy.Node == node && copy is { Kind: FormerCopyKind.Diverged, KeptAs: null });

        /// <summary>The primary is up, and has the epoch's data.</summary>
        internal bool HasLivePrimary(ClusterState state) => volume.IsActive && volume.PrimaryIfUp(state) is not null;

        /// <summary>The primary is live, and its disk works.</summary>
        internal bool TakesWrites(ClusterState state) => volume.HasLivePrimary(state) && !volume.IsOnFailedDisk(state);

        /// <summary>
        /// The data can come back only with a host that joins again: its node has left the cluster or was removed, and no standby has it.
        /// </summary>
        internal bool MayRejoin(ClusterState state) => volume is { Origin.Kind: VolumeOriginKind.Rejoin, IsActive: false }
            || (state.Nodes.GetValueOrDefault(volume.Primary) is null or { Status: { State: NodeState.Down, SilentSince: null } }
                && volume.Standbys.All(node => volume.CopyOn(node) is null));

        /// <summary>A standby has taken over from this node, so the node's tasks with the volume are frozen or have ended.</summary>
        internal bool HasFailedOverFrom(NodeId node) => volume.Origin.Kind == VolumeOriginKind.Failover && volume.Primary != node
            && volume.FormerCopies.Any(copy => copy.Node == node && copy.Epoch == volume.Epoch - 1 && copy.KeptAs is null);

        /// <summary>Whether a task may start with it on the node.</summary>
        internal bool IsMountableOn(NodeId node) =>
            volume.Primary == node && volume.TargetNode == node && volume is { Reset: null, IsActive: true };

        /// <summary>The node's standby copy; null if it has no complete one.</summary>
        internal StandbyStatus? CopyOn(NodeId node) => volume.Status.Standbys.FirstOrDefault(s => s.Node == node && s.Epoch > 0);

        /// <summary>The primary's report on the present move; null until the primary has reported.</summary>
        internal MoveProgress? Progress => volume.Status.Move is { } progress && progress.Number == volume.Move?.Number ? progress : null;

        /// <summary>A task has left this data behind under "volume-data local". It is still its node's volume of that name.</summary>
        internal bool IsLeftInPlace(FormerCopy copy) => copy.KeptAs == volume.Name;

        /// <summary>The tasks of its users that mount it, also those that have ended.</summary>
        internal IEnumerable<ServiceTask> Tasks(ClusterState state) => volume.Users
            .SelectMany(user => state.Tasks.InSlot(user.ServiceId, new(user.Slot))).Where(task => SlotVolumes.Mounts(task, volume.Name));

        /// <summary>Whether a writer on the primary may have started, and has not ended.</summary>
        internal bool MayBeWritten(ClusterState state) =>
            volume.Tasks(state).Any(task => task.MayRun && task.NodeId == volume.Primary && SlotVolumes.Writes(task, volume.Name));
    }
}
