using System.Collections.Immutable;
using Orchestrator.Manager.Allocation;
using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// One iteration of the control loop. Each reconciler plans with the state as the reconcilers before it will have left it: Apply is a
/// function, so that state is known in advance. So thirty replicas are created, get addresses and are placed in one log entry.
/// </summary>
internal static class ControlTurn
{
    /// <summary>
    /// The order matters: a replacement that has completed takes over before it is retired, ended tasks are retired before tasks are
    /// counted, and counted before they are replaced. Tasks get addresses before nodes.
    /// </summary>
    internal static readonly ImmutableArray<Reconciler> Reconcilers =
    [
        new("losses", LossPlan.Plan),
        new("restarts", RestartPlan.Plan),
        new("drains", DrainPlan.Plan),
        new("constraints", ConstraintPlan.Plan),
        new("replicas", ReplicaPlan.Plan),
        new("global services", GlobalPlan.Plan),
        new("jobs", JobPlan.Plan),
        new("updates", UpdatePlan.Plan),
        new("starts", (state, now, _) => StartPlan.Plan(state, now)),
        new("reaping", (state, now, _) => ReapPlan.Plan(state, now)),
        new("networks", (state, now, _) => NetworkPlan.Plan(state, now), Allocated.Addresses),
        new("ports", (state, now, _) => PortPlan.Plan(state, Services(state), now), Allocated.Ports),
        new("attachments", (state, now, _) => AttachmentPlan.Plan(state, now), Allocated.Addresses),
        new("addresses", (state, now, _) => AddressPlan.Plan(state, Waiting(state, TaskState.New), now), Allocated.Addresses),
        new("virtual addresses", (state, now, _) => VirtualAddressPlan.Plan(state, Services(state), now), Allocated.VirtualAddresses),
        new("placement", Schedule, Allocated.Nodes),
    ];

    /// <summary>
    /// Evicts old tasks only when the scheduler has nothing left to do: every task has a node, or the reason why it has none.
    /// </summary>
    private static Decision Schedule(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var waiting = Waiting(state, TaskState.Pending);
        var placed = SchedulePlan.Plan(state, waiting, now);
        return placed.Commands.Count > 0
            ? placed
            : UpdateEvictionPlan.Plan(state, waiting, now, ids, services =>
                UpdatePlan.FindStalled(state, services, now)) with { WakeAt = placed.WakeAt };
    }

    private static List<Service> Services(ClusterState state) => [.. state.Services.Values.Where(s => !s.PendingDelete)];

    private static List<ServiceTask> Waiting(ClusterState state, TaskState stage) =>
        [.. state.Tasks.Scan().Where(t => t.Status.State == stage && t.DesiredState <= TaskState.Running)];

    /// <param name="quarantine">Handles exceptions of reconcilers and of their commands. Without it the caller gets them.</param>
    /// <param name="reconcilers">By default all of them.</param>
    internal static Decision Plan(
        ClusterState state, DateTimeOffset now, IdSource ids, Quarantine? quarantine = null, IReadOnlyList<Reconciler>? reconcilers = null)
    {
        if (state.Swarm is null)
            return Decision.Nothing;
        var steps = new List<Command>();
        DateTimeOffset? wake = null;
        foreach (var reconciler in reconcilers ?? Reconcilers)
        {
            var decision = quarantine is null ? reconciler.Plan(state, now, ids) : quarantine.Plan(reconciler, state, now, ids);
            wake = Decision.Earlier(wake, decision.WakeAt);
            foreach (var command in decision.Commands)
            {
                // A command without effect is not worth an entry, and would be planned again and again.
                var applied = CommandApplier.DryRun(state, command);
                if (applied.Fault is { } fault)
                    (quarantine ?? throw fault).Work.ReportFailure($"{command.GetType().Name} of {reconciler.Name}", fault);
                if (applied.Changes.IsEmpty && applied.State.LeavingNetworks == state.LeavingNetworks
                    && applied.State.Attachments == state.Attachments)
                    continue;
                state = applied.State with { Index = state.Index };
                steps.Add(command);
            }
        }

        return new(steps, wake);
    }
}
