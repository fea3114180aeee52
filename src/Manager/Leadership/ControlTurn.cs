using Orchestrator.Manager.Allocation;
using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Leadership;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// One iteration of the control loop: it plans keys up to the <see cref="TurnLimits"/>, and collects their commands for one log entry.
/// Each plan sees the state as the commands before it will have left it: Apply is a function, so that state is known in advance. So thirty
/// replicas are created, get addresses and are placed in one entry.
/// </summary>
/// <param name="quarantine">Handles exceptions of plans and of their commands. Without it the caller gets them.</param>
internal sealed class ControlTurn(WorkQueue queue, DateTimeOffset now, IdSource ids, Quarantine? quarantine)
{
    private readonly List<Command> commands = [];
    private readonly HashSet<ServiceId> served = [];

    private ClusterState State => queue.State;

    /// <summary>
    /// Plans the keys that the state has added since the last turn, and those that were left or are due. If the last turn was not committed
    /// as it was planned, the difference brings its keys back.
    /// </summary>
    /// <returns>With no commands, the queue may still have work.</returns>
    internal static Decision Plan(WorkQueue queue, ClusterState state, DateTimeOffset now, IdSource ids, Quarantine? quarantine = null)
    {
        if (state.Swarm is null)
            return Decision.Nothing;
        queue.Observe(state, now);
        queue.AddDue(now);
        var turn = new ControlTurn(queue, now, ids, quarantine);
        turn.Orchestrate();
        turn.Allocate();
        turn.Place();
        turn.PlanVolumes();
        turn.Rebalance();
        return new(turn.commands, queue.NextWake);
    }

    private void Orchestrate()
    {
        var orchestrator = new ServiceOrchestrator(queue, now, ids, Apply);
        while (!orchestrator.IsExhausted && queue.TryTake(out var work))
        {
            var isServed = !IsQuarantined(work.Id) && Try("planning", work.Id, () => orchestrator.Serve(work));
            if (isServed)
                served.Add(work.Id);
            queue.Release(work, isServed && work.IsDirty);
        }
    }

    /// <summary>Tasks get their addresses before services do: on a full network a service works without a virtual address.</summary>
    private void Allocate()
    {
        if (queue.AreNetworksDirty)
        {
            queue.AreNetworksDirty = false;
            PlanKey("allocating subnets", WorkKey.Networks, NetworkPlan.Plan);
        }

        PlanServices("allocating ports", Resource.Ports, PortPlan.Plan, PortPlan.IsSettled);
        if (queue.AreAttachmentsDirty)
        {
            queue.AreAttachmentsDirty = false;
            PlanKey("attaching containers", WorkKey.Attachments, AttachmentPlan.Plan);
        }

        PlanTasks("allocating addresses", queue.Unaddressed, Resource.Addresses, AddressPlan.Plan);
        PlanServices("recording stable addresses", Resource.Addresses, SlotAddressPlan.Plan, SlotAddressPlan.IsSettled);
        PlanServices("allocating virtual addresses", Resource.Addresses, VirtualAddressPlan.Plan, VirtualAddressPlan.IsSettled);
    }

    private void Place() => PlanTasks("placing tasks", queue.Unplaced, Resource.Capacity, SchedulePlan.Plan);

    /// <summary>
    /// An edit of a volume is void if its record changes first, so no step of a task in the same entry may rely on it.
    /// </summary>
    private void PlanVolumes()
    {
        if (!queue.Volumes.HasWork)
            return;
        var stage = new VolumeStage(queue, now, ids, Apply);
        foreach (var key in queue.Volumes.Take())
        {
            if (!Try("planning volumes", null, () => stage.Serve(key)))
                queue.AddAt(now + Quarantine.Duration, key);
        }
    }

    /// <summary>The last stage: it reads the results of the others, and the next turn places the tasks that it creates.</summary>
    private void Rebalance()
    {
        if (!queue.IsRebalanceDirty)
            return;
        queue.IsRebalanceDirty = false;
        if (State.Rebalance is not { IsActive: true } run)
            return;
        PlanKey("rebalancing", WorkKey.Rebalance, (state, _) =>
        {
            var ended = MoveEndPlan.Plan(state, run, now, ids);
            var next = ended.Commands.Count > 0 ? ended : MoveStartPlan.Plan(state, run, now, ids);
            queue.AddAt(Decision.Earlier(ended.WakeAt, next.WakeAt), WorkKey.Rebalance);
            return next;
        });
    }

    private void PlanKey(string stage, WorkKey key, Func<ClusterState, DateTimeOffset, Decision> plan)
    {
        if (!Try(stage, null, () => Apply(plan(State, now).Commands)))
            queue.AddAt(now + Quarantine.Duration, key);
    }

    private void PlanServices(
        string stage, Resource resource, Func<ClusterState, IReadOnlyList<Service>, DateTimeOffset, Decision> plan,
        Func<ClusterState, Service, bool> isSettled)
    {
        var services = served.Select(State.Services.GetValueOrDefault).OfType<Service>().Where(s => !s.PendingDelete).ToList();
        PlanBatch(stage, services, s => s.Id, some =>
        {
            // They wait before the plan is applied, so that its changes wake those that the bound has left out.
            foreach (var service in some.Where(s => !isSettled(State, s)))
                queue.AddAfter(resource, new ServiceKey(service.Id));
            Apply(TurnLimits.Trim(plan(State, some, now).Commands));
        });
    }

    private void PlanTasks(
        string stage, WaitingTasks waiting, Resource resource,
        Func<ClusterState, IReadOnlyList<ServiceTask>, DateTimeOffset, Decision> plan) =>
        PlanBatch(stage, waiting.Take(TurnLimits.MaxTasks), t => t.ServiceId, some =>
        {
            var decision = plan(State, some, now);
            queue.AddAt(decision.WakeAt, new ResourceKey(resource));
            Apply(TurnLimits.Trim(decision.Commands));
        });

    /// <summary>
    /// Plans the items together. If that throws, each service's items are planned alone, so that only the faulty service waits.
    /// </summary>
    private void PlanBatch<T>(string stage, List<T> items, Func<T, ServiceId> serviceOf, Action<List<T>> plan)
    {
        if (quarantine is { IsEmpty: false })
            items.RemoveAll(item => IsQuarantined(serviceOf(item)));
        if (items.Count == 0 || Try(stage, null, () => plan(items)))
            return;
        foreach (var ofService in items.GroupBy(serviceOf))
            Try(stage, ofService.Key, () => plan([.. ofService]));
    }

    /// <summary>Adds all of the commands to the turn or, if one throws, none.</summary>
    private void Apply(IEnumerable<Command> planned)
    {
        var (state, effective) = (State, new List<Command>());
        foreach (var command in planned)
        {
            var applied = CommandApplier.DryRun(state, command);
            if (applied.Fault is { } fault)
                throw new InvalidOperationException($"{command.GetType().Name} cannot be applied: {fault.Message}", fault);
            if (!applied.State.Differs(state, StateParts.Work))
                continue; // a command without effect is not worth an entry
            state = applied.State with { Index = state.Index };
            effective.Add(command);
        }

        if (effective.Count == 0)
            return;
        queue.Observe(state, now);
        commands.AddRange(effective);
    }

    private bool IsQuarantined(ServiceId service) => quarantine?.Holds(service, queue, now) ?? false;

    private bool Try(string stage, ServiceId? service, Action plan)
    {
        if (quarantine is not null)
            return quarantine.Try(stage, service is { } id ? State.Services.GetValueOrDefault(id) : null, plan, queue, now);
        plan();
        return true;
    }
}
