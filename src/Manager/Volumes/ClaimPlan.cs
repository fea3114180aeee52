using System.Diagnostics;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes;

/// <summary>Carries out the <see cref="VolumeClaims"/> of one slot's live tasks: makes records, and adds the slot to their users.</summary>
internal static class ClaimPlan
{
    internal static VolumeDecision Plan(ClusterState state, VolumeUser user, IdSource ids)
    {
        var waits = VolumeWaits.None;
        foreach (var task in state.Tasks.InSlot(user.ServiceId, new(user.Slot)).Where(task => task.IsLive))
        {
            foreach (var mounted in SlotVolumes.For(task))
            {
                var (claim, volume) = (VolumeClaims.Decide(state, task, mounted), state.Volumes.GetValueOrDefault(mounted.Name));
                var edited = claim switch
                {
                    VolumeClaim.Unowned or VolumeClaim.Used or VolumeClaim.Separate => null,
                    VolumeClaim.Create => Create(state, task, mounted, ids),
                    VolumeClaim.Join => Join(volume!, user),
                    VolumeClaim.Adopt =>
                        VolumeEdits.BeginEpoch(state, Join(volume!, user), task.NodeId, new() { Kind = VolumeOriginKind.Existing }),
                    VolumeClaim.Leave =>
                        VolumeEdits.LeaveInPlace(volume! with { Users = [.. volume.Users.Where(u => u != user)] }, task.NodeId),
                    _ => throw new UnreachableException(),
                };
                if (edited is not null)
                    return new([edited]);
                if (claim == VolumeClaim.Separate || (claim == VolumeClaim.Used && task.OccupiesNode && task.NodeId != volume!.TargetNode))
                    waits |= VolumeWaits.OtherSlots;
                if (claim == VolumeClaim.Create)
                    waits |= VolumeWaits.Capacity; // a node may yet report the volume
            }
        }

        return VolumeDecision.WaitFor(waits);
    }

    /// <summary>The record names the node that has the slot's data. Without any data, it gets the node of the new task.</summary>
    private static OwnedVolume? Create(ClusterState state, ServiceTask task, SlotVolume mounted, IdSource ids) =>
        FindNode(state, task, mounted) is { } node
            ? VolumeRecordPlan.WithSettings(state, new()
            {
                Name = mounted.Name, Id = ids.Next(), Epoch = 1, Primary = node, Origin = new() { Kind = VolumeOriginKind.Existing },
                Users = [new(task.ServiceId, task.Slot)],
            })
            : null;

    private static NodeId? FindNode(ClusterState state, ServiceTask task, SlotVolume mounted) =>
        SeededVolumes.Find(state, task, mounted) is { Refusal: null } seed
            ? seed.Node
            : VolumeClaims.FindFormerNode(state, task, mounted) ?? (task.OccupiesNode ? task.NodeId : null);

    private static OwnedVolume Join(OwnedVolume volume, VolumeUser user) => volume with { Users = [.. volume.Users.Union([user])] };
}
