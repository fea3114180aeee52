using Orchestrator.Manager.Deploys.Orchestration;
using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Leadership;

/// <summary>The first stage of a turn: plans the slots of one service after the other, and then the service as a whole.</summary>
/// <param name="apply">Adds commands to the turn, which moves the queue to the state after them.</param>
internal sealed class ServiceOrchestrator(WorkQueue queue, DateTimeOffset now, IdSource ids, Action<IEnumerable<Command>> apply)
{
    /// <summary>A service costs this many slots, so that the turn also bounds the services that get ports and virtual addresses.</summary>
    private const int ServiceCost = TurnLimits.MaxSlots / TurnLimits.MaxTasks;

    private int tasks;
    private int slots;

    internal bool IsExhausted => tasks >= TurnLimits.MaxTasks || slots >= TurnLimits.MaxSlots;

    /// <summary>Plans until the service needs nothing more or has used its share. In the second case it is still dirty.</summary>
    internal void Serve(ServiceWork work)
    {
        var maxTasks = Math.Min(TurnLimits.MaxTasks, tasks + (TurnLimits.MaxTasks / TurnLimits.Shares));
        var maxSlots = slots + (TurnLimits.MaxSlots / TurnLimits.Shares);
        while (work.IsDirty && tasks < maxTasks && slots < maxSlots)
        {
            if (!queue.State.Services.TryGetValue(work.Id, out var service))
            {
                Invariant.Assert(queue.State.Tasks.IndexFor(work.Id).Counts.All == 0, "a service is deleted after its tasks");
                work.IsDirty = false;
            }
            else if (work.HasSlots)
            {
                apply(PlanSlots(new(queue.State, service, now, ids), work, maxTasks, maxSlots));
            }
            else
            {
                work.IsDirty = false;
                var commands = PlanService(new(queue.State, service, now, ids), work, maxTasks - tasks);
                tasks += commands.Sum(c => c switch
                {
                    CreateTasks create => create.Tasks.Count,
                    SetDesiredStates change => change.Tasks.Count,
                    _ => 1,
                });
                slots += ServiceCost;
                apply(commands);
            }
        }
    }

    private IReadOnlyList<Command> PlanSlots(ServiceContext context, ServiceWork work, int maxTasks, int maxSlots)
    {
        var decisions = new List<SlotDecision>();
        foreach (var id in work.TakeSlots(context.State, context.Service))
        {
            var slot = new Slot(context, id);
            var decision = SlotPlan.Plan(slot);
            if (decision.Count > 0)
                decisions.Add(decision); // the step brings the slot back
            else
                Settle(slot, decision, work);
            tasks += TurnLimits.Weigh(decision);
            if (++slots >= maxSlots || tasks >= maxTasks)
                break;
        }

        return decisions.Count == 0 ? [] : SlotDecision.ToCommands(decisions, now);
    }

    /// <summary>Records a slot that needs no step: its part in the service's progress, and what it waits for.</summary>
    private void Settle(Slot slot, SlotDecision decision, ServiceWork work)
    {
        var (progress, progressChanges) = SlotProgress.Compute(slot);
        work.Update.Record(slot.Id, progress);
        if (slot.Service.Spec.Mode.IsJob)
            work.Job.Record(slot);
        if (Decision.Earlier(decision.WakeAt, progressChanges) is { } wake)
            queue.AddAt(wake, new SlotKey(work.Id, slot.Id));
        if (decision.WaitsForNodes || progress.DependsOnNodes)
            queue.AddAfter(Resource.Nodes, new SlotKey(work.Id, slot.Id));
        if (decision.WaitsForMembers)
            work.AddLater(slot.Id);
        if (decision.WaitsForTaskLimit)
            queue.AddAfter(Resource.TaskLimit, new SlotRangeKey(work.Id));

        if (decision.WaitsForVolumes)
            queue.AddAfter(Resource.Volumes, new SlotKey(work.Id, slot.Id));
        if (slot.Tasks.Any(static task => SlotVolumes.AreMountedBy(task)))
            queue.Add(new VolumeUserKey(new(work.Id, slot.Id.Number)), now);

        // After the key of the full pass, this is how the queue learns of tasks that were waiting already.
        foreach (var task in slot.Live)
        {
            if (task.Status.State < TaskState.Assigned)
                queue.Track(task.Id, task, now);
        }
    }

