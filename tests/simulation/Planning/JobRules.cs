using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>The promises of jobs, stated without the plans.</summary>
internal static class JobRules
{
    /// <param name="before">For a turn, the state from which it was planned.</param>
    internal static void Check(ClusterState before, Command command, ClusterState after)
    {
        foreach (var (_, earlier, task) in after.Tasks.ChangesSince(before.Tasks))
        {
            if (task is not { JobIteration: not null })
                continue;
            if (earlier is null)
                CheckCreation(after, task);
            else if (Runs(earlier) && task is { IsLive: false, OccupiesNode: true })
                Require(command is CancelRun || MustStop(after, task), "no change of a job stops a task that runs", Describe(after, task));
        }

        foreach (var (id, old, job) in after.Services.ChangesSince(before.Services))
        {
            if (old is null || job is null)
                continue;
            if (command is ReplacePayload)
                Require((old.JobStatus, Queued(old)) == (job.JobStatus, Queued(job)), "a secret starts no run", id);
            if (old.ScheduleStatus is not { IsPaused: true } paused || ScheduleOptions.Effective(job.Spec) is null)
                continue;
            var status = job.ScheduleStatus!;
            Require(status.IsPaused || command is ControlUpdate, "only a resume ends the pause of a schedule", id);
            Require(status.Runs.All(run => run.ScheduledAt is null || paused.Runs.Any(known => known.Number == run.Number
                && known.StartedAt == run.StartedAt)), "a paused schedule starts no run and misses none", id);
        }
    }

    private static JobRun? Queued(Service job) => job.ScheduleStatus?.Queued;

    private static bool Runs(ServiceTask task) =>
        task is { DesiredState: TaskState.Running, Status.State: TaskState.Starting or TaskState.Running };

    private static void CheckCreation(ClusterState state, ServiceTask task)
    {
        var job = state.Services[task.ServiceId];
        Require(
            !state.Tasks.OfService(job.Id).Any(t => Runs(t) && t.JobIteration != task.JobIteration),
            "a run waits for the previous one", Describe(state, task));
        Require(
            !state.Tasks.InSlot(job.Id, SlotId.For(task)).Any(t => t.JobIteration == task.JobIteration && t.Id != task.Id
                && t is { Status.State: TaskState.Complete, DesiredState: < TaskState.Remove }),
            "a slot completes once in a run", Describe(state, task));
        Require(
            job.ScheduleStatus?.Runs.Any(run => run.IsCancelled && run.JobIteration == task.JobIteration) != true,
            "a cancelled run is not retried", Describe(state, task));
    }

    /// <summary>The job is removed, its schedule's own limits have ended the run, or the task cannot keep its place.</summary>
    private static bool MustStop(ClusterState state, ServiceTask task) => state.Services[task.ServiceId] is var job
        && (job.PendingDelete || TaskVolumes.MustFollow(state, task)
            || state.Tasks.OnNode(task.NodeId).Any(other => other.Preempts?.Contains(task.Id) == true)
            || job.ScheduleStatus?.Runs.FirstOrDefault(run => run.JobIteration == task.JobIteration)
                is { State: RunState.TimedOut or RunState.Replaced }
            || state.Nodes.GetValueOrDefault(task.NodeId) is not { Status.State: not NodeState.Down } node
            || node.Spec.Availability == NodeAvailability.Drain || node.Evicts(state, task)
            || !PlacementConstraint.AllHold(task.Spec.Placement, node)
            || state.Tasks.InSlot(job.Id, SlotId.For(task)).Any(t => t.Replaces?.TaskId == task.Id || task.Replaces?.TaskId == t.Id));

    private static string Describe(ClusterState state, ServiceTask task) => $"{task.Name} at entry {state.Index}\n" + string.Concat(
        state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Select(t => $"{t.Id} of run {t.JobIteration?.Index} on {t.NodeId}: "
            + $"{t.Status.State}/{t.DesiredState} {t.Replaces?.TaskId}\n"));

    private static void Require(bool holds, string rule, object subject)
    {
        if (!holds)
            throw new InvalidOperationException($"broken: {rule}: {subject}");
    }
}
