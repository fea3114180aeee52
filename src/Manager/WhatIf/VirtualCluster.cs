using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Manager.WhatIf;

/// <summary>
/// The leader's control loop on a private copy of the state, in virtual time, with ideal nodes. Nothing of it reaches the log. The state is
/// immutable, so the copy costs only its changes.
/// </summary>
/// <remarks>
/// All runs share one queue, as the turns of a leader do. So only the first run makes the full pass, and each later one plans the keys in
/// which it differs from the end of the run before.
/// </remarks>
internal sealed class VirtualCluster
{
    /// <summary>The time after a node's loss by which every deadline of a replacement and every lease has passed.</summary>
    private static readonly TimeSpan Horizon = TimeSpan.FromMinutes(6);

    /// <summary>Tasks are ordered by their creation times, so each step takes some time.</summary>
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(1);

    private readonly WorkQueue queue = new();
    private readonly IdSource ids;
    private readonly List<TaskId> startingOrStopping;
    private readonly List<string> changingVolumes;

    /// <param name="now">Not before any time in the state.</param>
    internal VirtualCluster(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        (Start, Now, this.ids) = (WithoutLaterWork(state), now, ids);
        startingOrStopping =
        [
            .. state.Tasks.Scan().Where(task => task.OccupiesNode && task.Status.State != task.DesiredState).Select(task => task.Id),
        ];
        changingVolumes = [.. state.Volumes.Values.Where(volume => volume.IsChanging || !volume.IsActive).Select(volume => volume.Name)];
    }

    internal ClusterState Start { get; }
    internal DateTimeOffset Now { get; }

    internal static ClusterState Apply(ClusterState state, IEnumerable<Command> commands)
    {
        foreach (var command in commands)
        {
            var applied = CommandApplier.DryRun(state, command);
            state = applied.Outcome.Refusal is { } refusal
                ? throw new InvalidOperationException($"{command.GetType().Name} cannot be applied: {refusal.Message}", applied.Fault)
                : applied.State;
        }

        return state;
    }

    /// <summary>Runs until the control loop and the nodes have nothing more to do, and returns that state.</summary>
    /// <param name="state"><see cref="Start"/> after the scenario's commands.</param>
    /// <param name="isOver">Gets each state in which the control loop rests. True: the loop's later times are of no interest.</param>
    internal async Task<ClusterState> RunAsync(ClusterState state, Func<ClusterState, bool> isOver, CancellationToken stop)
    {
        var (now, reported) = (Now, default(ClusterState));
        var end = now + Horizon + NodeLoss.Timeout(state) + (state.Volumes.Values.Max(FailoverPolicy.After) ?? TimeSpan.Zero);
        while (true)
        {
            await Task.Yield(); // Raft and the sessions need the threads too
            stop.ThrowIfCancellationRequested();
            now += StepTime;
            var decision = ControlTurn.Plan(queue, state, now, ids);
            state = queue.State;
            if (decision.Commands.Count > 0 || queue.HasWork)
                continue;
            var isDone = isOver(state);
            var reports = Report(state, reported, now);
            reported = state;
            if (reports.Count > 0)
                state = Apply(state, reports);
            else if (isDone || decision.WakeAt is not { } wake || wake > end)
                return state;
            else
                now = Decision.Later(now, wake);
        }
    }

    /// <summary>The waiting moves of a rebalancing and the next runs of scheduled jobs are no consequence of a scenario.</summary>
    private static ClusterState WithoutLaterWork(ClusterState state)
    {
        var services = state.Services;
        foreach (var job in state.Services.Values.Where(service => service.ScheduleStatus is not null))
        {
            var spec = job.Spec with
            {
                Orch = job.Spec.Orch is { } own ? own with { Schedule = null } : null,
                Labels = WhatIfScenario.LabelsWithout(job.Spec, ScheduleOptions.Table.Prefix),
            };
            services = services.SetItem(job.Id, job with { Spec = spec });
        }

        return state with { Services = services, Rebalances = ClusterState.Empty.Rebalances };
    }

    /// <param name="reported">The state that the nodes have seen last; null before their first report.</param>
    private List<Command> Report(ClusterState state, ClusterState? reported, DateTimeOffset now)
    {
        var tasks = state.Tasks.ChangesSince((reported ?? Start).Tasks).Select(change => change.Key);
        var volumes = state.Volumes.ChangesSince((reported ?? Start).Volumes).Select(change => change.Key);
        return reported is null
            ? IdealNodePlan.Plan(state, tasks.Union(startingOrStopping), volumes.Union(changingVolumes, StringComparer.Ordinal), now)
            : IdealNodePlan.Plan(state, tasks, volumes, now);
    }
}
