using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>
/// Decides which steps come before a deploy updates the stack's services: its migrations, and the services that they need.
/// </summary>
/// <param name="after">The state if the whole deploy were applied at once.</param>
/// <param name="rules">Those by which the deploy is applied.</param>
internal sealed class DeployOrder(ClusterState before, ClusterState after, DeployStack command, int rules)
{
    private readonly bool hasMigrationRuns = ApplyChanges.MigrationRuns.IsIn(rules);
    private readonly HashSet<string> inFile = command.Spec.Services.Select(spec => spec.Name).ToHashSet(StringComparer.Ordinal);

    internal List<DeployStep> EarlySteps()
    {
        var runsAll = hasMigrationRuns && ChangesAnything();
        var due = command.Spec.Services.Select(spec => after.ServiceIndex.Named(spec.Name)!)
            .Where(service => Migrations.Includes(after, service) && (runsAll || IsDue(service))).ToList();

        // A new stack has no old version to protect, and its dependencies alone give the order.
        var protectsOldVersion = command.HoldsDependents && before.ServiceIndex.InStack(command.Name).Any();
        if (!due.Exists(RunsBeforeDeploy) && !protectsOldVersion)
            return [];
        var needs = due.ToDictionary(migration => migration.Spec.Name, m => Needs(m, _ => true), StringComparer.Ordinal);
        var (steps, taken) = (new List<DeployStep>(), new HashSet<string>(needs.Keys, StringComparer.Ordinal));
        while (due.Count > 0)
        {
            var waiting = due.Select(migration => migration.Spec.Name).ToHashSet(StringComparer.Ordinal);
            var first = due.Where(RunsBeforeDeploy).SelectMany(job => needs[job.Spec.Name].Append(job.Spec.Name))
                .ToHashSet(StringComparer.Ordinal);

            // Apply has refused cycles, so at least one migration needs no other.
            var ready = due.FindAll(migration => !needs[migration.Spec.Name].Overlaps(waiting));
            var next = first.Count == 0 ? ready : ready.FindAll(migration => first.Contains(migration.Spec.Name));
            var required = next.SelectMany(m => Needs(m, need => !need.Optional || !hasMigrationRuns)).ToHashSet(StringComparer.Ordinal);
            var updatesFirst = hasMigrationRuns || first.Count == 0;
            var prepared = next.SelectMany(m => needs[m.Spec.Name]).Order(StringComparer.Ordinal)
                .Where(name => !command.UpdatedLast.Contains(name)).Select(name => after.ServiceIndex.Named(name)!)
                .Where(IsPrepared).Where(service => taken.Add(service.Spec.Name)).ToList();
            if (prepared.Count > 0)
                steps.Add(Step(DeployState.Preparing, prepared));
            steps.Add(Step(DeployState.Migrating, next));
            due.RemoveAll(next.Contains);

            bool IsPrepared(Service service)
            {
                if (updatesFirst && IsChanged(service))
                    return true;
                return required.Contains(service.Spec.Name) ? IsMissing(service) : IsUnproven(service);
            }
        }

        return steps;
    }

    private static bool RunsBeforeDeploy(Service service) => service.Spec.Orch is { RunsBeforeDeploy: true };

    private DeployStep Step(DeployState state, List<Service> services) => new(state, services.ConvertAll(service =>
        new DeployedService(service.Spec.Name, service.Id)
        {
            IsUnchanged = hasMigrationRuns && state == DeployState.Preparing && !IsChanged(service),
        }));

    private bool ChangesAnything()
    {
        var keepsPayloads = ReferenceEquals(before.Secrets, after.Secrets) && ReferenceEquals(before.Configs, after.Configs);
        return !keepsPayloads || after.Services.ChangesSince(before.Services).Any(change => Differs(change.Before, change.After));

        bool Differs(Service? old, Service? service) => old?.PendingDelete != service?.PendingDelete || IsChanged(service!);
    }

    private bool IsDue(Service migration) =>
        !Migrations.HasCompleted(after, migration) || IsNoLongerHeld(migration) || migration.Migration?.Due is not null;

    /// <summary>A failed deploy has given the service its spec, so a migration waits for it as in that deploy.</summary>
    private bool IsUnproven(Service service) => hasMigrationRuns && IsMissing(service)
        && StoredDeploy.FindUnproven(before, command.Name)?.Changed.Any(member => member.Id == service.Id) == true;

    /// <summary>The services of the file on which this service depends, directly or through others.</summary>
    private HashSet<string> Needs(Service service, Func<ServiceDependency, bool> counts)
    {
        var (found, open) = (new HashSet<string>(StringComparer.Ordinal), new Stack<Service>([service]));
        while (open.TryPop(out var dependent))
        {
            foreach (var need in dependent.Spec.Orch?.DependsOn ?? [])
            {
                if (counts(need) && inFile.Contains(need.Service) && found.Add(need.Service))
                    open.Push(after.ServiceIndex.Named(need.Service)!);
            }
        }

        return found;
    }

    /// <summary>A spec that was rolled back runs again, although the task of its first run may still be there.</summary>
    private bool IsNoLongerHeld(Service service) =>
        service.Migration?.Hold is null && before.Services.GetValueOrDefault(service.Id)?.Migration?.Hold is not null;

    private bool IsChanged(Service service) => before.Services.GetValueOrDefault(service.Id) is not { } old
        || old.SpecVersion != service.SpecVersion || old.IsStopped != service.IsStopped;

    /// <summary>A service that is down has no old version to protect, and the deploy may be its repair.</summary>
    private bool IsMissing(Service service)
    {
        if (before.Services.GetValueOrDefault(service.Id) is not { } old)
            return true;
        var needsNoTask = old is { Spec.Mode.IsJob: true } or { AutoscaleStatus.Replicas: 0 } || Migrations.Includes(before, old);
        return !needsNoTask && before.Tasks.IndexFor(old.Id).Counts.Serving == 0;
    }
}
