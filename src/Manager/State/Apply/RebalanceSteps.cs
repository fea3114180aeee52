using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that begin, advance and cancel a rebalancing.</summary>
internal static class RebalanceSteps
{
    internal const string InProgress =
        "a rebalancing is in progress: \"orch rebalance --status\" shows it, and \"orch rebalance --cancel\" ends it";

    private const int MaxFailures = 10_000;

    internal static void Begin(Draft draft, BeginRebalance command)
    {
        var last = draft.State.Rebalance;
        if (last is { IsActive: true })
        {
            draft.Refuse(RefusalKind.Conflict, InProgress);
            return;
        }

        // An operator who moves a service's tasks again has probably repaired the cause of their failures.
        var retried = command.Moves.Where(_ => !command.IsAutomatic).Select(move => move.ServiceId).ToHashSet();
        var failures = (last?.Failures ?? []).Where(failure => !retried.Contains(failure.ServiceId)
            && draft.Nodes.ContainsKey(failure.NodeId)
            && draft.Services.GetValueOrDefault(failure.ServiceId)?.SpecVersion.Index == failure.SpecVersion);
        Put(draft, new()
        {
            Id = command.Id, IsAutomatic = command.IsAutomatic, Moves = command.Moves, Failures = [.. failures.TakeLast(MaxFailures)],
        });
    }

    internal static void Cancel(Draft draft)
    {
        if (draft.State.Rebalance is not { IsActive: true } run)
        {
            draft.Refuse(RefusalKind.Conflict, "no rebalancing is in progress");
            return;
        }

        var moves = run.Moves.Select(move =>
            move.State == RebalanceMoveState.Waiting ? move with { State = RebalanceMoveState.Skipped, Error = "cancelled" } : move);
        Put(draft, run with { Moves = [.. moves] });
    }

    /// <summary>A move that was cancelled after the leader had planned its start begins all the same: its task is in this entry.</summary>
    internal static void Advance(Draft draft, AdvanceRebalance command)
    {
        if (draft.State.Rebalance is not { } run || run.Id != command.Id)
            return;
        var (moves, failures) = (run.Moves.ToList(), run.Failures);
        foreach (var change in command.Changes.Where(change => change.Number >= 0 && change.Number < moves.Count))
        {
            var move = moves[change.Number];
            var startedAt = change.State == RebalanceMoveState.Moving ? draft.At : move.StartedAt;
            moves[change.Number] = move with { State = change.State, Error = change.Error, StartedAt = startedAt };
            if (change.State == RebalanceMoveState.Failed)
                failures = [.. failures, new() { ServiceId = move.ServiceId, SpecVersion = move.SpecVersion, NodeId = move.To }];
        }

        Put(draft, run with { Moves = moves, Failures = failures });
    }

    private static void Put(Draft draft, RebalanceRun run) => draft.Put(StoredKinds.Rebalances, run with { UpdatedAt = draft.At });
}
