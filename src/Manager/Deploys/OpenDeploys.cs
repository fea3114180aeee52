using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Deploys;

/// <summary>
/// The deploys that one leader follows during its term. Verdicts change with time alone, so each deploy is judged at an interval. Stacks
/// whose deploy has ended cost nothing.
/// </summary>
/// <param name="time">The clock of <paramref name="finder"/>.</param>
internal sealed class OpenDeploys(ProblemFinder finder, TimeProvider time, IdSource ids)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>For a deploy that has failed or awaits an operator, which may last for days.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<string, WatchedStep> steps = new(StringComparer.Ordinal);
    private ClusterState seen = ClusterState.Empty;

    internal Decision Plan(ClusterState state, DateTimeOffset now)
    {
        Follow(state, now);
        var commands = new List<Command>();
        foreach (var (name, step) in steps.Where(entry => entry.Value.DueAt <= now).ToList())
        {
            var deploy = state.Deploys[name];
            if (!deploy.PhaseIn(state).IsOpen)
            {
                steps.Remove(name);
                continue;
            }

            var scope = new ChangeScope(deploy.Status.Id - 1, step.Began)
            {
                IsRollback = deploy.Status.Step.State == DeployState.RollingBack, Monitor = deploy.Monitor,
            };
            var own = deploy.Status.Step.Services.Select(member => state.Services.GetValueOrDefault(member.Id)).OfType<Service>().ToList();
            var verdicts = finder.Judge(own.Concat(DeployFailurePlan.AwaitedDependencies(state, own)).Select(s => s.Id).Distinct(), scope);
            var seenAt = time.GetUtcNow();
            var isMigrating = own.Exists(s => Migrations.Includes(state, s) && state.Tasks.OfService(s.Id).Any(Migrations.MayBeRunning));
            var progressing = verdicts.Values.Count(verdict => verdict.State == VerdictState.Progressing);
            if (deploy.Phase == DeployPhase.AwaitingOperator || isMigrating || progressing > 0)
                step.BusyAt = seenAt;
            var findings = new StepFindings(scope, verdicts, seenAt - step.Began) { Idle = seenAt - step.BusyAt };
            if (DeployPlan.Plan(state, deploy, findings, now, ids) is { } command)
                commands.Add(command);
            var isBusy = deploy.Phase is DeployPhase.Holding or DeployPhase.Updating;
            step.DueAt = now + (isBusy ? VerdictPace.Interval(Interval, progressing) : IdleInterval);
        }

        return new(commands, steps.Count == 0 ? null : steps.Values.Min(step => step.DueAt));
    }

    private void Follow(ClusterState state, DateTimeOffset now)
    {
        foreach (var (name, _, deploy) in state.Deploys.ChangesSince(seen.Deploys))
        {
            if (deploy is null)
                steps.Remove(name);
            else if (steps.GetValueOrDefault(name) is { } known && (known.Id, known.Index) == (deploy.Status.Id, deploy.Status.StepIndex))
                known.DueAt = now;
            else
                steps[name] = new(deploy.Status.Id, deploy.Status.StepIndex, time.GetUtcNow()) { DueAt = now };
        }

        seen = ClusterState.Empty with { Deploys = state.Deploys };
    }

    /// <param name="Began">The time at which this leader first saw the step. Grace periods begin again with each leader.</param>
    private sealed record WatchedStep(ulong Id, int Index, DateTimeOffset Began)
    {
        internal DateTimeOffset DueAt { get; set; }

        /// <summary>The last time at which a service's own deadline was running, or the step waited for an operator.</summary>
        internal DateTimeOffset BusyAt { get; set; } = Began;
    }
}
