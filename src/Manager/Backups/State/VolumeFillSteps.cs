using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Backups.State;

/// <summary>A new volume of a deploy that begins with a backup of another stack's volume.</summary>
/// <param name="Id">The restore's id, and the new record's.</param>
/// <param name="Options">Those of the mount, so that the volume has its stack's label before any task uses it.</param>
internal sealed record VolumeFill(
    string Name, string Id, NodeId Node, string SourceStack, string SourceVolume, string Snapshot, VolumeOptions? Options);

/// <summary>
/// Records the restores of a deploy's new volumes, in the entry of that deploy. No task mounts a volume whose record is not active, so
/// none sees it empty or partly restored, whichever node or leader fails.
/// </summary>
internal static class VolumeFillSteps
{
    /// <summary>The deploy comes first, so that its checks take no new record for an earlier stack's. It stores no fills.</summary>
    internal static StackReply? Deploy(Draft draft, DeployStack command)
    {
        var reply = DeployRequestSteps.Begin(draft, command.Fills is null ? command : command with { Fills = null });
        foreach (var fill in (command.Fills ?? []).Where(fill => MayFill(draft.State, fill.Name)))
        {
            if (BackupSources.Find(draft.State, fill.SourceVolume, source: null, given: null) is not { } from)
                draft.Refuse(RefusalKind.Conflict, $"volume {fill.SourceVolume} no longer has backups: deploy again");
            else if (!draft.Nodes.ContainsKey(fill.Node))
                draft.Refuse(RefusalKind.Conflict, $"the node for volume {fill.Name} was removed: deploy again");
            else
                Fill(draft, fill, from);
        }

        return reply;
    }

    /// <summary>The volume does not exist, or its filling fails, so it has never had data.</summary>
    internal static bool MayFill(ClusterState state, string name) => state.Volumes.GetValueOrDefault(name)
        is null or { IsBeingFilled: true, Reset: null, Move: null, Status: { ActiveEpoch: 0, Error: not null } };

    private static void Fill(Draft draft, VolumeFill fill, VolumeBackupPolicy from)
    {
        var origin = new VolumeOrigin { Kind = VolumeOriginKind.Restore, Snapshot = fill.Snapshot, FilledFrom = fill.SourceVolume };
        var restore = new VolumeRestore
        {
            Id = fill.Id, Snapshot = fill.Snapshot, SourceVolume = fill.SourceVolume, From = from.AccessOnly(), IsSwapping = true,
        };
        var volume = draft.State.Volumes.GetValueOrDefault(fill.Name)
            ?? new() { Name = fill.Name, Id = fill.Id, Epoch = 1, Primary = fill.Node, Origin = origin, Options = fill.Options };
        VolumeSteps.Put(draft, volume with { Origin = origin, Restore = restore, Status = volume.Status with { Error = null } });
        draft.RecordChange(new VolumeAction("restore", fill.Name));
    }
}
