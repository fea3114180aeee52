using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Begins and ends the runs of a migration, whether it is a job or a service that others await. Its spec stays as it is.</summary>
internal static class MigrationRunSteps
{
    /// <param name="before">The state before the entry.</param>
    internal static void Begin(Draft draft, ClusterState before, Service migration)
    {
        var next = MigrationSteps.WithNewRun(draft, before, before.Services.GetValueOrDefault(migration.Id), migration);
        RetrySteps.StartAgain(
            draft, next with { UpdateStatus = null },
            [.. draft.Tasks.OfService(migration.Id).Where(task => !Migrations.MayBeRunning(task))]);
    }

    /// <summary>A job's run is recorded like one on request, so its failure is a problem although no deploy waits for it.</summary>
    internal static void Repeat(Draft draft, RepeatMigration command)
    {
        var state = draft.Finish();
        if (state.Services.GetValueOrDefault(command.Id) is not { PendingDelete: false, Migration: { Due: not null, Hold: null } } migration
            || !Migrations.HasCompleted(state, migration) || migration.ScheduleStatus is { Running: not null } or { Queued: not null })
            return;
        if (!migration.Spec.Mode.IsJob)
        {
            Begin(draft, state, migration);
        }
        else if (state.Tasks.IndexFor(command.Id).Counts.Unfinished == 0)
        {
            draft.Record(migration with { Migration = migration.Migration with { Due = null } });
            ScheduleSteps.Request(draft, new(command.Id) { At = draft.At });
        }
    }

    internal static void Stop(Draft draft, StopMigration command)
    {
        if (draft.FindTask(command.Task) is { } task && Migrations.MayBeRunning(task)
            && draft.Services.GetValueOrDefault(task.ServiceId) is { PendingDelete: false } migration)
            Stop(draft, migration, command.Reason);
    }

    /// <summary>A job records its cancelled run itself.</summary>
    internal static void Cancel(Draft draft, CancelRun command)
    {
        var service = draft.Services.GetValueOrDefault(command.Id);
        if (!draft.Has(ApplyChanges.MigrationRuns) || service is not { PendingDelete: false, Spec.Mode.IsJob: false }
            || !Migrations.Includes(draft.State, service))
            ScheduleSteps.Cancel(draft, command);
        else if (draft.Tasks.IndexFor(service.Id).Counts.Unfinished == 0)
            draft.Refuse(RefusalKind.Conflict, $"migration {service.Spec.Name} has no run in progress");
        else
            Stop(draft, service, command.By is { Length: > 0 } by ? $"it was cancelled by {by}" : "it was cancelled on request");
    }

    private static void Stop(Draft draft, Service migration, string reason)
    {
        var held = MigrationSteps.Hold(migration, MigrationHold.Failed);
        draft.Record(held with { Migration = held.Migration! with { StopReason = reason } });
        foreach (var task in draft.Tasks.OfService(migration.Id).Where(task => task.IsLive).ToList())
            draft.Put(task, task with { DesiredState = TaskState.Shutdown });
    }
}
