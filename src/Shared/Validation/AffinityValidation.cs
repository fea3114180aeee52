using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the part of a <see cref="ServiceAffinity"/> that does not depend on the other services.</summary>
internal static class AffinityValidation
{
    /// <summary>The scheduler tests each node for each name.</summary>
    internal const int MaxNames = 100;

    private const string With = $"{ServiceAffinity.Path}.{nameof(ServiceAffinity.With)}";
    private const string Apart = $"{ServiceAffinity.Path}.{nameof(ServiceAffinity.Apart)}";

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        if (ServiceAffinity.Find(spec.TaskTemplate) is not { } rules)
            return;
        found.When(spec.Mode.IsGlobal, ServiceAffinity.Path,
            "a global service has a task on each node: choose its nodes with placement constraints");
        found.When(rules.With.Count + rules.Apart.Count > MaxNames, ServiceAffinity.Path, $"it can name {MaxNames} services at most");
        foreach (var (where, keys) in new[] { (With, rules.With), (Apart, rules.Apart) })
        {
            found.When(keys.Any(string.IsNullOrEmpty), where, "the name of a service is empty");
            var advice = where == Apart ? ": to keep its replicas apart, set deploy.placement.max_replicas_per_node to 1" : "";
            foreach (var key in keys.Where(key => StackPeers.FullName(spec, key) == spec.Name).Take(1))
                found.Add(where, $"{key} is the service itself{advice}", key);
        }

        foreach (var key in rules.With.Intersect(rules.Apart, StringComparer.Ordinal))
            found.Add(Apart, $"the service cannot run both with {key} and apart from it", key);
    }
}
