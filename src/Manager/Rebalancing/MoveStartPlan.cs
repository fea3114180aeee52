using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>
/// Begins the next moves of a rebalancing, a few at a time. A move begins with a replacement that has its node, or with the move of the
/// task's volumes. The plans of the slot and of the volumes do the rest.
/// </summary>
internal static class MoveStartPlan
{
    /// <summary>The moves at a time in a small cluster.</summary>
    internal const int MinParallelMoves = 4;

    /// <summary>The moves at a time are this part of a large cluster's nodes, and of a large service's replicas.</summary>
    private const int ParallelDivisor = 10;

    /// <summary>A run that makes no progress for this long skips the moves that wait for a node or a task to come back.</summary>
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    internal static Decision Plan(ClusterState state, RebalanceRun run, DateTimeOffset now, IdSource ids)
    {
        var moving = run.Moves.Where(move => move.State == RebalanceMoveState.Moving).Select(move => move.ServiceId).ToList();
        var failed = run.Moves.Where(move => move.State == RebalanceMoveState.Failed).Select(move => move.ServiceId).ToHashSet();
        var (commands, changes, busy) = (new List<Command>(), new List<MoveChange>(), new HashSet<ServiceId>());
        var (candidates, deadline) = (CandidateSet.Build(state), state.CountedFrom(run.UpdatedAt) + StallTimeout);
        for (var i = 0; i < run.Moves.Count && moving.Count < Math.Max(MinParallelMoves, state.Nodes.Count / ParallelDivisor); i++)
        {
            var move = run.Moves[i];
            if (move.State != RebalanceMoveState.Waiting || busy.Contains(move.ServiceId))
                continue;
            var context = state.Services.TryGetValue(move.ServiceId, out var service) ? new ServiceContext(state, service, now, ids) : null;
            if (context is not null && moving.Count(id => id == move.ServiceId) >= ParallelMoves(context, move))
            {
                busy.Add(move.ServiceId);
                continue;
            }

            var blocker = failed.Contains(move.ServiceId) ? new("an earlier move of the service has failed") : Check(context, run, move);
            if (blocker is not null)
            {
                if (blocker.IsTemporary && deadline > now)
                    busy.Add(move.ServiceId);
                else
                    changes.Add(new(i, RebalanceMoveState.Skipped, blocker.Reason));
                continue;
            }

            var (task, target) = (state.Tasks[move.TaskId], candidates.Find(move.To)!);
            var refusal = MoveRules.ExplainRefusal(target, task) ?? CheckVolumes(state, move, now);
            if (refusal is not null && moving.Count > 0)
                break; // the plan may have counted on the resources that those moves free
            changes.Add(new(i, refusal is null ? RebalanceMoveState.Moving : RebalanceMoveState.Skipped, refusal));
            if (refusal is not null)
                continue;
            commands.Add(Begin(new(context!, new(move.Slot)), task, move, ids));
            target.Add(task);
            moving.Add(move.ServiceId);
        }

        return changes.Count == 0
            ? new([], deadline > now ? deadline : null)
            : new([.. commands, new AdvanceRebalance(run.Id, changes) { At = now }]);
    }

    private static int ParallelMoves(ServiceContext context, RebalanceMove move) =>
        move.StopsFirst || MemberSets.AreNamedBySlot(context.Service.Spec) ? 1 : Math.Max(1, context.Index.HeldSlots / ParallelDivisor);

    /// <summary>The reason why the move is no longer as it was planned; null if it may begin.</summary>
    private static MoveBlocker? Check(ServiceContext? context, RebalanceRun run, RebalanceMove move)
    {
        if (context is null || context.Service.PendingDelete || context.Service.SpecVersion.Index != move.SpecVersion)
            return new("the service was changed");
        var state = context.State;
        if (run.IsAutomatic && state.Swarm!.Spec.Orchestration.Rebalance != RebalanceMode.Auto
            && !ReturnTimer.HasReturned(state.Nodes.GetValueOrDefault(move.To), context.Now))
            return new("automatic rebalancing was turned off");
        if (!state.Nodes.TryGetValue(move.To, out var target))
            return new($"node {move.ToName} was removed");
        if (state.Tasks.Find(move.TaskId) is not { IsLive: true } task || TaskVolumes.Used(state, task).Any() != (move.Volumes.Count > 0))
            return new("the task was replaced");
        if (context.NodeOf(task) is { Spec.Availability: NodeAvailability.Pause })
            return new($"node {move.FromName} was paused");
        return target.Status.State != NodeState.Ready
            ? new($"node {move.ToName} is not ready", IsTemporary: true)
            : MoveRules.Check(context) ?? MoveRules.Check(context, task, withData: !run.IsAutomatic);
    }

    /// <summary>An operator's <c>volume move</c> has the same conditions.</summary>
    private static string? CheckVolumes(ClusterState state, RebalanceMove move, DateTimeOffset now) => move.Volumes is [var first, ..]
        ? CommandApplier.DryRun(state, new MoveVolume(first, move.To, 0) { At = now }).Outcome.Refusal?.Message
        : null;

    private static Command Begin(Slot slot, ServiceTask task, RebalanceMove move, IdSource ids)
    {
        var context = slot.Context;
        if (move.Volumes.Count == 0)
            return new CreateTasks([Replacement.CreateMoved(slot, task, move)]) { At = context.Now };
        var wanted = new VolumeMove { Number = 0, Target = move.To, IsRequested = true };
        var volumes = TaskVolumes.Used(context.State, task).DistinctBy(volume => volume.Name, StringComparer.Ordinal);
        return new EditVolumes([.. volumes.Select(volume => VolumeEdits.BeginMove(volume, wanted))], ids.Next()) { At = context.Now };
    }
}
