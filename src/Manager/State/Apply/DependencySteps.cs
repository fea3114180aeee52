using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Checks a service's dependencies: each must exist, must be able to reach the required state, and must not depend on this service.
/// </summary>
internal static class DependencySteps
{
    /// <summary>To be called when the draft holds the service's new spec.</summary>
    /// <param name="cycle">The result of <see cref="FindCycle"/>, if it serves several services.</param>
    internal static void Refuse(Draft draft, ServiceSpec spec, string where, Lazy<IReadOnlyList<string>?>? cycle = null)
    {
        if (ScheduleSteps.IsScheduled(draft, spec) && draft.ServiceIndex.DependentsOf(spec.Name).FirstOrDefault() is { } dependent)
            RefuseScheduled(draft, dependent.Spec.Name, spec.Name, where);
        if (spec.Orch is not { } extension)
            return;
        var field = where.Length == 0 ? "Orch.DependsOn" : where + ".Orch.DependsOn";
        foreach (var need in extension.DependsOn)
        {
            var other = draft.ServiceIndex.Named(need.Service);
            if (other is null && !need.Optional)
                draft.Refuse(RefusalKind.Invalid, $"service {spec.Name} depends on {need.Service}, which does not exist", field);

            // A job of the same entry has refused by itself.
            if (other is not null && other.SpecVersion != draft.Version && ScheduleSteps.IsScheduled(draft, other.Spec))
                RefuseScheduled(draft, spec.Name, need.Service, field);
            if (other is not null && need.Condition == DependencyCondition.Completed && !Completion.MayEnd(other.Spec))
            {
                draft.Refuse(
                    RefusalKind.Invalid,
                    $"service {spec.Name} waits for {need.Service} to complete, which is started again whenever it ends: give it the restart condition none or on-failure",
                    field);
            }
        }

        // A service that nothing depends on is in no cycle.
        if (draft.ServiceIndex.DependentsOf(spec.Name).Any() && (cycle is null ? FindCycle(draft) : cycle.Value) is { } names
            && names.Contains(spec.Name))
            draft.Refuse(RefusalKind.Invalid, $"services wait for each other in a circle: {string.Join(" → ", names)}", field);
    }

    private static void RefuseScheduled(Draft draft, string dependent, string job, string where) => draft.Refuse(
        RefusalKind.Invalid, $"service {dependent} cannot depend on {job}, which has a schedule: it would wait for the next run", where);

    /// <summary>The first cycle among all services. It passes over those that have dependencies.</summary>
    internal static IReadOnlyList<string>? FindCycle(Draft draft) => DependencyCycle.Find(
        draft.ServiceIndex.ByDependency.Values.DistinctBy(s => s.Spec.Name, StringComparer.Ordinal).ToDictionary(
            s => s.Spec.Name, IReadOnlyList<string> (s) => [.. s.Spec.Orch!.DependsOn.Select(d => d.Service)], StringComparer.Ordinal));
}