    /// <summary>Runs end and start before the schedule is read, so that a run that has finished is no overlap.</summary>
    private IReadOnlyList<Command> PlanRuns(ServiceContext context, ServiceWork work)
    {
        var schedule = ScheduleOptions.Effective(context.Service.Spec);
        var runs = JobRunPlan.Plan(context, work.Job, schedule);
        queue.AddAt(runs.WakeAt, new ServiceKey(work.Id));
        var isPaused = context.State.IsPaused || context.Service is { ScheduleStatus.IsPaused: true } or { IsStopped: true };
        if (runs.Commands.Count > 0 || schedule is null || isPaused)
            return runs.Commands;
        var times = JobSchedulePlan.Plan(context, schedule);
        queue.AddAtHostTime(times.WakeAt, new ServiceKey(work.Id));
        return times.Commands;
    }

    private IReadOnlyList<Command> PlanService(ServiceContext context, ServiceWork work, int maxTasks)
    {
        if (context.Service.PendingDelete)
            return context.State.Tasks.IndexFor(work.Id).Counts.All == 0 ? [new DeleteServices([work.Id]) { At = now }] : [];
        var migration = MigrationPlan.Plan(context);
        queue.AddAt(migration.WakeAt, new ServiceKey(work.Id));
        if (migration.Commands.Count > 0 || context.Service.Migration?.Hold is not null)
            return migration.Commands;
        if (context.Service.ScheduleStatus is not null && PlanRuns(context, work) is var runs && (runs.Count > 0 || context.IsBetweenRuns))
            return runs;
        if (context.Service.Spec.Mode.ReplicatedJob is not null)
            return SlotDecision.ToCommands(JobPlan.Plan(context, work.Job, maxTasks), now);
        if (context.Service.Spec.Mode.Replicated is not null && !context.AwaitsUpdateStart
            && Scale(context, work, maxTasks) is [_, ..] scaling)
            return SlotDecision.ToCommands(scaling, now);
        if (CanaryPlan.EndsAt(context) is { } canaryEnds && canaryEnds > now)
            queue.AddAt(canaryEnds, new ServiceKey(work.Id));
        queue.AddAt(SetRepairPlan.NextAt(context, work.Update), new ServiceKey(work.Id));
        var commands = UpdatePlan.Plan(context, work.Update, maxTasks);
        return commands.Count > 0 || work.Update.Blocked.Count == 0 ? commands : Evict(context, work, maxTasks);
    }

    private List<SlotDecision> Scale(ServiceContext context, ServiceWork work, int maxTasks)
    {
        var excess = ScalePlan.Excess(context);
        if (excess <= 0)
        {
            work.Excess = null;
            var filled = excess == 0 ? [] : ScalePlan.Grow(context).Take(maxTasks).ToList();
            if (filled.RemoveAll(decision => decision.WaitsForTaskLimit) > 0)
                queue.AddAfter(Resource.TaskLimit, new ServiceKey(work.Id));
            return filled;
        }

        // The numbers differ if a turn was lost: then the slots are chosen again.
        if (work.Excess is not { } chosen || chosen.Spec != context.Service.SpecVersion || chosen.Slots.Count != excess)
            work.Excess = chosen = (context.Service.SpecVersion, new(ScalePlan.ChooseExcess(context)));
        var removed = new List<SlotDecision>();
        for (var changed = 0; changed < maxTasks && chosen.Slots.TryDequeue(out var slot); changed += removed[^1].Count)
            removed.Add(ScalePlan.Remove(new(context, slot)));
        return removed;
    }

    /// <summary>The update has nothing else to do, and some of its tasks fit no node.</summary>
    private IReadOnlyList<Command> Evict(ServiceContext context, ServiceWork work, int maxTasks)
    {
        queue.AddAfter(Resource.Capacity, new ServiceKey(work.Id));
        var blocked = work.Update.Blocked.SelectMany(slot => context.State.Tasks.InSlot(work.Id, slot)).Where(SlotProgress.IsBlockedTask);
        var evictions = UpdateEvictionPlan.Plan(context.State, blocked, UpdatePlan.IsStalled(context, work.Update), now);
        return UpdatePlan.Evict(context, [.. evictions.Take(maxTasks)]);
    }
}
