using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>Reads the results of the moves that have begun from their slots and volumes. Only those few slots are read.</summary>
internal static class MoveEndPlan
{
    internal static Decision Plan(ClusterState state, RebalanceRun run, DateTimeOffset now, IdSource ids)
    {
        var (commands, changes, wake) = (new List<Command>(), new List<MoveChange>(), default(DateTimeOffset?));
        foreach (var (number, move) in run.Moves.Index().Where(entry => entry.Item.State == RebalanceMoveState.Moving))
        {
            var copied = move.Volumes.Select(state.Volumes.GetValueOrDefault).OfType<OwnedVolume>()
                .Where(volume => volume.Move is { IsCancelled: false } own && own.Target == move.To).ToList();
            var result = copied.Count > 0 ? JudgeCopy(state, copied) : JudgeSlot(state, move, now);
            wake = Decision.Earlier(wake, result.WakeAt);
            if (result.State == RebalanceMoveState.Moving)
                continue;

            // A requested move of a volume would go on trying. If this edit is void, the volume's own status reports the failure.
            if (copied.Count > 0 && result.State == RebalanceMoveState.Failed)
                commands.Add(new EditVolumes([.. copied.Select(VolumeEdits.Cancel)], ids.Next()) { At = now });
            changes.Add(new(number, result.State, result.Error));
        }

        return changes.Count == 0 ? new([], wake) : new([.. commands, new AdvanceRebalance(run.Id, changes) { At = now }]);
    }

    private static Result JudgeCopy(ClusterState state, List<OwnedVolume> volumes)
    {
        if (volumes.Find(volume => volume.PrimaryIfUp(state) is null) is { } lost)
            return new(RebalanceMoveState.Skipped, VolumeReasons.FindLoss(state, lost)?.Line ?? $"the node of {lost.Title} is down");
        return volumes.Find(volume => volume is { Move.StalledUntil: not null } or { Progress.IsBlocked: true }) is { } stuck
            ? new(RebalanceMoveState.Failed, $"{stuck.Title} was not moved: {stuck.Progress?.Error ?? "its target has failed"}")
            : new(RebalanceMoveState.Moving);
    }

    private static Result JudgeSlot(ClusterState state, RebalanceMove move, DateTimeOffset now)
    {
        var tasks = state.Tasks.InSlot(move.ServiceId, new(move.Slot));
        var old = tasks.FirstOrDefault(task => task.Id == move.TaskId);
        var next = tasks.LastOrDefault(task => task.CreatedAt >= move.StartedAt && task.Id != move.TaskId
            && (task.RequiredNode == move.To || (move.Volumes.Count > 0 && task.IsLive && !task.OccupiesNode)));
        if (next is { IsLive: true } && !next.Status.State.IsTerminal())
        {
            if (old is { IsLive: true })
                return new(RebalanceMoveState.Moving); // the slot's plan has the deadline
            if (next.IsServing && (old is not { OccupiesNode: true } || state.NodeIndex.Down.ContainsKey(old.NodeId)))
                return new(RebalanceMoveState.Done);
            var deadline = state.CountedFrom(old?.UpdatedAt ?? next.CreatedAt) + Replacement.StartTimeout;
            if (deadline > now)
                return new(RebalanceMoveState.Moving, WakeAt: deadline);
            if (next.IsServing)
                return new(RebalanceMoveState.Done);
        }

        if (state.Services.GetValueOrDefault(move.ServiceId) is not { PendingDelete: false } service
            || service.SpecVersion.Index != move.SpecVersion || !ServiceTasks.IsHeld(tasks))
            return new(RebalanceMoveState.Skipped, "the service was changed");
        if (move.Volumes.Any(name => state.Volumes.GetValueOrDefault(name)?.Primary != move.To))
            return new(RebalanceMoveState.Skipped, "the move of its volume was cancelled");
        if (state.Nodes.GetValueOrDefault(move.To) is not { TakesTasks: true })
            return new(RebalanceMoveState.Skipped, $"node {move.ToName} is no longer ready and active");

        // A task that has found no node or no address is deleted at once.
        return next is null or { Status.State: < TaskState.Assigned }
            ? new(RebalanceMoveState.Failed, next?.Status.Err ?? "the new task found no resources or no address beside the old one")
            : new(RebalanceMoveState.Failed, next.Status.Err ?? "the new task did not serve in time, or has ended");
    }

    private readonly record struct Result(RebalanceMoveState State, string? Error = null, DateTimeOffset? WakeAt = null);
}
