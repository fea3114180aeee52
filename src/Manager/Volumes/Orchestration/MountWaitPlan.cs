using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.Volumes.Orchestration;

/// <summary>A prepared task's wait for an owned volume.</summary>
/// <param name="Reason">Null: the wait is short.</param>
/// <param name="IsForOthers">It may end without a change of the slot or of the volumes that the slot uses.</param>
internal sealed record MountWait(WaitReason? Reason = null, bool IsForOthers = false);

/// <summary>Decides whether the volumes of a prepared task let it start.</summary>
internal static class MountWaitPlan
{
    /// <returns>Null: the task may start.</returns>
    internal static MountWait? Plan(Slot slot, ServiceTask task)
    {
        if (slot.Context.FormerWriterWait is { } reason)
            return new(new(reason, ProblemTypes.TaskAwaitsService), IsForOthers: true);
        var state = slot.Context.State;
        var wait = SharedFolderMounts.AreMountedBy(task.Spec) ? AwaitSharedFolders(state, task) : null;
        foreach (var mounted in SlotVolumes.For(task))
        {
            var claim = VolumeClaims.Decide(state, task, mounted);
            if (claim is VolumeClaim.Unowned or VolumeClaim.Separate)
                continue;
            if (claim != VolumeClaim.Used)
                return new(IsForOthers: true);
            var volume = state.Volumes[mounted.Name];
            if (!task.OccupiesNode)
                return new();
            if ((task.NodeId == volume.Primary || volume.PinsTasks(state)) && !volume.IsMountableOn(task.NodeId))
                wait = (wait ?? new()) with { Reason = wait?.Reason ?? VolumeReasons.Explain(state, volume) };

            // The reason for a failing move names the old copies of other volumes on its target.
            if (wait is not null && volume.Progress is { Error: not null })
                wait = wait with { IsForOthers = true };

            if (task.NodeId == volume.Primary && VolumeFilesPlan.Holds(state, volume, task))
                wait = new(wait?.Reason ?? ExplainFiles(volume), IsForOthers: true);

            // A service that was removed and deployed again has other slots, and its former task may still be stopping.
            if (volume.Tasks(state).Any(other => other is { DesiredState: TaskState.Remove, OccupiesNode: true }
                && other.NodeId == task.NodeId && SlotVolumes.Writes(other, volume.Name)))
                wait = (wait ?? new()) with { IsForOthers = true };
        }

        return wait;
    }

    /// <summary>The task's node then waits for its mount.</summary>
    private static MountWait? AwaitSharedFolders(ClusterState state, ServiceTask task)
    {
        if (SharedFolderMounts.Names(task.Spec).FirstOrDefault(name => !SharedFolderRules.IsReadyFor(state, task, name)) is not { } awaited)
            return null;
        var volume = state.Volumes.GetValueOrDefault(awaited);
        return new(volume is null ? null : VolumeReasons.Explain(state, volume) ?? ExplainFiles(volume));
    }

    private static WaitReason? ExplainFiles(OwnedVolume volume) =>
        volume.Status.Files?.Error is not null && VolumeReasons.FindFilesProblem(volume) is { } failure
            ? new(failure.Line, ProblemTypes.TaskVolumeFailing)
            : null;
}
